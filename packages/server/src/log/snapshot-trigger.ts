/**
 * Decides when to roll the transaction log and take a snapshot (storage-and-config.md 4.4). A
 * snapshot is due when the log has grown by any of these amounts:
 * - `snapCount` entries, provided that the new entries together are larger than the last snapshot.
 *   This makes the expensive snapshots of a large tree less frequent.
 * - `snapCountMax` entries (but at least `snapCount`), regardless of their size.
 * - `snapSizeLimitBytes` bytes.
 *
 * Each threshold is reduced at random by up to 50%, so that the members of an ensemble do not all
 * write snapshots at once.
 */

import type { Prng } from '@zabra/protocol';
import type { StorageOptions } from './storage-types.ts';

const SNAP_COUNT_MIN = 2;
/** Random numbers are below 2^32, so sizes are drawn in units of this many bytes. */
const SIZE_UNIT_BYTES = 1024;

type TriggerOptions = Pick<StorageOptions, 'snapCount' | 'snapCountMax' | 'snapSizeLimitBytes'>;

export class SnapshotTrigger {
  readonly #snapCount: number;
  readonly #snapCountMax: number;
  /** 0 or less disables the size limit. */
  readonly #sizeLimitBytes: number;
  readonly #prng: Prng;
  readonly #newestSnapshotBytes: () => number;
  #entryLimit = 0;
  #byteLimit = 0;
  #entries = 0;
  /** The size of the entries that were appended since the last `reset`. */
  #entryBytes = 0;
  /** The size of the newest snapshot; -1 until it is needed. */
  #snapshotBytes = -1;

  constructor(options: TriggerOptions, prng: Prng, newestSnapshotBytes: () => number) {
    this.#snapCount = Math.max(SNAP_COUNT_MIN, options.snapCount);
    this.#snapCountMax = options.snapCountMax ?? 0;
    this.#sizeLimitBytes = options.snapSizeLimitBytes;
    this.#prng = prng;
    this.#newestSnapshotBytes = newestSnapshotBytes;
    this.reset();
  }

  /** Draws new thresholds, and sets the number of entries since the last snapshot. */
  reset(entries = 0): void {
    const half = Math.floor(this.#snapCount / 2);
    this.#entries = entries;
    this.#entryBytes = 0;
    this.#entryLimit = half + this.#prng.below(half);
    this.#byteLimit = this.#drawByteLimit();
    this.#snapshotBytes = -1;
  }

  /** Called when a snapshot is complete. Invalidates the cached snapshot size. */
  onSnapshot(): void {
    this.#snapshotBytes = -1;
  }

  /** Counts one entry. `fileBytes` is the padded size of the log files since the last `reset`. */
  onAppend(fileBytes: number, entryBytes: number): boolean {
    this.#entries++;
    this.#entryBytes += entryBytes;
    if (fileBytes > this.#byteLimit) return true;
    if (this.#entries <= this.#entryLimit) return false;
    const part = this.#entryLimit / this.#snapCount;
    if (this.#entries > this.#snapCountMax * part) return true;
    if (this.#snapshotBytes < 0) this.#snapshotBytes = this.#newestSnapshotBytes();
    return this.#entryBytes > this.#snapshotBytes * part;
  }

  #drawByteLimit(): number {
    if (this.#sizeLimitBytes <= 0) return Number.POSITIVE_INFINITY;
    const halfUnits = Math.max(1, Math.floor(this.#sizeLimitBytes / 2 / SIZE_UNIT_BYTES));
    return (halfUnits + this.#prng.below(halfUnits)) * SIZE_UNIT_BYTES;
  }
}
