/**
 * Divergence: the tree of one member changes without a transaction, as by a bug. Its files stay as
 * they are, so only the other members can tell who is wrong.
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
