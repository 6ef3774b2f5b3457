/**
 * Decides when the leader starts a new epoch because a member cannot accept the current epoch. This
 * happens if the member has already accepted a later epoch from a candidate that never became
 * leader. The leader first waits for initLimit, counted from the first time that a member with a
 * later epoch connects. The next such connection then triggers the new epoch.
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
