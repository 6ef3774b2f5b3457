/**
 * SnappyDecompressor: decodes the snappy-java stream format, in which Apache writes compressed
 * snapshots.
 *
 *   stream = 82 53 4E 41 50 50 59 00, int version, int compatible version, chunk*
 *   chunk  = int length, raw snappy block of that length
 *
 * The stream has no terminator and no checksum. The stream ends where the file ends. The
 * uncompressed bytes contain the snapshot's own checksums.
 */

import { type Decompressor, SNAPPY_START } from '../../log/decompressor.ts';

const STREAM_HEADER_BYTES = 16;
const CHUNK_HEADER_BYTES = 4;
/** The largest accepted block size, compressed or not. Writers use 32 KiB. */
const BLOCK_BYTES_MAX = 16 << 20;

/** Decodes one raw block, or throws. */
type Uncompress = (block: Uint8Array, plainBytes: number) => Uint8Array;

export class SnappyDecompressor implements Decompressor {
  #input: Uint8Array = new Uint8Array(0);
  #position = 0;
  #hasHeader = false;
  /** The uncompressed block that `read` is returning. */
  #block: Uint8Array = new Uint8Array(0);
  #taken = 0;
  readonly #uncompress: Uncompress;
  error: string | null = null;

  constructor(uncompress: Uncompress) {
    this.#uncompress = uncompress;
  }

  /** The stream may end at any chunk boundary. */
  get ended(): boolean {
    const isBetween = this.#position === this.#input.length && this.#taken === this.#block.length;
    return this.#hasHeader && isBetween;
  }

  push(buffer: Uint8Array, start: number, end: number): void {
    const held = this.#input.subarray(this.#position);
    const input = new Uint8Array(held.length + end - start);
    input.set(held);
    input.set(buffer.subarray(start, end), held.length);
    this.#input = input;
    this.#position = 0;
  }

  read(target: Uint8Array, offset: number, length: number): number {
    while (this.#taken === this.#block.length) {
      if (!this.#openBlock()) return 0;
    }
    const count = Math.min(length, this.#block.length - this.#taken);
    target.set(this.#block.subarray(this.#taken, this.#taken + count), offset);
    this.#taken += count;
    return count;
  }

  /** Decodes the next block. Returns false if it is still incomplete, or after an error. */
  #openBlock(): boolean {
    if (this.error !== null || (!this.#hasHeader && !this.#takeHeader())) return false;
    const input = this.#input;
    const start = this.#position + CHUNK_HEADER_BYTES;
    if (start > input.length) return false;
    const length = new DataView(input.buffer).getInt32(this.#position);
    if (length <= 0 || length > BLOCK_BYTES_MAX) {
      this.error = `a snappy chunk has the invalid length ${length}`;
      return false;
    }
    if (start + length > input.length) return false;
    const block = input.subarray(start, start + length);
    try {
      this.#block = this.#uncompress(block, plainBytesOf(block));
    } catch (error) {
      this.error = `a snappy block is invalid: ${(error as Error).message}`;
      return false;
    }
    this.#position = start + length;
    this.#taken = 0;
    return true;
  }

  #takeHeader(): boolean {
    if (this.#input.length < STREAM_HEADER_BYTES) return false;
    if (SNAPPY_START.some((byte, index) => this.#input[index] !== byte)) {
      this.error = 'the file does not start with a snappy header';
      return false;
    }
    this.#position = STREAM_HEADER_BYTES;
    this.#hasHeader = true;
    return true;
  }
}

/** A block starts with its uncompressed length, as a varint. */
function plainBytesOf(block: Uint8Array): number {
  let length = 0;
  for (const [index, byte] of block.subarray(0, 5).entries()) {
    length += (byte & 0x7f) * 128 ** index;
    if (byte < 0x80 && length <= BLOCK_BYTES_MAX) return length;
  }
  throw new Error('its uncompressed length is too large');
}
