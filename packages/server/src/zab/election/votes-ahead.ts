/**
 * Buffers the votes that arrive just before this server starts an election. When the leader fails,
 * another member may notice the failure first and vote early. Without the buffer, this server would
 * have to wait for that member to repeat its vote. Only the latest vote of each server is kept. A
 * vote is kept only briefly, because its sender may find a leader in the meantime.
 */

import { ServerState } from '@zabra/protocol';
import type { Vote } from '../vote.ts';

/** Longer than it takes to notice a closed connection and to sync a healthy disk. */
const BUFFERED_MS = 500;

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
      if (nowMs - atMs <= BUFFERED_MS) fresh.push([sid, vote]);
    }
    this.clear();
    return fresh;
  }

  clear(): void {
    this.#heard.clear();
  }
}
