/**
 * Extents: stores paths and znode data that are too long for the allocator of small records
 * (`slabs`). Each such value gets its own buffer of exactly the right size, called an extent.
 * Records refer to an extent by its id.
 *
 * Older versions of a znode record are kept for snapshots in progress. Several versions may share
 * one extent, so extents are reference-counted.
 *
 * The buffers are not SharedArrayBuffers, because V8 ignores shared buffers when it schedules
 * garbage collection. Extents are allocated and freed often, so unused shared buffers would
 * accumulate.
 *
 * Invariant: id 0 is never used; `#counts` is positive exactly for the ids in use.
 */

import { copyInto, EMPTY_BYTES } from '@zabra/protocol';

/** The approximate overhead of a buffer and its bookkeeping, in bytes. */
const OVERHEAD_BYTES = 200;

export class Extents {
  readonly #extents: Uint8Array[] = [EMPTY_BYTES];
  readonly #counts: number[] = [0];
  readonly #free: number[] = [];
  #bytes = 0;

  get bytes(): number {
    return this.#bytes;
  }

  /** Stores a copy of buffer[start, end) with one reference, and returns its id. */
  add(buffer: Uint8Array, start: number, end: number): number {
    const extent = new Uint8Array(end - start);
    copyInto(extent, 0, buffer, start, end);
    const id = this.#free.pop() ?? this.#extents.length;
    this.#extents[id] = extent;
    this.#counts[id] = 1;
    this.#bytes += extent.length + OVERHEAD_BYTES;
    return id;
  }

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
    this.#bytes -= this.get(id).length + OVERHEAD_BYTES;
    this.#extents[id] = EMPTY_BYTES;
    this.#free.push(id);
  }
}
