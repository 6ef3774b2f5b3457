/**
 * Tracks members that cannot follow an established leader because they promised a later epoch to a
 * candidate that never became leader. Such a member could never join the current epoch. If it has
 * not joined within initLimit, the leader therefore moves to an epoch that all members can accept.
 */

export class OutgrownMembers {
  readonly #patienceMs: number;
  /** When the first such member connected; -1 if none has. */
  #sinceMs = -1;

  constructor(patienceMs: number) {
    this.#patienceMs = patienceMs;
  }

  /**
   * Records that such a member has connected. Returns true once the leader has waited long enough.
   */
  onCame(nowMs: number): boolean {
    if (this.#sinceMs < 0) this.#sinceMs = nowMs;
    return nowMs - this.#sinceMs > this.#patienceMs;
  }
}
