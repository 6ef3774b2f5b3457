/**
 * Connection transfers data between one socket and the server's state machine. The state machine
 * queues outgoing data in an `Output` object, and Connection sends that data in one write per event
 * loop turn. Connection also closes the socket on request, and reports received bytes, drain events
 * and close events. It does not interpret the bytes, and does not accept or open connections.
 *
 * A plain TCP socket reads into one buffer shared by all connections (`onread`). Sharing the buffer
 * halves the CPU time of a small request. Other kinds of streams allocate their own buffers.
 */

import type net from 'node:net';
import type { Writable } from 'node:stream';
import { JuteWriter } from '@zabra/protocol';
import type { ListenKind, Output, SharedBytes } from '../../peer/api/ready.ts';
import { KernelQueues } from './kernel-queues.ts';
import { piecewiseWriter } from './piecewise-writer.ts';
import { socketCalls } from './socket-calls.ts';

/** The read buffer of all plain TCP sockets. Its data is valid only during the read callback. */
const sharedReadBuffer = Buffer.allocUnsafeSlow(64 * 1024);
/** The same bytes as a Uint8Array: readers create many views, and those of a Buffer cost more. */
const sharedReadBytes = new Uint8Array(sharedReadBuffer.buffer);

/** A client's output buffer above this size is kept only while replies need it. */
export const REUSED_OUTPUT_BYTES_MAX = 4096;
/** Larger output is lent to the socket instead of being copied. */
const LARGE_OUTPUT_BYTES = 64 * 1024;
const FRESH_OUTPUT_BYTES = 1024;
/** Each queued write takes hundreds of bytes, so a backlog is queued in batches of this size. */
export const BATCH_BYTES = 4096;

/** How long a closing connection may make no progress before it is destroyed. */
export const LINGER_MS = 5000;
/** Likewise once the kernel has all of its output: about as long as after a plain close. */
const KERNEL_LINGER_MS = 60_000;

/** What carries an `Output` to its peer: a `Connection`, or the proxy of one on an I/O thread. */
export type Carrier = Pick<
  Connection,
  | 'output'
  | 'isClosing'
  | 'isDelivering'
  | 'needsSweep'
  | 'flush'
  | 'send'
  | 'sweep'
  | 'closeAfterPeer'
  | 'abandon'
>;

export interface ConnectionEvents {
  onBytes(connection: Carrier, buffer: Uint8Array, start: number, end: number): void;
  /** The socket has sent all queued output. */
  onDrained(connection: Carrier): void;
  /** The peer has half-closed; the state machine may still have a reply to write. */
  onEnded(connection: Carrier): void;
  /** Called exactly once, after all other events. */
  onClosed(connection: Carrier, reason: string): void;
}

/** Whether to lend the buffer. A mostly empty one would waste memory in the socket's backlog. */
export function fillsLargeBuffer({ lane, bytes }: Output): boolean {
  const isLarge = lane === 'client' && bytes.position > LARGE_OUTPUT_BYTES;
  return isLarge && bytes.position * 4 > bytes.buffer.length;
}

/** Replaces the output buffer. After an incomplete write, the socket still owns the old one. */
export function renewBuffer(
  { bytes }: Output,
  buffer: Uint8Array = new Uint8Array(FRESH_OUTPUT_BYTES),
): void {
  bytes.buffer = buffer;
  bytes.view = new DataView(buffer.buffer);
}

function lengthOf({ bytes, shared }: Output): number {
  let length = bytes.position;
  if (shared) for (const part of shared) length += part.bytes.length;
  return length;
}

export class Connection {
  readonly kind: ListenKind;
  readonly output: Output;
  readonly #events: ConnectionEvents;
  /** Null until a dial has succeeded. */
  #socket: net.Socket | null = null;
  /** Where output is written: the socket, or a stream in front of it. */
  #sink: Writable | null = null;
  /** Null for links, and where the kernel's queues cannot be measured. */
  #queues: KernelQueues | null = null;
  /** The socket of a dial in progress. */
  #dialing: net.Socket | null = null;
  #isClosing = false;
  #isClosed = false;
  #isPaused = false;
  /** A write has used much of the buffer since the last sweep. */
  #needsLargeBuffer = false;
  /** Large buffers that the socket has given back; null unless large replies are being sent. */
  #spares: Uint8Array[] | null = null;
  /** Output that follows the socket's backlog. It is queued when the next write completes. */
  #batch: JuteWriter | null = null;
  #reason = 'closed by the peer';
  /** Unsent bytes at the last check, and the deadline for progress; used only while closing. */
  #lingerBytes = -1;
  #lingerUntilMs = 0;

  constructor(kind: ListenKind, output: Output, events: ConnectionEvents) {
    this.kind = kind;
    this.output = output;
    this.#events = events;
  }

  get isClosing(): boolean {
    return this.#isClosing || this.#isClosed;
  }

  /** Whether destroying the socket could lose output. A client has it all once it closes too. */
  get isDelivering(): boolean {
    const isLingering = this.#isClosing && !this.#isClosed && this.output.lane === 'client';
    return isLingering || this.output.unsentBytes > 0;
  }

  /** Whether `sweep` has anything to do. Check it after each flush. */
  get needsSweep(): boolean {
    if (this.#isClosed) return false;
    const hasBuffers = this.#spares !== null || this.#hasLargeBuffer;
    return this.#isClosing || hasBuffers || this.#queues?.needsSweep === true;
  }

  get #hasLargeBuffer(): boolean {
    const { lane, bytes } = this.output;
    return lane === 'client' && bytes.buffer.length > REUSED_OUTPUT_BYTES_MAX;
  }

  /** Sets the socket of the current connection attempt. `attach` or `cut` is called later. */
  setDialing(socket: net.Socket): void {
    this.#dialing = socket;
  }

  /** `readsShared` marks a plain TCP socket created with this connection's `readOptions`. */
  attach(socket: net.Socket, readsShared: boolean): void {
    this.#socket = socket;
    const isTlsClient = this.output.lane === 'client' && 'encrypted' in socket;
    this.#sink = isTlsClient ? piecewiseWriter(socket) : socket;
    const calls = this.output.lane === 'client' ? socketCalls() : null;
    if (calls !== null) this.#queues = new KernelQueues(calls, socket, this.output);
    this.#dialing = null;
    socket.on('error', (error: Error) => {
      this.#reason = error.message;
    });
    socket.on('end', () => this.#onEnd());
    socket.on('close', () => this.#onClose());
    if (!readsShared) {
      socket.on('data', (chunk: Buffer) => this.#onRead(chunk, 0, chunk.length));
    }
  }

  /** For `net.connect` and `net.Socket`: reads go to the shared buffer. */
  readOptions(): net.OnReadOpts {
    return {
      buffer: sharedReadBuffer,
      callback: (count) => {
        this.#onRead(sharedReadBytes, 0, count);
        return true;
      },
    };
  }

  /** Applies the output and flags that the state machine set in this turn. */
  flush(nowMs: number): void {
    const { output } = this;
    const socket = this.#socket;
    if (this.#isClosed) return;
    if (output.destroy) {
      this.cut('closed by this server');
      return;
    }
    if (socket === null) {
      // While dialing, the bytes stay in the output until the connection is established.
      if (output.closeAfterFlush) this.cut('closed by this server');
      return;
    }
    this.send();
    const isOver = output.closeAfterFlush && output.isWithheld !== true;
    if (isOver && !this.#isClosing) this.#closeGently(socket, nowMs);
    if (!this.#isClosing) this.#setPaused(socket, output.pauseReading);
  }

  /** Writes the buffered output to the socket. */
  send(): void {
    const { output } = this;
    const sink = this.#sink;
    if (sink === null || this.#isClosing || output.destroy || output.bytes.position === 0) return;
    if (output.isWithheld === true) return;
    this.#needsLargeBuffer ||= output.bytes.position * 4 > output.bytes.buffer.length;
    this.#queues?.onOutput(lengthOf(output));
    const isSmall = !output.shared && output.bytes.position < BATCH_BYTES;
    if (isSmall && output.lane === 'client' && sink.writableLength > BATCH_BYTES) {
      this.#addToBatch(sink);
      return;
    }
    this.#writeBatch();
    if (output.shared) this.#writeShared(sink, output.shared);
    else if (fillsLargeBuffer(output)) this.#writeLarge(sink);
    else this.#write(sink);
    this.#queues?.afterWrite();
  }

  /** Call every few milliseconds, while a turn is open. */
  sweep(nowMs: number): void {
    if (this.#isClosed) return;
    this.#queues?.sweep(nowMs);
    if (this.#isClosing) this.#linger(nowMs);
    this.#trim();
  }

  /** Frees a large buffer that was not needed since the last call. */
  #trim(): void {
    if (!this.#needsLargeBuffer) {
      this.#spares = null;
      if (this.#hasLargeBuffer && this.output.bytes.position === 0) renewBuffer(this.output);
    }
    this.#needsLargeBuffer = false;
  }

  /** Sends FIN. Any earlier, Node would close a half-closed socket that still has a long queue. */
  #endIfDelivered(): void {
    const sink = this.#sink;
    if (sink === null || sink.writableEnded || this.#socket?.destroyed === true) return;
    const queues = this.#queues;
    queues?.measureOutput();
    if (queues === null || sink.writableLength + queues.backlogBytes === 0) sink.end();
  }

  /** Destroys a closing connection that makes no progress. */
  #linger(nowMs: number): void {
    const sink = this.#sink;
    if (sink === null || this.#socket?.destroyed === true) return;
    const leftBytes = sink.writableLength + (this.#queues?.backlogBytes ?? 0);
    if (leftBytes === 0) this.#endIfDelivered();
    if (leftBytes !== this.#lingerBytes) {
      const isInKernel = leftBytes > 0 && sink.writableLength === 0;
      this.#lingerBytes = leftBytes;
      this.#lingerUntilMs = nowMs + (isInKernel ? KERNEL_LINGER_MS : LINGER_MS);
    } else if (nowMs >= this.#lingerUntilMs) {
      this.cut('closed by this server');
    }
  }

  /** Closes after the peer has half-closed. It may still be reading what the kernel has queued. */
  closeAfterPeer(nowMs: number): void {
    const socket = this.#socket;
    this.#queues?.measureOutput();
    const isInKernel = this.output.unsentBytes === 0 && (this.#queues?.backlogBytes ?? 0) > 0;
    if (socket === null || !isInKernel) this.cut('closed by the peer');
    else this.#closeGently(socket, nowMs);
  }

  /** Closes immediately, discarding undelivered output. `onClosed` follows. */
  cut(reason: string): void {
    if (!this.#isClosed) this.#queues?.discardBacklog();
    this.abandon(reason);
  }

  /** Like `cut`, but the kernel may still deliver what it has. For a process that is exiting. */
  abandon(reason: string): void {
    if (this.#isClosed) return;
    this.#isClosing = true;
    this.#reason = reason;
    if (this.#socket !== null) {
      // Reset a stalled client: after a plain close, the kernel would keep megabytes of its output.
      const isStalled = this.output.lane === 'client' && this.output.unsentBytes > 0;
      const canReset = !('encrypted' in this.#socket || this.#socket.writableEnded);
      if (isStalled && canReset) this.#socket.resetAndDestroy();
      else this.#socket.destroy();
      return;
    }
    this.#dialing?.destroy();
    // Deferred, so that the state machine is notified in a separate turn and never reentrantly.
    setImmediate(() => this.#onClose());
  }

  #addToBatch(sink: Writable): void {
    const { bytes } = this.output;
    this.#batch ??= new JuteWriter(2 * BATCH_BYTES);
    this.#batch.raw(bytes.buffer, 0, bytes.position);
    bytes.reset();
    this.output.unsentBytes = sink.writableLength + this.#batch.position;
    if (this.#batch.position >= BATCH_BYTES) this.#writeBatch();
  }

  #writeBatch(): void {
    const batch = this.#batch;
    this.#batch = null;
    if (batch !== null) this.#sink?.write(batch.toBytes(), this.#onWritten);
  }

  #write(sink: Writable): void {
    const { bytes } = this.output;
    // While the socket has a backlog, queued bytes are held in buffers of their exact size. A TLS
    // write never completes at once, so lending would replace the buffer for every small reply.
    const isSmallTls = sink !== this.#socket && bytes.position < BATCH_BYTES;
    const isCopied = sink.writableLength > 0 || isSmallTls;
    const chunk = isCopied
      ? Buffer.from(bytes.buffer.subarray(0, bytes.position))
      : Buffer.from(bytes.buffer.buffer, bytes.buffer.byteOffset, bytes.position);
    bytes.reset();
    sink.write(chunk, this.#onWritten);
    const unsentBytes = sink.writableLength;
    this.output.unsentBytes = unsentBytes;
    const isLent = !isCopied && unsentBytes > 0;
    if (isLent) renewBuffer(this.output);
  }

  /**
   * Lends the buffer to the socket and uses it again afterwards. A new buffer for each large reply
   * causes several full garbage collections per second, and every client waits for those.
   */
  #writeLarge(sink: Writable): void {
    const { output } = this;
    const { buffer, position } = output.bytes;
    let isLent = false;
    output.bytes.reset();
    this.#spares ??= [];
    sink.write(buffer.subarray(0, position), () => {
      if (isLent) this.#spares?.push(buffer);
      this.#onWritten();
    });
    output.unsentBytes = sink.writableLength;
    isLent = output.unsentBytes > 0;
    if (isLent) renewBuffer(output, this.#spares.pop());
  }

  /** Sends the output in one vectored write. Only the bytes between shared ranges are copied. */
  #writeShared(sink: Writable, shared: readonly SharedBytes[]): void {
    const { output } = this;
    const own = output.bytes.toBytes();
    output.bytes.reset();
    output.shared = null;
    let from = 0;
    sink.cork();
    for (const { at, bytes } of shared) {
      sink.write(own.subarray(from, at));
      sink.write(bytes);
      from = at;
    }
    sink.write(own.subarray(from), this.#onWritten);
    sink.uncork();
    output.unsentBytes = sink.writableLength;
  }

  readonly #onWritten = (): void => {
    const sink = this.#sink;
    const { output } = this;
    if (sink === null || output.unsentBytes === 0 || this.#isClosed) return;
    if (!this.#isClosing) this.#writeBatch();
    output.unsentBytes = sink.writableLength;
    this.#queues?.afterWrite();
    if (this.#isClosing) this.#endIfDelivered();
    if (output.unsentBytes === 0) this.#events.onDrained(this);
  };

  /**
   * Sends FIN after the last byte, and discards input until the peer has closed too. Closing a
   * socket with unread input would reset it and destroy the reply in flight.
   */
  #closeGently(socket: net.Socket, nowMs: number): void {
    this.#writeBatch();
    this.#isClosing = true;
    this.#reason = 'closed by this server';
    this.#setPaused(socket, false);
    this.#endIfDelivered();
    this.#linger(nowMs);
  }

  #setPaused(socket: net.Socket, wanted: boolean): void {
    if (wanted === this.#isPaused) return;
    this.#isPaused = wanted;
    if (wanted) socket.pause();
    else socket.resume();
  }

  #onRead(buffer: Uint8Array, start: number, end: number): void {
    if (this.#isClosing) return;
    this.#queues?.onInput(end - start);
    this.#events.onBytes(this, buffer, start, end);
    // Apply this immediately: a busy socket would be read many times before the turn ends.
    const socket = this.#socket;
    // Reads from a TLS client allocate memory, even if the input is then discarded.
    const isWasteful = this.output.destroy && this.#sink !== socket;
    if ((this.output.pauseReading || isWasteful) && socket !== null) this.#setPaused(socket, true);
  }

  #onEnd(): void {
    if (!this.isClosing) this.#events.onEnded(this);
  }

  #onClose(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#isClosing = true;
    this.output.unsentBytes = 0;
    this.#queues?.onClosed();
    this.#events.onClosed(this, this.#reason);
  }
}
