/**
 * ConnectionProxy stands, on the main thread, for a `Connection` on an I/O thread. It passes the
 * output and its flags into the thread's ring, and applies the thread's reports to the `Output`.
 *
 * Bytes in the ring count as sent, like bytes in the kernel: the ring has a fixed charge. Output
 * that waits here, or behind the thread's socket, counts as `unsentBytes`.
 */

import { LIGHT_BYTES } from '../../ops/base/tuning.ts';
import type { Output } from '../../peer/api/ready.ts';
import {
  type Carrier,
  REUSED_OUTPUT_BYTES_MAX,
  LINGER_MS,
  renewBuffer,
} from '../net/connection.ts';
import { kernelMemory } from '../net/kernel-queues.ts';
import type { NetworkEvents } from '../net/net.ts';
import { OutputQueue } from './output-queue.ts';
import type { RingWriter } from './ring.ts';
import { Flag, INPUT_WINDOW_BYTES, OUTPUT_WINDOW_BYTES } from './thread-protocol.ts';

export interface ProxyLink {
  readonly ring: RingWriter;
  readonly events: NetworkEvents;
  /** The proxies whose `pass` is called at the end of the turn, in order. */
  readonly due: Set<ConnectionProxy>;
  /** Some proxy is waiting for room in the ring. */
  readonly isFull: boolean;
}

export class ConnectionProxy implements Carrier {
  readonly output: Output;
  readonly #id: number;
  readonly #link: ProxyLink;
  /** Null unless output has waited since the last sweep. */
  #queue: OutputQueue | null = null;
  /** The flag by which the connection ends, or 0. Unless it is DESTROY, it follows all output. */
  #ending = 0;
  #isClosed = false;
  #sendByMs: number = Number.POSITIVE_INFINITY;
  #sendByWallMs: number = Number.POSITIVE_INFINITY;
  /** The input for which the thread has not received credit. */
  #owedBytes = 0;
  /** The output for which the thread has not given credit. */
  #passedBytes = 0;
  /** The output that waits behind the thread's socket. */
  #backlogBytes = 0;
  #needsLargeBuffer = false;
  /** The undelivered bytes at the last check, and the deadline for progress while closing. */
  #lingerBytes = -1;
  #lingerUntilMs = 0;

  /** `id` is the thread's name for the connection. */
  constructor(link: ProxyLink, id: number, output: Output) {
    this.#link = link;
    this.#id = id;
    this.output = output;
  }

  get isClosing(): boolean {
    return this.#ending !== 0;
  }

  /** Covers only what the thread has not been told. */
  get isDelivering(): boolean {
    return this.#queuedBytes > 0 || this.#link.due.has(this);
  }

  get needsSweep(): boolean {
    return !this.#isClosed && (this.#queue !== null || this.#hasLargeBuffer);
  }

  get #hasLargeBuffer(): boolean {
    return this.output.bytes.buffer.length > REUSED_OUTPUT_BYTES_MAX;
  }

  get #queuedBytes(): number {
    return this.#queue === null ? 0 : this.#queue.heldBytes;
  }

  /** How much more output the thread may get. */
  get #windowBytes(): number {
    return this.#backlogBytes > 0 ? 0 : OUTPUT_WINDOW_BYTES - this.#passedBytes;
  }

  flush(): void {
    const { output } = this;
    if (this.#ending === Flag.DESTROY) return;
    if (output.destroy) {
      this.abandon();
      return;
    }
    if (output.isWithheld !== true) {
      this.#sendByMs = output.sendByMs ?? Number.POSITIVE_INFINITY;
      this.#sendByWallMs = output.sendByWallMs ?? Number.POSITIVE_INFINITY;
      const hasOutput = output.bytes.position > 0 && this.#ending === 0;
      if (output.closeAfterFlush) this.#ending ||= Flag.CLOSE;
      if (hasOutput && this.#take()) return;
    }
    this.#link.due.add(this);
  }

  /** Only links are written in the middle of a turn. */
  send(): void {}

  sweep(nowMs: number): void {
    const { output } = this;
    if (this.#queuedBytes > 0 && this.#ending !== 0) this.#linger(nowMs);
    if (!this.#needsLargeBuffer) {
      if (this.#queuedBytes === 0) this.#queue = null;
      if (this.#hasLargeBuffer && output.bytes.position === 0) renewBuffer(output);
    }
    this.#needsLargeBuffer = false;
  }

  closeAfterPeer(): void {
    this.#ending ||= Flag.CLOSE_AFTER_PEER;
    this.#link.due.add(this);
  }

  abandon(): void {
    if (this.#ending === Flag.DESTROY) return;
    this.#ending = Flag.DESTROY;
    this.#queue = null;
    this.#link.due.add(this);
  }

  /** Writes the flags, and the output that the window allows. Returns false if the ring is full. */
  pass(): boolean {
    const { ring, events } = this.#link;
    const queue = this.#queue;
    if (queue === null || queue.heldBytes === 0 || this.#windowBytes <= 0) {
      if (ring.roomBytes < 0) return false;
      this.#describe(0, this.#queuedBytes === 0);
      ring.write();
      return true;
    }
    const { heldBytes } = queue;
    let hasRoom = true;
    while (hasRoom && queue.heldBytes > 0 && this.#windowBytes > 0) {
      const length = Math.min(queue.nextBytes, this.#windowBytes, ring.roomBytes);
      hasRoom = length > 0;
      if (!hasRoom) break;
      this.#describe(length, length === queue.leftBytes);
      queue.writeTo(ring, length);
    }
    this.#countUnsent(queue.heldBytes - heldBytes);
    if (queue.heldBytes < heldBytes) events.onDrained(this);
    return hasRoom;
  }

  onBytes(buffer: Uint8Array, start: number, end: number): void {
    const { events, due } = this.#link;
    this.#owedBytes += end - start;
    if (this.#ending === 0) events.onBytes(this, buffer, start, end);
    if (this.#owedBytes < INPUT_WINDOW_BYTES / 2) return;
    due.add(this);
    // The credit leaves at the end of a turn, and discarded input has not started one.
    if (this.#ending !== 0) events.onDrained(this);
  }

  onSent(creditBytes: number, backlogBytes: number): void {
    this.#passedBytes -= creditBytes;
    this.#countUnsent(backlogBytes - this.#backlogBytes);
    this.#backlogBytes = backlogBytes;
    if (this.#queuedBytes > 0 && this.#windowBytes > 0) this.#link.due.add(this);
    this.#link.events.onDrained(this);
  }

  onKernelBytes(inputBytes: number, outputBytes: number): void {
    // The state machine may be called only in a turn.
    this.#link.events.onDrained(this);
    this.#charge(inputBytes, outputBytes);
    this.output.onKernelBytes?.();
  }

  onClosed(reason: string): void {
    this.#isClosed = true;
    this.#ending = Flag.DESTROY;
    this.#queue = null;
    this.#link.due.delete(this);
    this.output.unsentBytes = 0;
    this.#charge(0, 0);
    this.#link.events.onClosed(this, reason);
  }

  /** Empties the output. Returns true if it went straight into the ring, with the flags. */
  #take(): boolean {
    const { output } = this;
    const { ring, isFull } = this.#link;
    const { buffer, position } = output.bytes;
    this.#needsLargeBuffer ||= position * 4 > buffer.length;
    // Light replies overtake the large ones of other clients.
    const mayGo = !output.shared && this.#queuedBytes === 0 && (!isFull || position <= LIGHT_BYTES);
    if (mayGo && position <= this.#windowBytes && position <= ring.roomBytes) {
      this.#describe(position, true);
      ring.write(buffer, 0, position);
      output.bytes.reset();
      return true;
    }
    this.#queue ??= new OutputQueue();
    this.#queue.take(output);
    output.unsentBytes = this.#queue.heldBytes + this.#backlogBytes;
    return false;
  }

  /** Keeps what the state machine has added for shared bytes that it has not flushed yet. */
  #countUnsent(changeBytes: number): void {
    this.output.unsentBytes += changeBytes;
  }

  /** Fills in the ring's next record, which has `length` bytes of output. */
  #describe(length: number, isLast: boolean): void {
    const { record } = this.#link.ring;
    // A closing connection is read, so that a client blocked on a write gets to its replies.
    const pause = this.output.pauseReading && this.#ending === 0 ? Flag.PAUSE : 0;
    record.kind = pause | (isLast ? this.#ending : 0);
    record.id = this.#id;
    record.count = this.#owedBytes;
    record.value = this.#sendByMs;
    record.wallMs = this.#sendByWallMs;
    this.#owedBytes = 0;
    this.#passedBytes += length;
  }

  /** The thread learns of the close only after the queue, so it cannot enforce this timeout. */
  #linger(nowMs: number): void {
    const inKernelBytes = this.output.kernelOutputBytes ?? 0;
    const leftBytes = (this.#queue?.leftBytes ?? 0) + this.#backlogBytes + inKernelBytes;
    if (leftBytes !== this.#lingerBytes) {
      this.#lingerBytes = leftBytes;
      this.#lingerUntilMs = nowMs + LINGER_MS;
    } else if (nowMs >= this.#lingerUntilMs) this.abandon();
  }

  #charge(inputBytes: number, outputBytes: number): void {
    const { output } = this;
    const { kernelInputBytes = 0, kernelOutputBytes = 0 } = output;
    kernelMemory.queuedBytes += inputBytes - kernelInputBytes + outputBytes - kernelOutputBytes;
    output.kernelInputBytes = inputBytes;
    output.kernelOutputBytes = outputBytes;
  }
}
