/**
 * ThreadReports writes an I/O thread's records to the main thread. While the ring is full, it
 * blocks the thread, so that input stays in the kernel as it does behind a busy main thread.
 */

import { EMPTY_BYTES } from '@zabra/protocol';
import { LIGHT_BYTES, READ_BYTES } from '../../ops/base/tuning.ts';
import { RingWriter } from './ring.ts';
import type { ThreadOutput } from './thread-output.ts';
import { type Note, OUTPUT_WINDOW_BYTES, Report } from './thread-protocol.ts';

export class ThreadReports {
  readonly #ring: RingWriter;

  constructor(memory: SharedArrayBuffer) {
    this.#ring = new RingWriter(memory);
  }

  bytes(id: number, buffer: Uint8Array, start: number, end: number): void {
    this.#pieces(Report.BYTES, id, buffer, start, end);
  }

  note(note: Note): void {
    const text = Buffer.from(JSON.stringify(note));
    this.#pieces(Report.NOTE, 0, text, 0, text.length);
  }

  ended(id: number): void {
    this.#signal(Report.ENDED, id, 0, 0);
  }

  /** Reports what has changed. A light client causes one record in some tens of replies. */
  state(output: ThreadOutput): void {
    const { id, reported, kernelInputBytes, kernelOutputBytes } = output;
    const heldBytes = output.bytes.position;
    const unsentBytes = output.unsentBytes + heldBytes;
    const backlogBytes = unsentBytes > LIGHT_BYTES ? unsentBytes : 0;
    if (backlogBytes !== reported.backlogBytes || output.owedBytes >= OUTPUT_WINDOW_BYTES / 4) {
      this.#signal(Report.SENT, id, output.owedBytes, backlogBytes);
      output.owedBytes = 0;
      reported.backlogBytes = backlogBytes;
    }
    const isSame =
      kernelInputBytes === reported.kernelInputBytes &&
      kernelOutputBytes === reported.kernelOutputBytes;
    if (!isSame) {
      this.#signal(Report.KERNEL, id, kernelInputBytes, kernelOutputBytes);
      reported.kernelInputBytes = kernelInputBytes;
      reported.kernelOutputBytes = kernelOutputBytes;
    }
    if (heldBytes > 0 && !output.isOverdue) {
      this.#signal(Report.OVERDUE, id, 0, 0);
      output.isOverdue = true;
    }
  }

  publish(): void {
    this.#ring.publish();
  }

  #pieces(kind: number, id: number, buffer: Uint8Array, start: number, end: number): void {
    for (let from = start; from < end; from += READ_BYTES) {
      const to = Math.min(end, from + READ_BYTES);
      this.#describe(kind, id, end - to, 0);
      this.#ring.awaitRoom(to - from);
      this.#ring.write(buffer, from, to);
    }
  }

  #signal(kind: number, id: number, count: number, value: number): void {
    this.#describe(kind, id, count, value);
    this.#ring.awaitRoom(0);
    this.#ring.write(EMPTY_BYTES);
  }

  #describe(kind: number, id: number, count: number, value: number): void {
    const { record } = this.#ring;
    record.kind = kind;
    record.id = id;
    record.count = count;
    record.value = value;
  }
}
