/**
 * Injects a fault into a simulation run: it changes one member's in-memory tree without a
 * transaction, as a bug might. The member's files stay intact, so the fault can be detected only by
 * comparing that tree with the trees of the other members.
 */

import type { Peer } from '../peer/peer.ts';
import type { SimEnsemble } from './ensemble.ts';

/** This znode is included in the digest, and no simulated client reads it. */
const PATH = '/zookeeper';
const DATA = Uint8Array.of(1);

export function diverge({ checkers }: SimEnsemble, peer: Peer): void {
  peer.state.database.tree.setData(PATH, DATA, 0, DATA.length, 1, 0, 0);
  checkers.onDiverged(peer.status());
}
