/**
 * Decides when the leader starts a new epoch because a member cannot accept the current epoch. A
 * member cannot accept it if the member has already accepted a later epoch. That later epoch comes
 * from a candidate that never became leader. The leader starts the new epoch once such members have
 * tried to join for longer than initLimit.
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
