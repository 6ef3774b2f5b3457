/**
 * ClaimedEpochs: for each server, the epoch in its latest vote for itself. Once a quorum follows a
 * leader, no member of the ensemble can have a history from a later epoch. A server that claims
 * one, or its disk, is from another ensemble (quorum-protocol.md 3.1).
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
