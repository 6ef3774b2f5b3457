/**
 * Delays the shutdown of a leader that a reconfiguration has replaced (quorum-protocol.md 15.5).
 * The leader waits up to one tick for its learners to disconnect. If it closed the connections
 * immediately, the packet that names the next leader could be lost.
 */

export class LeaderRetirement {
  readonly #graceMs: number;
  #reason: string | null = null;
  #sinceMs = 0;
  #untilMs = 0;

  constructor(graceMs: number) {
    this.#graceMs = graceMs;
  }

  get hasBegun(): boolean {
    return this.#reason !== null;
  }

  begin(reason: string, nowMs: number): void {
    this.#reason ??= reason;
    this.#sinceMs = nowMs;
    this.#untilMs = nowMs + this.#graceMs;
  }

  /**
   * Returns why the term must end now, or null if it continues at least until the end of the turn.
   */
  reasonToLeave(learnerCount: number, nowMs: number): string | null {
    const isAlone = learnerCount === 0 && nowMs > this.#sinceMs;
    return isAlone || nowMs >= this.#untilMs ? this.#reason : null;
  }
}
