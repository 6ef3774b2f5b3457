/**
 * GrpcConnection: unary gRPC calls over a plain socket, with only as much of HTTP/2 (RFC 9113) as a
 * load generator needs. `node:http2` takes about as much CPU time for a call as the server does,
 * which would lower the rate of a server on the same CPUs.
 *
 * It does not track the server's flow-control window, so less than 32 KiB of requests may be in
 * flight. A call succeeds if its reply has a message, because a failed call gets only trailers.
 */

import { connect, type Socket } from 'node:net';

const Frame = { DATA: 0, HEADERS: 1, RESET: 3, SETTINGS: 4, PING: 6, WINDOW_UPDATE: 8 } as const;
const END_STREAM = 1;
const ACK = 1;
const END_HEADERS = 4;
const FRAME_HEAD_BYTES = 9;
const MESSAGE_HEAD_BYTES = 5;
const WINDOW_BYTES = 1 << 29;

interface Call {
  hasMessage: boolean;
  readonly done: (isOk: boolean) => void;
}

function frameOf(type: number, flags: number, stream: number, payload: Uint8Array): Buffer {
  const frame = Buffer.allocUnsafe(FRAME_HEAD_BYTES + payload.length);
  frame.writeUIntBE(payload.length, 0, 3);
  frame[3] = type;
  frame[4] = flags;
  frame.writeUInt32BE(stream, 5);
  frame.set(payload, FRAME_HEAD_BYTES);
  return frame;
}

export class GrpcConnection {
  readonly #socket: Socket;
  readonly #calls = new Map<number, Call>();
  /** The names and values in the server's table of headers, oldest first (RFC 7541). */
  readonly #table: string[] = [];
  /** The headers of each method, as references to that table. */
  readonly #headers = new Map<string, Buffer>();
  #output: Uint8Array[] = [];
  #held: Buffer = Buffer.alloc(0);
  #stream = -1;
  #windowBytes = 0;

  constructor(port: number) {
    this.#socket = connect({ host: '127.0.0.1', port, noDelay: true });
    this.#socket.on('data', (chunk: Buffer) => this.#onData(chunk));
    this.#socket.on('error', () => {});
    this.#socket.on('close', () => this.#calls.forEach((_, stream) => this.#end(stream, false)));
    this.#send(Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'));
    this.#send(frameOf(Frame.SETTINGS, 0, 0, Buffer.alloc(0)));
    this.#widenWindow();
  }

  call(method: string, message: Uint8Array, done: Call['done']): void {
    if (this.#socket.destroyed) {
      setImmediate(done, false);
      return;
    }
    this.#stream += 2;
    this.#calls.set(this.#stream, { hasMessage: false, done });
    const body = Buffer.allocUnsafe(MESSAGE_HEAD_BYTES + message.length);
    body.writeUIntBE(message.length, 0, MESSAGE_HEAD_BYTES);
    body.set(message, MESSAGE_HEAD_BYTES);
    const headers = this.#headers.get(method) ?? this.#encodeHeaders(method);
    this.#send(frameOf(Frame.HEADERS, END_HEADERS, this.#stream, headers));
    this.#send(frameOf(Frame.DATA, END_STREAM, this.#stream, body));
  }

  close(): void {
    this.#socket.destroy();
  }

  /** Adds new headers to the server's table, which changes the references to the older ones. */
  #encodeHeaders(method: string): Buffer {
    const fields = [':method POST', ':scheme http', `:path ${method}`, ':authority localhost'];
    const tableLength = this.#table.length;
    const bytes = [...fields, 'content-type application/grpc', 'te trailers'].flatMap((field) => {
      const index = this.#table.indexOf(field);
      if (index >= 0) return [0x80 + 61 + this.#table.length - index];
      this.#table.push(field);
      return [0x40, ...field.split(' ').flatMap((text) => [text.length, ...Buffer.from(text)])];
    });
    if (this.#table.length > tableLength) this.#headers.clear();
    else this.#headers.set(method, Buffer.from(bytes));
    return Buffer.from(bytes);
  }

  #send(bytes: Uint8Array): void {
    if (this.#output.push(bytes) > 1) return;
    process.nextTick(() => {
      this.#socket.write(Buffer.concat(this.#output));
      this.#output = [];
    });
  }

  #widenWindow(): void {
    const increment = Buffer.alloc(4);
    increment.writeUInt32BE(WINDOW_BYTES);
    this.#windowBytes += WINDOW_BYTES;
    this.#send(frameOf(Frame.WINDOW_UPDATE, 0, 0, increment));
  }

  #onData(chunk: Buffer): void {
    const bytes = this.#held.length > 0 ? Buffer.concat([this.#held, chunk]) : chunk;
    let at = 0;
    while (at + FRAME_HEAD_BYTES <= bytes.length) {
      const end = at + FRAME_HEAD_BYTES + bytes.readUIntBE(at, 3);
      if (end > bytes.length) break;
      this.#onFrame(bytes, at, end);
      at = end;
    }
    this.#held = bytes.subarray(at);
    this.#windowBytes -= chunk.length;
    if (this.#windowBytes < WINDOW_BYTES / 2) this.#widenWindow();
  }

  #onFrame(bytes: Buffer, at: number, end: number): void {
    const [type, flags] = [bytes[at + 3] as number, bytes[at + 4] as number];
    const stream = bytes.readUInt32BE(at + 5);
    const call = this.#calls.get(stream);
    if (call === undefined) {
      if ((type !== Frame.SETTINGS && type !== Frame.PING) || (flags & ACK) !== 0) return;
      const echo = bytes.subarray(type === Frame.PING ? at + FRAME_HEAD_BYTES : end, end);
      this.#send(frameOf(type, ACK, 0, echo));
    } else if (type === Frame.DATA) call.hasMessage = true;
    else if (type === Frame.RESET) this.#end(stream, false);
    else if (type === Frame.HEADERS && (flags & END_STREAM) !== 0) this.#end(stream, true);
  }

  #end(stream: number, isComplete: boolean): void {
    const { hasMessage, done } = this.#calls.get(stream) as Call;
    this.#calls.delete(stream);
    done(isComplete && hasMessage);
  }
}
