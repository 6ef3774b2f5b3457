/**
 * StreamReader is the base class of the frame and quorum packet readers. It buffers input that is
 * incomplete or arrives while the reader is paused, and delivers it later. Subclasses determine the
 * message boundaries.
 */

import { assert } from '../base/assert.ts';
import type { JuteReader } from './jute-reader.ts';
import { HeldBytes } from './held-bytes.ts';

export abstract class StreamReader {
  protected readonly held = new HeldBytes();
  #paused = false;
  #failed = false;
  #delivering = false;

  /** Bytes received but not delivered, lengths included. */
  get bytesHeld(): number {
    return this.held.length;
  }

  get paused(): boolean {
    return this.#paused;
  }

  push(buffer: Uint8Array, start: number, end: number): void {
    assert(!this.#delivering, 'Cannot push into a reader while its sink callback is running');
    if (this.#failed) return;
    let position = start;
    if (!this.#paused) {
      if (this.held.length > 0) position = this.completeHeld(buffer, start, end);
      if (this.held.length === 0) position = this.#deliver(buffer, position, end);
    }
    if (position < end && !this.#failed) this.held.append(buffer, position, end);
  }

  /** Points `r` at the undelivered bytes. They are valid until the next `push` or `resume`. */
  peek(r: JuteReader): void {
    r.reset(this.held.buffer, this.held.start, this.held.end);
  }

  pause(): void {
    this.#paused = true;
  }

  /** Delivers buffered input until the sink pauses again or nothing is left. */
  resume(): void {
    this.#paused = false;
    if (!this.#delivering && !this.#failed) this.deliverHeld();
  }

  /** Completes the buffered message from the chunk. Returns the offset of the chunk's remainder. */
  protected abstract completeHeld(buffer: Uint8Array, start: number, end: number): number;

  /** Delivers complete messages until paused. Returns the offset of the first undelivered byte. */
  protected abstract deliver(buffer: Uint8Array, start: number, end: number): number;

  protected deliverHeld(): void {
    const { held } = this;
    if (held.length === 0) return;
    held.consumeTo(this.#deliver(held.buffer, held.start, held.end));
    if (this.#failed) held.clear();
  }

  /** Marks the stream as corrupt. All further input is dropped. */
  protected fail(): void {
    this.#failed = true;
    this.held.clear();
  }

  protected get failed(): boolean {
    return this.#failed;
  }

  #deliver(buffer: Uint8Array, start: number, end: number): number {
    this.#delivering = true;
    const position = this.deliver(buffer, start, end);
    this.#delivering = false;
    return position;
  }
}
