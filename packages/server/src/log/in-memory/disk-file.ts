/**
 * Simulates one file, with its visible contents and its durable contents. Until a sync, the two
 * differ in the dirty sectors and possibly in length. This code does not deal with file names,
 * requests or time.
 *
 * A power failure has only the following effects. Each sector written since the last sync is kept,
 * lost (it reads as before, or as zeros) or torn (partly new and partly old). An unsynced change of
 * length is applied fully, partly or not at all. Synced bytes that were not rewritten are
 * unchanged.
 */

import type { Prng } from '@zabra/protocol';
import type { FileDamage } from './file-damage.ts';

export const SECTOR_BYTES = 512;

const CAPACITY_BYTES_MIN = 1024;

export interface CutCounts {
  sectorsKept: number;
  sectorsLost: number;
  sectorsTorn: number;
}

export class DiskFile {
  sizeBytes = 0;
  /** Null if no damage has been injected. */
  damage: FileDamage | null = null;
  #bytes: Uint8Array = new Uint8Array(CAPACITY_BYTES_MIN);
  #durableSizeBytes = 0;
  #writtenEnd = 0;
  /** Invariant: the same length as `#bytes`, and zero after `#durableSizeBytes`. */
  #durable: Uint8Array = new Uint8Array(CAPACITY_BYTES_MIN);
  /** Indexes of the sectors in which visible and durable contents may differ, ignoring length. */
  #dirty = new Set<number>();

  /** True if nothing is dirty, so that all bytes would survive a power failure. */
  get isSynced(): boolean {
    return this.#dirty.size === 0 && this.sizeBytes === this.#durableSizeBytes;
  }

  /** The memory that the file occupies. */
  get heldBytes(): number {
    return this.#bytes.length + this.#durable.length;
  }

  /** The disk space that the file takes. Preallocation is sparse, as on a real disk. */
  get usedBytes(): number {
    return Math.min(this.sizeBytes, this.#writtenEnd);
  }

  /** The file size that a process sees, after any injected truncation. */
  get visibleBytes(): number {
    return Math.min(this.sizeBytes, this.damage?.sizeBytesMax ?? this.sizeBytes);
  }

  /** Reads the bytes with any injected damage applied. Throws for an unreadable block. */
  read(position: number, target: Uint8Array): number {
    const end = Math.min(position + target.length, this.visibleBytes);
    if (end <= position) return 0;
    target.set(this.#bytes.subarray(position, end));
    this.damage?.applyTo(target.subarray(0, end - position), position);
    return end - position;
  }

  /** A read-only view of the current contents, valid until the next change. */
  content(): Uint8Array {
    return this.#bytes.subarray(0, this.sizeBytes);
  }

  /** Like `content`, but as it would be after a power cut that loses all unsynced changes. */
  durableContent(): Uint8Array {
    return this.#durable.subarray(0, this.#durableSizeBytes);
  }

  write(position: number, bytes: Uint8Array): void {
    if (bytes.length === 0) return;
    this.grow(position + bytes.length);
    this.#bytes.set(bytes, position);
    this.#writtenEnd = Math.max(this.#writtenEnd, position + bytes.length);
    this.damage?.onWritten(position, position + bytes.length);
    this.#soil(position, position + bytes.length);
  }

  /** Extends the file with zeros to at least `bytes`. */
  grow(bytes: number): void {
    if (bytes <= this.sizeBytes) return;
    // Only the length becomes unsynced. Any truncated tail was marked dirty by the truncation.
    this.#reserve(bytes);
    this.sizeBytes = bytes;
  }

  truncate(bytes: number): void {
    if (bytes >= this.sizeBytes) return;
    this.#bytes.fill(0, bytes, this.sizeBytes);
    this.#soil(bytes, this.sizeBytes);
    this.sizeBytes = bytes;
  }

  sync(): void {
    for (const sector of this.#dirty) this.#settle(sector, SECTOR_BYTES);
    this.#dirty.clear();
    this.#durableSizeBytes = this.sizeBytes;
  }

  /** Power failure: each unsynced change is randomly kept, lost or torn. */
  cutPower(prng: Prng, counts: CutCounts): void {
    const sizeBytes = this.#sizeAfterCut(prng);
    for (const sector of this.#dirty) {
      const fate = prng.below(3);
      if (fate === 0) counts.sectorsLost++;
      else if (fate === 1) counts.sectorsKept++;
      else counts.sectorsTorn++;
      if (fate === 1) this.#settle(sector, SECTOR_BYTES);
      else if (fate === 2) this.#tear(sector, prng);
    }
    this.#dirty.clear();
    this.#durable.fill(0, sizeBytes);
    this.#durableSizeBytes = sizeBytes;
    this.#bytes.set(this.#durable);
    this.sizeBytes = sizeBytes;
  }

  #sizeAfterCut(prng: Prng): number {
    const before = this.#durableSizeBytes;
    const after = this.sizeBytes;
    if (before === after) return after;
    const fate = prng.below(4);
    if (fate === 0) return before;
    if (fate < 3) return after;
    const low = Math.min(before, after);
    const sectors = Math.ceil((Math.max(before, after) - low) / SECTOR_BYTES);
    const between = (Math.floor(low / SECTOR_BYTES) + prng.below(sectors + 1)) * SECTOR_BYTES;
    return Math.min(Math.max(between, low), Math.max(before, after));
  }

  /** Makes the first `bytes` bytes of the sector durable. */
  #settle(sector: number, bytes: number): void {
    const start = sector * SECTOR_BYTES;
    this.#durable.set(this.#bytes.subarray(start, start + bytes), start);
  }

  /** Simulates a torn write: only the start or only the end of the sector becomes durable. */
  #tear(sector: number, prng: Prng): void {
    const start = sector * SECTOR_BYTES;
    const cut = prng.below(SECTOR_BYTES - 1) + 1;
    if (prng.chance(3, 4)) {
      this.#settle(sector, cut);
      return;
    }
    const end = start + SECTOR_BYTES;
    this.#durable.set(this.#bytes.subarray(start + cut, end), start + cut);
  }

  #soil(start: number, end: number): void {
    const last = Math.floor((end - 1) / SECTOR_BYTES);
    for (let sector = Math.floor(start / SECTOR_BYTES); sector <= last; sector++) {
      this.#dirty.add(sector);
    }
  }

  /** Grows the buffers. Their capacity is always a whole number of sectors. */
  #reserve(bytes: number): void {
    if (bytes <= this.#bytes.length) return;
    let capacity = this.#bytes.length;
    while (capacity < bytes) capacity *= 2;
    const grown = new Uint8Array(capacity);
    grown.set(this.#bytes);
    this.#bytes = grown;
    const durable = new Uint8Array(capacity);
    durable.set(this.#durable);
    this.#durable = durable;
  }
}
