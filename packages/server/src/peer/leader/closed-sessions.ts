/**
 * ClosedSessions: records the global sessions that were closed during this leader's term. With
 * local sessions enabled, a leader assumes that an unknown session is local to the forwarding
 * server. A delayed request of a closed session must not be treated that way, or the request would
 * take effect after the session's later requests (as it does with Java's `LeaderSessionTracker`).
 * The oldest entries are evicted, which is safe because no learner's requests are delayed that
 * long.
 */

/** Covers over a minute at a thousand closed sessions per second; about 10 MB at most. */
const COUNT_MAX = 100_000;

export class ClosedSessions {
  /** In the order of their ends. */
  readonly #keys = new Set<string>();
  readonly #countMax: number;

  constructor(countMax = COUNT_MAX) {
    this.#countMax = countMax;
  }

  add(hi: number, lo: number): void {
    this.#keys.add(keyOf(hi, lo));
    if (this.#keys.size <= this.#countMax) return;
    for (const oldest of this.#keys) {
      this.#keys.delete(oldest);
      return;
    }
  }

  has(hi: number, lo: number): boolean {
    return this.#keys.has(keyOf(hi, lo));
  }
}

function keyOf(hi: number, lo: number): string {
  return `${hi | 0},${lo | 0}`;
}
