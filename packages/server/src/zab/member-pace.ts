/**
 * Holds the intervals by which this server watches other members, and tracks the server's own
 * pauses: those that it announces before a long operation, and those that it notices afterwards.
 */

import { Starvation } from './starvation.ts';

/** The longest interval between turns that does not count as lag, in ms. */
const TURN_MS = 25;
/** A turn is this late only if the process did not get the CPU, ms. */
const LATE_MS = 100;

/**
 * How long an announcement outlasts its turn, ms. It covers the rest of the operation: transfer,
 * commit and garbage collection.
 */
export const ANNOUNCEMENT_MS = 5000;

export class MemberPace {
  /** The silence after which a leader is suspected, ms; 0: only Apache's timeouts apply. */
  readonly detectionMs: number;
  /** The interval between two PINGs to a learner, ms. */
  readonly pingMs: number;
  readonly starvation = new Starvation();
  /** How late the current turn is, ms. */
  lagMs = 0;
  /** The total time for which this process was not scheduled, from clearly late turns, in ms. */
  lostMs = 0;
  /** The silence that this server has announced, ms; 0 while no announcement is in effect. */
  announcedMs = 0;
  /** How often this server has left a leader because a quorum found the leader silent. */
  silenceCount = 0;
  /** When the announcement ends; -1 during a long turn. */
  #announcedUntilMs = 0;

  constructor(detectionMs: number, pingMs: number) {
    this.detectionMs = detectionMs;
    this.pingMs = pingMs;
  }

  /** This turn may take up to `silenceMs`. True if the learners do not know that yet. */
  onLongTurn(silenceMs: number): boolean {
    const isNew = this.announcedMs === 0;
    this.announcedMs = silenceMs;
    this.#announcedUntilMs = -1;
    return isNew && this.detectionMs > 0;
  }

  /** Called at the start of a turn, with the time since the previous one. */
  onTurn(sinceMs: number, nowMs: number): void {
    this.lagMs = Math.max(0, sinceMs - TURN_MS);
    this.lostMs += Math.max(0, this.lagMs - LATE_MS);
    this.starvation.onTurn(sinceMs, this.lagMs > LATE_MS ? this.lagMs : 0, nowMs);
    if (this.#announcedUntilMs < 0) this.#announcedUntilMs = nowMs + ANNOUNCEMENT_MS;
    else if (nowMs >= this.#announcedUntilMs) this.announcedMs = 0;
  }
}
