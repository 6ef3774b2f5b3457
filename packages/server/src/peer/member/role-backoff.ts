/**
 * RoleBackoff: computes the delay before a member starts another election. There is no delay if the
 * previous role (leader or learner) served clients. The delay grows while roles keep failing
 * quickly, so that a leader that refuses this member is not retried in a tight loop.
 */

/** A role that ends sooner than this without serving counts as a failure. */
const ROLE_MS_MIN = 1000;
/** The delay after the second consecutive failure; each further failure doubles it. */
const PATIENCE_MIN_MS = 50;
const PATIENCE_MAX_MS = 1000;

export class RoleBackoff {
  #sinceMs = 0;
  /** Consecutive failures. */
  #failures = 0;

  onBegun(nowMs: number): void {
    this.#sinceMs = nowMs;
  }

  onOver(hasServed: boolean, nowMs: number): void {
    const isFailure = !hasServed && nowMs - this.#sinceMs < ROLE_MS_MIN;
    this.#failures = isFailure ? this.#failures + 1 : 0;
  }

  /** 0 starts the election immediately. */
  get delayMs(): number {
    if (this.#failures < 2) return 0;
    return Math.min(PATIENCE_MIN_MS * 2 ** (this.#failures - 1), PATIENCE_MAX_MS);
  }
}
