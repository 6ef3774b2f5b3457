/**
 * SlabWriter: one encoding, three readers. Entries are encoded one behind another, in the format of
 * the log, into append-only slabs; the disk takes a contiguous range of them, learners get views of
 * the payloads, DIFF keeps (slab, start, end). A slab is never reused nor changed where it was
 * written, so nobody counts references; the collector does.
 *
 * A payload is written where it will lie: `begin` gives the writer, `end` completes the entry. One
 * that outgrows what was expected takes the slab's present content along into a larger one.
 *
 * Invariant: an entry lies in one slab, whole; `position` is where the next one starts.
 */

import { adler32, JuteWriter } from '@zabra/protocol';
import { END_MARKER, ENTRY_HEAD_BYTES, ENTRY_OVERHEAD_BYTES } from './log-format.ts';

export const SLAB_BYTES = 1 << 20;

export class SlabWriter {
  position = 0;
  /** No slab is made before the first entry: a server that only recovers needs none. */
  #writer = new JuteWriter(0);
  readonly #slabBytes: number;

  constructor(slabBytes = SLAB_BYTES) {
    this.#slabBytes = slabBytes;
  }

  /** The present slab. */
  get buffer(): Uint8Array {
    return this.#writer.buffer;
  }

  /** Takes the payload of the next entry, of about so many bytes. */
  begin(payloadBytes: number): JuteWriter {
    const bytes = payloadBytes + ENTRY_OVERHEAD_BYTES;
    // A slab that has grown is not filled, or it would grow again at its end, without bound.
    if (this.position + bytes > Math.min(this.buffer.length, this.#slabBytes)) {
      this.#writer = new JuteWriter(Math.max(this.#slabBytes, bytes));
      this.position = 0;
    }
    this.#writer.reset(this.position + ENTRY_HEAD_BYTES);
    return this.#writer;
  }

  /**
   * Completes the entry begun last. Its bytes end at `position` of the present slab; returns where
   * they start. The payload starts ENTRY_HEAD_BYTES later.
   */
  end(): number {
    const w = this.#writer;
    const at = this.position;
    const payloadStart = at + ENTRY_HEAD_BYTES;
    const payloadEnd = w.position;
    w.byte(END_MARKER);
    w.patchInt(at, 0);
    w.patchInt(at + 4, adler32(w.buffer, payloadStart, payloadEnd));
    w.patchInt(at + 8, payloadEnd - payloadStart);
    this.position = w.position;
    return at;
  }

  /** A copy of `buffer[start, end)` as the next entry; see `end`. */
  append(buffer: Uint8Array, start: number, end: number): number {
    this.begin(end - start).raw(buffer, start, end);
    return this.end();
  }
}
