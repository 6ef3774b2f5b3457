/**
 * Decides when the leader starts a new epoch so that a member can rejoin. A member cannot follow
 * the leader if it has already accepted a later epoch, from a candidate that never became leader.
 * The leader does not react to the member's first connection attempt. It starts the new epoch if
 * such a member tries to connect again more than initLimit after that first attempt.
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
