/**
 * ThreadOutput is the `Output` of a connection on an I/O thread. The records of the main thread
 * fill it, as the state machine does on a server without threads.
 */

import { JuteWriter } from '@zabra/protocol';
import type { Output } from '../../peer/api/ready.ts';
import { systemClock } from '../clock.ts';
import type { Carrier } from '../net/connection.ts';
import type { RingRecord } from './ring.ts';
import { Flag, INPUT_WINDOW_BYTES } from './thread-protocol.ts';

export class ThreadOutput implements Output {
  readonly id: number;
  readonly lane = 'client';
  readonly bytes = new JuteWriter(256);
  readonly isAnswering = false;
  closeAfterFlush = false;
  destroy = false;
  pauseReading = false;
  touched = false;
  unsentBytes = 0;
  kernelInputBytes = 0;
  kernelOutputBytes = 0;
  /** Set once the client has half-closed. */
  ended: Carrier | null = null;
  closesAfterPeer = false;
  /** The output for which the main thread has not received credit. */
  owedBytes = 0;
  /** What the main thread knows. */
  readonly reported = { backlogBytes: 0, kernelInputBytes: 0, kernelOutputBytes: 0 };
  /** The main thread has been asked for a later `sendByMs`. */
  isOverdue = false;
  sendByMs: number = Number.POSITIVE_INFINITY;
  sendByWallMs: number = Number.POSITIVE_INFINITY;
  /** The input for which the main thread has not given credit. */
  #passedBytes = 0;
  #isPaused = false;
  readonly #onKernelBytes: (output: ThreadOutput) => void;

  constructor(id: number, onKernelBytes: (output: ThreadOutput) => void) {
    this.id = id;
    this.#onKernelBytes = onKernelBytes;
  }

  /** `Connection` reads this just before it writes, so the lease holds even after a stall. */
  get isWithheld(): boolean {
    if (this.bytes.position === 0) return false;
    return systemClock.nowMs() >= this.sendByMs || systemClock.wallMs() >= this.sendByWallMs;
  }

  onKernelBytes(): void {
    this.#onKernelBytes(this);
  }

  onRecord(record: RingRecord, buffer: Uint8Array, start: number, end: number): void {
    const { kind, count, value, wallMs } = record;
    this.bytes.raw(buffer, start, end);
    this.owedBytes += end - start;
    // A lease that has not been renewed is no answer, and asking again would be a busy loop.
    if (value > this.sendByMs || wallMs > this.sendByWallMs) this.isOverdue = false;
    this.sendByMs = value;
    this.sendByWallMs = wallMs;
    this.closeAfterFlush ||= (kind & Flag.CLOSE) !== 0;
    this.closesAfterPeer ||= (kind & Flag.CLOSE_AFTER_PEER) !== 0;
    this.destroy ||= (kind & Flag.DESTROY) !== 0;
    this.#isPaused = (kind & Flag.PAUSE) !== 0;
    this.onInput(-count);
  }

  onInput(bytes: number): void {
    this.#passedBytes += bytes;
    this.pauseReading = this.#isPaused || this.#passedBytes >= INPUT_WINDOW_BYTES;
  }
}
