/** Averages the time between the PINGs to one learner and its answers. */

export class RoundTrips {
  #count = 0;
  #sumMs = 0;

  add(elapsedMs: number): void {
    this.#count++;
    this.#sumMs += Math.max(0, elapsedMs);
  }

  /** Returns the mean since the last call, or null if no PING was answered. */
  takeMeanMs(): number | null {
    const meanMs = this.#count === 0 ? null : this.#sumMs / this.#count;
    this.#count = 0;
    this.#sumMs = 0;
    return meanMs;
  }
}
