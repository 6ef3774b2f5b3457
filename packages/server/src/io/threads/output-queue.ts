/**
 * OutputQueue holds the output of one connection that its I/O thread cannot take yet. Shared bytes
 * and large buffers are queued without a copy, and small outputs are joined.
 */

import { JuteWriter, RingQueue } from '@zabra/protocol';
import type { Output } from '../../peer/api/ready.ts';
import { BATCH_BYTES, fillsLargeBuffer, renewBuffer } from '../net/connection.ts';
import type { RingWriter } from './ring.ts';

export class OutputQueue {
  /** The memory that is held. A chunk counts in full until its last byte has left. */
  heldBytes = 0;
  readonly #chunks = new RingQueue<Uint8Array>();
  /** How much of the first chunk has left. */
  #offset = 0;
  /** Follows the chunks. */
  #batch: JuteWriter | null = null;
  /** The last buffer that was taken from the output, and the chunk in it. */
  #lent: Uint8Array | null = null;
  /** That buffer once its chunk has left. A new one for each reply would cause collections. */
  #spare: Uint8Array | null = null;

  /** The bytes that have yet to leave. */
  get leftBytes(): number {
    return this.heldBytes - this.#offset;
  }

  /** The longest payload that `writeTo` can write in one record. */
  get nextBytes(): number {
    if (this.#chunks.length === 0) this.#closeBatch();
    return (this.#chunks.peek()?.length ?? 0) - this.#offset;
  }

  /** Empties the output. */
  take(output: Output): void {
    const { bytes, shared } = output;
    if (shared) {
      const own = bytes.toBytes();
      let from = 0;
      for (const part of shared) {
        this.#add(own.subarray(from, part.at));
        this.#add(part.bytes);
        from = part.at;
      }
      this.#add(own.subarray(from));
      output.shared = null;
    } else if (fillsLargeBuffer(output)) {
      this.#lent = bytes.buffer.subarray(0, bytes.position);
      this.#add(this.#lent);
      renewBuffer(output, this.#spare ?? undefined);
      this.#spare = null;
    } else if (bytes.position < BATCH_BYTES) {
      this.#batch ??= new JuteWriter(bytes.position);
      this.#batch.raw(bytes.buffer, 0, bytes.position);
      this.heldBytes += bytes.position;
      if (this.#batch.position >= BATCH_BYTES) this.#closeBatch();
    } else this.#add(bytes.toBytes());
    bytes.reset();
  }

  /** Writes the ring's record with the next `length` bytes, at most `nextBytes`. */
  writeTo(ring: RingWriter, length: number): void {
    const chunk = this.#chunks.peek() as Uint8Array;
    ring.write(chunk, this.#offset, this.#offset + length);
    this.#offset += length;
    if (this.#offset < chunk.length) return;
    this.#chunks.shift();
    this.#offset = 0;
    this.heldBytes -= chunk.length;
    if (chunk !== this.#lent) return;
    this.#spare = new Uint8Array(chunk.buffer);
    this.#lent = null;
  }

  #add(chunk: Uint8Array): void {
    if (chunk.length === 0) return;
    this.#closeBatch();
    this.#chunks.push(chunk);
    this.heldBytes += chunk.length;
  }

  #closeBatch(): void {
    if (this.#batch !== null) this.#chunks.push(this.#batch.toBytes());
    this.#batch = null;
  }
}
