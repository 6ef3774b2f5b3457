/**
 * Tells whether this process keeps waiting for the CPU. The time by which turns are clearly late
 * adds up, and is forgiven while they are not. One pause, however long, is not starvation.
 */

/** A turn adds at most this much. */
const TURN_MS_MAX = 250;
/** The process is starved once the sum exceeds this, which takes at least eight late turns. */
const DEBT_MS_MAX = 2000;
/** So a process is starved if it loses more than a fifth of its time. */
const FORGIVEN_PART = 1 / 4;
/** A follower reports this much already, so that it is heard before an equally busy leader acts. */
const REPORTED_PART = 1 / 4;
/** A member counts as a poor leader for this long. It may have been starved only while it led. */
const REMEMBERED_MS = 600_000;

export class Starvation {
  /** Whether it came near starvation within the last ten minutes. */
  wasStarved = false;
  #debtMs = 0;
  #starvedMs: number = Number.NEGATIVE_INFINITY;

  get isStarved(): boolean {
    return this.#debtMs > DEBT_MS_MAX;
  }

  /** `lostMs` is the part of the time since the previous turn for which the process did not run. */
  onTurn(sinceMs: number, lostMs: number, nowMs: number): void {
    const changeMs = Math.min(lostMs, TURN_MS_MAX) - (sinceMs - lostMs) * FORGIVEN_PART;
    this.#debtMs = Math.min(Math.max(0, this.#debtMs + changeMs), DEBT_MS_MAX + TURN_MS_MAX);
    if (this.#debtMs > DEBT_MS_MAX * REPORTED_PART) this.#starvedMs = nowMs;
    this.wasStarved = nowMs - this.#starvedMs < REMEMBERED_MS;
  }
}
