/**
 * A barrier before reading other clients' writes. `sync` is not enough on an Apache leader, which
 * answers it before applying all committed writes to its own tree.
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
