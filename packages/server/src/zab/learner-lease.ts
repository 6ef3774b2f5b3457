/**
 * Holds what a leader, or an observer master, knows from one learner's reports, and derives the
 * learner's lease from it (ADR 45). The lease rests on a promise: the leader expires none of the
 * learner's sessions on the learner's silence alone until a whole session timeout has passed.
 *
 * Times are on this server's clock unless stated otherwise. They stay at -Infinity for a learner
 * that does not support leases, so nothing is promised to it.
 */

import type { Report } from './heartbeat.ts';

/** A member's monotonic clock advances by at least this part of any other member's. */
export const CLOCK_RATIO = 0.95;

export class LearnerLease {
  /** The learner has reported all activity of its clients up to this time. */
  reportedMs: number = Number.NEGATIVE_INFINITY;
  /** When the last report arrived. */
  heardMs: number = Number.NEGATIVE_INFINITY;
  /** The last report was sent no earlier than this. */
  #earliestMs: number = Number.NEGATIVE_INFINITY;
  /** When the last report was sent, on the learner's clock. */
  #sentMs: number = Number.NEGATIVE_INFINITY;

  /** The learner has stopped serving, and has reported everything. */
  get isFinal(): boolean {
    return this.reportedMs === Number.POSITIVE_INFINITY;
  }

  /** `pingedMs` is when we sent the last PING that the learner had seen. */
  onReport({ sentMs, behindMs, isFinal }: Report, pingedMs: number, nowMs: number): void {
    // On a slow link our PINGs are late, but the learner's clock still shows that time has passed.
    const sinceMs = Number.isFinite(this.#sentMs) ? (sentMs - this.#sentMs) * CLOCK_RATIO : 0;
    this.#earliestMs = Math.min(Math.max(pingedMs, this.#earliestMs + sinceMs), nowMs);
    const untilMs = isFinal ? Number.POSITIVE_INFINITY : this.#earliestMs - behindMs;
    this.reportedMs = Math.max(this.reportedMs, untilMs);
    this.heardMs = nowMs;
    this.#sentMs = sentMs;
  }

  /**
   * The start of the learner's lease on its own clock, given the start of ours. It is no later than
   * the sending of the learner's last report, and no later than the start of our own lease.
   */
  leaseMs(confirmedMs: number): number {
    return this.heardMs > confirmedMs ? this.#sentMs - (this.heardMs - confirmedMs) : this.#sentMs;
  }

  /** Whether the learner may still be serving a session whose deadline has passed here. */
  mayServe(deadlineMs: number, timeoutMs: number, nowMs: number): boolean {
    return this.reportedMs < deadlineMs && nowMs < this.heardMs + timeoutMs;
  }
}
