/**
 * Divergence: changes the tree of one member without a transaction, as a bug might. The member's
 * files are not changed, so only a comparison with the other members can show which tree is wrong.
 */

import type { Peer } from '../peer/peer.ts';
import type { SimEnsemble } from './ensemble.ts';

/** It counts in the digest, and no client of the simulation reads it. */
const PATH = '/zookeeper';
const DATA = Uint8Array.of(1);

export function diverge({ checkers }: SimEnsemble, peer: Peer): void {
  peer.state.database.tree.setData(PATH, DATA, 0, DATA.length, 1, 0, 0);
  checkers.onDiverged(peer.status());
}
