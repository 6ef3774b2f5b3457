/**
 * Remembers the global sessions that were closed during this leader's term, so that the leader can
 * reject their delayed requests.
 *
 * When local sessions are enabled, the leader accepts requests from sessions that it does not know,
 * because they may be local sessions on a learner. Without this record, the leader would mistake a
 * closed session for a local one, as ZooKeeper's `LeaderSessionTracker` does.
 *
 * Only the latest 100,000 sessions are kept. A delayed request arrives long before that many other
 * sessions have closed.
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
