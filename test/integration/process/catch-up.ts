/**
 * A barrier before reading other clients' writes. `sync` is not enough on an Apache leader, which
 * answers it before applying all committed writes to its own tree.
 */

import { isZooKeeperError, type ZooKeeperClient } from '@zabra/client';

/**
 * After this call, the client sees every write previously acknowledged to any client. It sends a
 * write that fails, which is ordered with all other writes but changes nothing.
 */
export async function catchUp(zk: ZooKeeperClient): Promise<void> {
  try {
    await zk.delete('/nobody-creates-this');
  } catch (error) {
    if (!isZooKeeperError(error) || error.code !== 'NONODE') throw error;
  }
}
