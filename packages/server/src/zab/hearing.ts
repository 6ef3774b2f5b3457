/**
 * Measures how long a learner was paused. The leader extends the session deadlines of that
 * learner's clients by the length of the pause. A learner reports client activity in its replies to
 * PINGs, so late replies mean late activity reports. The leader therefore takes the delay of these
 * replies as the length of the pause. Pauses of the leader itself are not counted
 * (`MemberPace.lostMs`).
 */

/**
 * The longest gap between two replies that is not a loss, ms. Only Zabra members are measured, and
 * they reply several times as often.
 */
const REST_MS = 500;

export class Hearing {
  /** The time lost before the last reply, in ms. */
  #lostMs = 0;
  /**
   * The time of the last reply; -1 before the first and after a disconnect, when no time is lost.
   */
  #heardMs = -1;

  onHeard(ranMs: number): void {
    this.#lostMs = this.lostMs(ranMs);
    this.#heardMs = ranMs;
  }

  onGone(): void {
    this.#heardMs = -1;
  }

  /** The total lost time, including the current delay. */
  lostMs(ranMs: number): number {
    if (this.#heardMs < 0) return this.#lostMs;
    return this.#lostMs + Math.max(0, ranMs - this.#heardMs - REST_MS);
  }
}
