/**
 * ClaimedEpochs: records the epoch that each server claimed when it last voted for itself. Once a
 * quorum follows a leader, no member of the ensemble can have a history from an epoch later than
 * that leader's. If a server claims such an epoch, either the server or its disk comes from another
 * ensemble (quorum-protocol.md 3.1).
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
