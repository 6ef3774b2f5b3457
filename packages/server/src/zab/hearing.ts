/**
 * Measures, on the leader, how long a learner has been stalled. A stalled learner cannot report the
 * activity of its clients, so their sessions could expire although the clients are alive. To
 * prevent this, the leader extends those sessions by the length of the stall.
 *
 * A learner counts as stalled once it has not answered a PING for 500 ms. Time during which the
 * leader itself was stalled is not counted.
 */

/**
 * The longest gap between two replies that does not count as a stall, in ms. Only Zabra members are
 * measured, and they reply several times as often.
 */
const REST_MS = 500;

export class Hearing {
  /** The total stall time before the last reply, in ms. */
  #lostMs = 0;
  /** The time of the last reply; -1 before the first and after a disconnect (no stall counts). */
  #heardMs = -1;

  onHeard(ranMs: number): void {
    this.#lostMs = this.lostMs(ranMs);
    this.#heardMs = ranMs;
  }

  onGone(): void {
    this.#heardMs = -1;
  }

  /** The total stall time, including the current delay. */
  lostMs(ranMs: number): number {
    if (this.#heardMs < 0) return this.#lostMs;
    return this.#lostMs + Math.max(0, ranMs - this.#heardMs - REST_MS);
  }
}
