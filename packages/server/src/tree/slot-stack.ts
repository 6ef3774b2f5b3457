/**
 * SlotStack: allocates equally sized pieces of memory (slots) from larger buffers (chunks). Only
 * the newest slot can be freed, so the chunks never have gaps.
 */

/** A freed chunk of this size consists almost entirely of pages that the system can take back. */
const CHUNK_BYTES = 128 * 1024;

export class SlotStack {
  /** The total size of the chunks. */
  bytes = 0;
  /** The owner of each slot, oldest first. */
  readonly owners: number[] = [];
  readonly #slotBytes: number;
  readonly #chunks: ArrayBuffer[] = [];
  /** The bytes in use in the last chunk. */
  #usedBytes = 0;

  constructor(slotBytes: number) {
    this.#slotBytes = slotBytes;
  }

  /** Allocates a slot, and returns a view of its first `length` bytes, which are uninitialized. */
  push(owner: number, length: number): Uint8Array {
    let chunk = this.#chunks.at(-1);
    if (chunk === undefined || this.#usedBytes === chunk.byteLength) chunk = this.#addChunk();
    const view = new Uint8Array(chunk, this.#usedBytes, length);
    this.#usedBytes += this.#slotBytes;
    this.owners.push(owner);
    return view;
  }

  /** Frees the newest slot. */
  pop(): void {
    // An empty chunk is kept until the next pop, so that replacing a value allocates nothing.
    if (this.#usedBytes === 0) this.#removeChunk();
    this.#usedBytes -= this.#slotBytes;
    this.owners.pop();
    if (this.owners.length === 0) this.#removeChunk();
  }

  /** The first chunks are small, because most sizes have few values. */
  #addChunk(): ArrayBuffer {
    const count = Math.ceil(Math.min(this.bytes, CHUNK_BYTES) / this.#slotBytes);
    const chunk = new ArrayBuffer(Math.max(1, count) * this.#slotBytes);
    this.#chunks.push(chunk);
    this.bytes += chunk.byteLength;
    this.#usedBytes = 0;
    return chunk;
  }

  #removeChunk(): void {
    this.bytes -= (this.#chunks.pop() as ArrayBuffer).byteLength;
    this.#usedBytes = this.#chunks.at(-1)?.byteLength ?? 0;
  }
}
