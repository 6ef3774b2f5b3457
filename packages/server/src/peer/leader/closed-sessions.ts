/**
 * Remembers the global sessions that were closed during this leader's term, so that the leader can
 * reject their delayed requests.
 *
 * This matters when local sessions are enabled. The leader then assumes that any unknown session is
 * a local session on a learner, and accepts its requests. Without this record, a closed session
 * would be accepted too. Apache ZooKeeper's `LeaderSessionTracker` has that flaw.
 *
 * Only the latest 100,000 sessions are kept. A delayed request arrives long before that many other
 * sessions have closed.
 */

/** Covers over a minute at a thousand closed sessions per second; about 10 MB at most. */
const COUNT_MAX = 100_000;

export class ClosedSessions {
  /** In the order in which the sessions closed. */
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
