/**
 * HeldBytes buffers network input that cannot be processed yet, because a message is incomplete or
 * the consumer has paused. Buffered bytes are never overwritten, so a consumer may keep a reference
 * to a message. The buffer grows only as bytes arrive. A peer therefore cannot force a large
 * allocation by declaring a large length. If the length of the message is known, the buffer never
 * grows beyond that length.
 *
 * Invariant: the buffered bytes are buffer[start, end). When start == end, `buffer` is a shared
 * empty array.
 */

import { copyInto, EMPTY_BYTES } from '../base/bytes.ts';

/** Minimum buffer size, in bytes. Most split frames are small. */
const CAPACITY_MIN = 512;

export class HeldBytes {
  buffer: Uint8Array = EMPTY_BYTES;
  start = 0;
  end = 0;

  get length(): number {
    return this.end - this.start;
  }

  /** `bytesMax` is the most that will be held before some bytes are consumed, if that is known. */
  append(
    source: Uint8Array,
    start: number,
    end: number,
    bytesMax = Number.POSITIVE_INFINITY,
  ): void {
    const count = end - start;
    if (count === 0) return;
    if (this.end + count > this.buffer.length) this.#grow(this.length + count, bytesMax);
    copyInto(this.buffer, this.end, source, start, end);
    this.end += count;
  }

  /** Discards everything before the absolute offset `position`. */
  consumeTo(position: number): void {
    this.start = position;
    if (position === this.end) this.clear();
  }

  clear(): void {
    this.buffer = EMPTY_BYTES;
    this.start = 0;
    this.end = 0;
  }

  #grow(bytesMin: number, bytesMax: number): void {
    const isKnown = bytesMax !== Number.POSITIVE_INFINITY;
    const doubled = 2 * (isKnown ? bytesMin : this.length);
    const ahead = Math.min(Math.max(CAPACITY_MIN, doubled), bytesMax);
    const grown = new Uint8Array(Math.max(bytesMin, ahead));
    grown.set(this.buffer.subarray(this.start, this.end));
    this.end = this.length;
    this.start = 0;
    this.buffer = grown;
  }
}
