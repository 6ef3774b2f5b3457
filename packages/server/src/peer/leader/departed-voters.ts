/**
 * Notices that the voters who elected this server have given up on it before its term began, for
 * example because their disks are full. The others cannot join a leader that lacks a quorum, so it
 * returns to the election at once instead of making them wait for initLimit.
 */

import { hasQuorumOfAll, type QuorumVerifier } from '../../zab/quorum-verifier.ts';

export class DepartedVoters {
  /** The members that have connected to this leader. */
  readonly #joined = new Set<number>();
  /** Those of them that have voted in a later round, and have not connected again. */
  readonly #looking = new Set<number>();
  #connected: readonly number[] = [];

  /** A member has sent a vote of a later round than the one that elected this server. */
  onLooking(sid: number): void {
    if (this.#joined.has(sid)) this.#looking.add(sid);
  }

  /** Once a turn until the term begins. `connected` includes this server. */
  haveEndedQuorum(connected: readonly number[], verifiers: readonly QuorumVerifier[]): boolean {
    for (const sid of connected) {
      this.#joined.add(sid);
      if (!this.#connected.includes(sid)) this.#looking.delete(sid);
    }
    this.#connected = connected;
    const isConnected = (sid: number): boolean => connected.includes(sid);
    return ![...this.#looking].every(isConnected) && !hasQuorumOfAll(verifiers, isConnected);
  }
}
