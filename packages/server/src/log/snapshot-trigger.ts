/**
 * SnapshotTrigger: decides when to roll the log and take a snapshot (storage-and-config.md 4.4).
 * The threshold is between 50% and 100% of `snapCount` entries, or between 50% and 100% of a byte
 * limit. The threshold is chosen at random each time, so that the members of an ensemble do not all
 * write snapshots at once.
 */

import type { Prng } from '@zabra/protocol';

const SNAP_COUNT_MIN = 2;
/** Random numbers are below 2^32, so sizes are drawn in units of this many bytes. */
const SIZE_UNIT_BYTES = 1024;

export class SnapshotTrigger {
  readonly #snapCount: number;
  /** 0 or less disables the size limit. */
  readonly #sizeLimitBytes: number;
  readonly #prng: Prng;
  #entryLimit = 0;
  #byteLimit = 0;
  #entries = 0;

  constructor(snapCount: number, sizeLimitBytes: number, prng: Prng) {
    this.#snapCount = Math.max(SNAP_COUNT_MIN, snapCount);
    this.#sizeLimitBytes = sizeLimitBytes;
    this.#prng = prng;
    this.reset();
  }

  /** Draws new thresholds, and sets the number of entries since the last snapshot. */
  reset(entries = 0): void {
    const half = Math.floor(this.#snapCount / 2);
    this.#entries = entries;
    this.#entryLimit = half + this.#prng.below(half);
    this.#byteLimit = this.#drawByteLimit();
  }

  /** Counts one entry. `fileBytes` is the padded size of the log files since the last `reset`. */
  onAppend(fileBytes: number): boolean {
    this.#entries++;
    return this.#entries > this.#entryLimit || fileBytes > this.#byteLimit;
  }

  #drawByteLimit(): number {
    if (this.#sizeLimitBytes <= 0) return Number.POSITIVE_INFINITY;
    const halfUnits = Math.max(1, Math.floor(this.#sizeLimitBytes / 2 / SIZE_UNIT_BYTES));
    return (halfUnits + this.#prng.below(halfUnits)) * SIZE_UNIT_BYTES;
  }
}
