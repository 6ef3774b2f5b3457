/**
 * A barrier before reads of what others have written: `sync` is none for the clients of an Apache
 * leader, which answers it before its own tree has the writes that it committed.
 */

import { isZooKeeperError, type ZooKeeperClient } from '@zabra/client';

/**
 * From here on the client sees all that was acknowledged to anybody before. A refused write has its
 * place among the others, and changes nothing.
 */
export async function catchUp(zk: ZooKeeperClient): Promise<void> {
  try {
    await zk.delete('/nobody-creates-this');
  } catch (error) {
    if (!isZooKeeperError(error) || error.code !== 'NONODE') throw error;
  }
}
