/**
 * Decides when the leader starts a new epoch so that a member can rejoin. A member cannot follow
 * the leader if it has already accepted a later epoch than the leader's. This happens when another
 * server proposes a new epoch but then fails to become leader.
 *
 * The leader starts the new epoch only if connection attempts by such members continue for longer
 * than initLimit.
 */

export class OutgrownMembers {
  readonly #graceMs: number;
  /** When the first such member connected; -1 if none has. */
  #sinceMs = -1;

  constructor(graceMs: number) {
    this.#graceMs = graceMs;
  }

  /**
   * Records that such a member has connected. Returns true once the leader has waited long enough.
   */
  onCame(nowMs: number): boolean {
    if (this.#sinceMs < 0) this.#sinceMs = nowMs;
    return nowMs - this.#sinceMs > this.#graceMs;
  }
}
