/**
 * VotesAhead: buffers votes from LOOKING voters while this server is not LOOKING. When two members
 * lose the same leader, one of them notices first and sends a vote. The second member may still be
 * in its old role or making its disk consistent when that vote arrives, and the vote is not resent
 * until the sender's next poll. Only the latest vote per sid is kept, and only briefly, because its
 * sender may since have found a leader.
 */

import { ServerState } from '@zabra/protocol';
import type { Vote } from '../vote.ts';

/** Longer than it takes to notice a closed connection and to sync a healthy disk. */
const KEPT_MS = 500;

interface Heard {
  readonly vote: Vote;
  readonly atMs: number;
}

export class VotesAhead {
  readonly #heard = new Map<number, Heard>();

  /** A notification from a member that is no longer LOOKING cancels its earlier votes. */
  onNotification(sid: number, vote: Vote, nowMs: number): void {
    if (vote.state === ServerState.LOOKING) this.#heard.set(sid, { vote, atMs: nowMs });
    else this.#heard.delete(sid);
  }

  /**
   * Removes all votes and returns the unexpired ones, in the order their senders were first heard.
   */
  take(nowMs: number): [sid: number, vote: Vote][] {
    const fresh: [number, Vote][] = [];
    for (const [sid, { vote, atMs }] of this.#heard) {
      if (nowMs - atMs <= KEPT_MS) fresh.push([sid, vote]);
    }
    this.clear();
    return fresh;
  }

  clear(): void {
    this.#heard.clear();
  }
}
