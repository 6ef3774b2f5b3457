/**
 * Extents: stores paths and znode data that are too long for the allocator of small records
 * (`slabs`). Such a value is called an extent, and records refer to it by its id.
 *
 * An extent above 64 KiB has its own buffer. Smaller ones are packed into shared buffers by size.
 * With a buffer each, freeing them would leave gaps too small to return to the operating system
 * (ADR 33). When a packed extent is freed, the last extent of the same size class moves into its
 * place.
 *
 * Older versions of a znode record are kept for snapshots in progress. Several versions may share
 * one extent, so extents are reference-counted.
 *
 * The buffers are not SharedArrayBuffers, because V8 ignores those when it schedules
 * garbage collection. Extents are allocated and freed often, so garbage would accumulate.
 *
 * Invariant: id 0 is never used; `#counts` is positive exactly for the ids in use.
 */

import { copyInto, EMPTY_BYTES } from '@zabra/protocol';
import { SlotStack } from './slot-stack.ts';

/** The approximate overhead of a buffer and its bookkeeping, in bytes. */
const OVERHEAD_BYTES = 200;
const PACKED_BYTES_MAX = 64 * 1024;

/** Rounds up to a size class. There are 16 classes between two powers of two. */
function slotBytesFor(length: number): number {
  const step = 1 << Math.max(4, 27 - Math.clz32(length));
  return (Math.max(1, length) + step - 1) & -step;
}

export class Extents {
  readonly #extents: Uint8Array[] = [EMPTY_BYTES];
  readonly #counts: number[] = [0];
  readonly #free: number[] = [];
  /** The index of each packed extent in its stack. */
  readonly #slots: number[] = [0];
  readonly #stacks = new Map<number, SlotStack>();
  /** The buffer of the extent that was freed last, if it had its own. It is not counted. */
  #spare: Uint8Array = EMPTY_BYTES;
  #bytes = 0;

  get bytes(): number {
    return this.#bytes;
  }

  /** Stores a copy of buffer[start, end) with one reference, and returns its id. */
  add(buffer: Uint8Array, start: number, end: number): number {
    const id = this.#free.pop() ?? this.#extents.length;
    const extent = this.#allocate(id, end - start);
    copyInto(extent, 0, buffer, start, end);
    this.#extents[id] = extent;
    this.#counts[id] = 1;
    this.#bytes += OVERHEAD_BYTES;
    return id;
  }

  /** The result is valid only until the next `release` of any extent. */
  get(id: number): Uint8Array {
    return this.#extents[id] as Uint8Array;
  }

  /** Whether more than one record refers to the extent. */
  isShared(id: number): boolean {
    return (this.#counts[id] as number) > 1;
  }

  retain(id: number): void {
    this.#counts[id] = (this.#counts[id] as number) + 1;
  }

  release(id: number): void {
    const count = (this.#counts[id] as number) - 1;
    this.#counts[id] = count;
    if (count > 0) return;
    this.#deallocate(id);
    this.#bytes -= OVERHEAD_BYTES;
    this.#extents[id] = EMPTY_BYTES;
    this.#free.push(id);
  }

  #allocate(id: number, length: number): Uint8Array {
    const stack = this.#stackFor(length);
    this.#slots[id] = stack?.owners.length ?? 0;
    if (stack === null) {
      const extent = this.#ownBuffer(length);
      this.#bytes += extent.buffer.byteLength;
      return extent;
    }
    const before = stack.bytes;
    const extent = stack.push(id, length);
    this.#bytes += stack.bytes - before;
    return extent;
  }

  /** An update mostly keeps its size. A new buffer for each would cause many full collections. */
  #ownBuffer(length: number): Uint8Array {
    const spare = this.#spare;
    this.#spare = EMPTY_BYTES;
    const fits = spare.length >= length && spare.length <= slotBytesFor(length);
    return fits ? spare.subarray(0, length) : new Uint8Array(length);
  }

  #deallocate(id: number): void {
    const { buffer, byteOffset, length } = this.get(id);
    const stack = this.#stackFor(length);
    if (stack === null) {
      this.#bytes -= buffer.byteLength;
      this.#spare = new Uint8Array(buffer);
      return;
    }
    const lastId = stack.owners.at(-1) as number;
    if (lastId !== id) {
      const last = this.get(lastId);
      const moved = new Uint8Array(buffer, byteOffset, last.length);
      moved.set(last);
      const slot = this.#slots[id] as number;
      this.#extents[lastId] = moved;
      this.#slots[lastId] = slot;
      stack.owners[slot] = lastId;
    }
    const before = stack.bytes;
    stack.pop();
    this.#bytes += stack.bytes - before;
  }

  /** Returns null if extents of this length are not packed. */
  #stackFor(length: number): SlotStack | null {
    if (length > PACKED_BYTES_MAX) return null;
    const slotBytes = slotBytesFor(length);
    let stack = this.#stacks.get(slotBytes);
    if (stack === undefined) {
      stack = new SlotStack(slotBytes);
      this.#stacks.set(slotBytes, stack);
    }
    return stack;
  }
}
