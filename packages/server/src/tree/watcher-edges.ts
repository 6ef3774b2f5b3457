/**
 * Stores the watches of one connection in a hash table. The key is the address of the watched
 * path's record (`watch-records.ts`). Each entry, called an edge, is a 32-bit reference to a watch.
 * The table uses linear probing and backward-shift deletion, and grows by 25% at a time.
 *
 * Each table salts its hashes differently. When a connection closes, its records are freed in hash
 * order, and another connection may then reuse their addresses. Without the salt, that connection
 * would insert keys already sorted by hash, which causes long runs of collisions and takes
 * quadratic time.
 *
 * Invariants:
 * - At least a quarter of the slots are empty (0).
 * - No slot is empty between the slot that an entry hashes to and the slot that holds it.
 */

import type { WatchRecords } from './watch-records.ts';

const SLOTS_MIN = 4;
const LOAD_NUMERATOR = 3;
const LOAD_DENOMINATOR = 4;
/** The table shrinks when less than this fraction (1/n) of its slots is in use. */
const SHRINK_DIVISOR = 4;

const MULTIPLIER = 0x9e3779b1 | 0;
const FINAL_MULTIPLIER = 0x85ebca6b | 0;
const UINT32_SPAN = 0x100000000;

export class WatcherEdges {
  readonly #records: WatchRecords;
  readonly #salt: number;
  #slots: Uint32Array = new Uint32Array(SLOTS_MIN);
  #size = 0;
  #pathBytes = 0;

  /** `salt` is any number that differs from those of earlier tables. */
  constructor(records: WatchRecords, salt: number) {
    this.#records = records;
    this.#salt = Math.imul(salt, FINAL_MULTIPLIER);
  }

  get size(): number {
    return this.#size;
  }

  get bytes(): number {
    return this.#slots.byteLength;
  }

  /** Estimates the memory of these watches, as if no other watcher shared their paths. */
  get bytesWithPaths(): number {
    return this.bytes + this.#pathBytes;
  }

  /** The edge to the path; 0 when there is none. */
  find(path: number): number {
    return this.#slots[this.#slotOf(path)] as number;
  }

  /** Also safe for a removed edge, whose record may have been reused. */
  has(edge: number): boolean {
    return this.#records.isReadable(edge) && this.find(this.#records.pathOf(edge)) === edge;
  }

  /**
   * Returns a copy of the slots, including empty ones (0), for iterating while the edges change.
   */
  copySlots(): Uint32Array {
    return this.#slots.slice();
  }

  /** The watcher must not already have an edge to the same path. */
  add(edge: number): void {
    if ((this.#size + 1) * LOAD_DENOMINATOR > this.#slots.length * LOAD_NUMERATOR) {
      this.#resize(this.#slots.length + Math.max(this.#slots.length >>> 2, SLOTS_MIN));
    }
    const path = this.#records.pathOf(edge);
    this.#slots[this.#slotOf(path)] = edge;
    this.#pathBytes += this.#records.recordBytes(path);
    this.#size++;
  }

  /** Makes room for this many edges at once. Growing to that size moves each five times. */
  reserve(count: number): void {
    const slotCount = Math.ceil((count * LOAD_DENOMINATOR) / LOAD_NUMERATOR);
    if (slotCount > this.#slots.length) this.#resize(slotCount);
  }

  /** Gives back what `reserve` took in vain. */
  trim(): void {
    if (this.#size * SHRINK_DIVISOR >= this.#slots.length) return;
    const slotCount = Math.max(2 * this.#size, SLOTS_MIN);
    if (slotCount < this.#slots.length) this.#resize(slotCount);
  }

  /** The edge must be in the table, and its record must still be intact. */
  remove(edge: number): void {
    const path = this.#records.pathOf(edge);
    this.#closeHole(this.#slotOf(path));
    this.#pathBytes -= this.#records.recordBytes(path);
    this.#size--;
    const length = this.#slots.length;
    if (length > SLOTS_MIN && this.#size * SHRINK_DIVISOR < length) {
      this.#resize(Math.max(length >>> 1, SLOTS_MIN));
    }
  }

  /** Whether any edge satisfies the predicate. */
  some(isSo: (edge: number) => boolean): boolean {
    return this.#slots.some((edge) => edge !== 0 && isSo(edge));
  }

  /** The visitor must not change this table, but may free the edges' records. */
  forEach(visit: (edge: number) => void): void {
    for (let slot = 0; slot < this.#slots.length; slot++) {
      const edge = this.#slots[slot] as number;
      if (edge !== 0) visit(edge);
    }
  }

  /** The slot of the edge to the path, or the empty one where it would go. */
  #slotOf(path: number): number {
    const slots = this.#slots;
    const records = this.#records;
    let slot = this.#homeOf(path, slots.length);
    for (;;) {
      const edge = slots[slot] as number;
      if (edge === 0 || records.pathOf(edge) === path) return slot;
      slot++;
      if (slot === slots.length) slot = 0;
    }
  }

  #closeHole(from: number): void {
    const slots = this.#slots;
    const count = slots.length;
    let hole = from;
    let slot = from;
    for (;;) {
      slot = slot + 1 === count ? 0 : slot + 1;
      const edge = slots[slot] as number;
      if (edge === 0) break;
      const home = this.#homeOf(this.#records.pathOf(edge), count);
      const distance = slot >= home ? slot - home : slot - home + count;
      const gap = slot >= hole ? slot - hole : slot - hole + count;
      if (distance < gap) continue;
      slots[hole] = edge;
      hole = slot;
    }
    slots[hole] = 0;
  }

  #resize(slotCount: number): void {
    const old = this.#slots;
    this.#slots = new Uint32Array(slotCount);
    for (let slot = 0; slot < old.length; slot++) {
      const edge = old[slot] as number;
      if (edge !== 0) this.#slots[this.#slotOf(this.#records.pathOf(edge))] = edge;
    }
  }

  /**
   * Refs are clustered, so they are spread by multiplication, and scaling takes the high bits. With
   * a single multiplication, a different salt would only rotate the order.
   */
  #homeOf(path: number, slotCount: number): number {
    const spread = Math.imul(path ^ this.#salt, MULTIPLIER);
    const mixed = Math.imul(spread ^ (spread >>> 15), FINAL_MULTIPLIER);
    return (((mixed >>> 0) * slotCount) / UINT32_SPAN) | 0;
  }
}
