/**
 * RefSet: stores a set of znode addresses (refs, which are positive uint32 values) in one typed
 * array. It is a hash table with linear probing and backward-shift deletion. The tree keeps many
 * such sets, for example one for the ephemeral znodes of each session, and some are large. Typed
 * arrays save the garbage collector from scanning the elements. Iteration follows slot order and is
 * deterministic.
 *
 * Invariants:
 * - At least a quarter of the slots are empty (0).
 * - There is no empty slot between the slot that an element hashes to and the slot that holds it.
 */

const SLOTS_MIN = 4;
const LOAD_NUMERATOR = 3;
const LOAD_DENOMINATOR = 4;
/** The set shrinks when less than this fraction (1/n) of its slots is in use. */
const SHRINK_DIVISOR = 8;

const MULTIPLIER = 0x9e3779b1 | 0;

/** A read-only view of a set. */
export interface RefsView {
  readonly size: number;
  has(ref: number): boolean;
  /** The set must not change during the iteration. */
  forEach(visit: (ref: number) => void): void;
  /** Returns a copy of the slots, including empty ones (0), for iterating while the set changes. */
  copySlots(): Uint32Array;
}

export class RefSet implements RefsView {
  /** The number of slots is a power of two. */
  #slots: Uint32Array = new Uint32Array(SLOTS_MIN);
  #size = 0;

  get size(): number {
    return this.#size;
  }

  get bytes(): number {
    return this.#slots.byteLength;
  }

  has(ref: number): boolean {
    return this.#slots[this.#slotOf(ref)] === ref;
  }

  /** Returns false if `ref` was already a member. */
  add(ref: number): boolean {
    const slot = this.#slotOf(ref);
    if (this.#slots[slot] === ref) return false;
    this.#slots[slot] = ref;
    this.#size++;
    if (this.#size * LOAD_DENOMINATOR > this.#slots.length * LOAD_NUMERATOR) {
      this.#resize(this.#slots.length * 2);
    }
    return true;
  }

  /** Returns false if `ref` was not a member. */
  remove(ref: number): boolean {
    const slot = this.#slotOf(ref);
    if (this.#slots[slot] !== ref) return false;
    this.#closeHole(slot);
    this.#size--;
    if (this.#slots.length > SLOTS_MIN && this.#size * SHRINK_DIVISOR < this.#slots.length) {
      this.#resize(this.#slots.length >>> 1);
    }
    return true;
  }

  /** The set must not change during the iteration. */
  forEach(visit: (ref: number) => void): void {
    for (let slot = 0; slot < this.#slots.length; slot++) {
      const ref = this.#slots[slot] as number;
      if (ref !== 0) visit(ref);
    }
  }

  copySlots(): Uint32Array {
    return this.#slots.slice();
  }

  clear(): void {
    this.#slots = new Uint32Array(SLOTS_MIN);
    this.#size = 0;
  }

  /** The slot of the member, or the empty one where it would go. */
  #slotOf(ref: number): number {
    const slots = this.#slots;
    const mask = slots.length - 1;
    let slot = homeOf(ref) & mask;
    while (slots[slot] !== 0 && slots[slot] !== ref) slot = (slot + 1) & mask;
    return slot;
  }

  #closeHole(from: number): void {
    const slots = this.#slots;
    const mask = slots.length - 1;
    let hole = from;
    let slot = from;
    for (;;) {
      slot = (slot + 1) & mask;
      const ref = slots[slot] as number;
      if (ref === 0) break;
      const distance = (slot - homeOf(ref)) & mask;
      if (distance < ((slot - hole) & mask)) continue;
      slots[hole] = ref;
      hole = slot;
    }
    slots[hole] = 0;
  }

  #resize(slotCount: number): void {
    const old = this.#slots;
    this.#slots = new Uint32Array(slotCount);
    for (let slot = 0; slot < old.length; slot++) {
      const ref = old[slot] as number;
      if (ref !== 0) this.#slots[this.#slotOf(ref)] = ref;
    }
  }
}

function homeOf(ref: number): number {
  const mixed = Math.imul(ref, MULTIPLIER);
  return mixed ^ (mixed >>> 15);
}
