/**
 * ClaimedEpochs: for each server, the epoch in its latest vote for itself. Once a quorum follows a
 * leader, no member of the ensemble can have a history from a later epoch. A server that claims
 * one, or its disk, is from another ensemble (quorum-protocol.md 3.1).
 */

import { ServerState } from '@zabra/protocol';
import type { Vote } from '../vote.ts';

/** Of servers that nothing is known of. */
export const EPOCH_UNKNOWN = -1;

export class ClaimedEpochs {
  /** By sid. */
  readonly #epochs = new Map<number, number>();

  /** Only a vote for oneself says what one has. */
  onVote(sid: number, { state, leader, peerEpoch }: Vote): void {
    if (state === ServerState.LOOKING && leader === sid) this.#epochs.set(sid, peerEpoch);
  }

  of(sid: number): number {
    return this.#epochs.get(sid) ?? EPOCH_UNKNOWN;
  }
}
