/**
 * Helps the leader detect a server whose data comes from another ensemble. This file records the
 * epoch that each server reported when it last voted for itself (quorum-protocol.md 3.1). Once a
 * leader has a quorum, its epoch is the latest one in which the ensemble can have written data. If
 * a server reports a later epoch, its data must therefore come from another ensemble.
 */

import { ServerState } from '@zabra/protocol';
import type { Vote } from '../vote.ts';

/** The epoch of a server about which nothing is known. */
export const EPOCH_UNKNOWN = -1;

export class ClaimedEpochs {
  /** Epochs by sid. */
  readonly #epochs = new Map<number, number>();

  /** Only a server's vote for itself describes its own history. */
  onVote(sid: number, { state, leader, peerEpoch }: Vote): void {
    if (state === ServerState.LOOKING && leader === sid) this.#epochs.set(sid, peerEpoch);
  }

  of(sid: number): number {
    return this.#epochs.get(sid) ?? EPOCH_UNKNOWN;
  }
}
