/**
 * LongMap: a map keyed by 64-bit numbers that are passed as two halves. It uses two levels of maps,
 * which is cheaper than BigInt or string keys.
 *
 * Invariant: no inner map is empty.
 */

export class LongMap<V> {
  /** Keyed by the high half, then by the low half. */
  readonly #byHi = new Map<number, Map<number, V>>();
  #size = 0;

  get size(): number {
    return this.#size;
  }

  get(hi: number, lo: number): V | undefined {
    return this.#byHi.get(hi)?.get(lo);
  }

  has(hi: number, lo: number): boolean {
    return this.#byHi.get(hi)?.has(lo) === true;
  }

  put(hi: number, lo: number, value: V): void {
    let byLo = this.#byHi.get(hi);
    if (byLo === undefined) {
      byLo = new Map();
      this.#byHi.set(hi, byLo);
    }
    if (!byLo.has(lo)) this.#size++;
    byLo.set(lo, value);
  }

  /** Returns false if the key was absent. */
  remove(hi: number, lo: number): boolean {
    const byLo = this.#byHi.get(hi);
    if (byLo === undefined || !byLo.delete(lo)) return false;
    if (byLo.size === 0) this.#byHi.delete(hi);
    this.#size--;
    return true;
  }

  /** The map must not change during the iteration. */
  forEach(visit: (hi: number, lo: number, value: V) => void): void {
    for (const [hi, byLo] of this.#byHi) {
      for (const [lo, value] of byLo) visit(hi, lo, value);
    }
  }

  /** The map may change during the iteration. */
  *keys(): Generator<readonly [hi: number, lo: number]> {
    for (const [hi, byLo] of this.#byHi) {
      for (const lo of byLo.keys()) yield [hi, lo];
    }
  }

  /** The map may change during the iteration. */
  *values(): Generator<V> {
    for (const byLo of this.#byHi.values()) yield* byLo.values();
  }

  clear(): void {
    this.#byHi.clear();
    this.#size = 0;
  }
}
