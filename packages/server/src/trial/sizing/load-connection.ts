/** LoadConnection: a session that sends encoded requests, and reports each reply's latency. */

import net from 'node:net';
import {
  type DigestExchange,
  type DigestLogin,
  EMPTY_BYTES,
  FrameReader,
  JuteReader,
  JuteWriter,
  OpCode,
  RingQueue,
  readReplyHeader,
  writeConnectRequest,
  Xid,
} from '@zabra/protocol';
import { HOST } from './local-servers.ts';
import { SESSION_TIMEOUT_MS } from './workload.ts';

/** `isExpected`: the request failed or succeeded as it did on Apache. */
export type OnReply = (latencyMs: number, isExpected: boolean) => void;

const REPLY_BYTES_MAX = 2 ** 30;
const HANDSHAKE_MS_MAX = 60_000;

export class LoadConnection {
  /** Resolves to whether the session was established and has logged in. */
  readonly opened: Promise<boolean>;
  isClosed = false;
  onReply: OnReply = () => undefined;
  readonly #socket: net.Socket;
  readonly #output = new JuteWriter();
  readonly #reader = new JuteReader();
  /** The requests without a reply, oldest first. */
  readonly #waiting = new RingQueue<{ readonly sinceMs: number; readonly isRefused: boolean }>();
  #xid = 0;

  constructor(port: number, login: DigestLogin) {
    const { promise, resolve } = Promise.withResolvers<boolean>();
    this.opened = promise;
    const socket = net.connect({ host: HOST, port, noDelay: true, timeout: HANDSHAKE_MS_MAX });
    this.#socket = socket;
    const exchange = login.begin();
    let step: 'connecting' | 'logging in' | 'open' = 'connecting';
    const frames = new FrameReader(REPLY_BYTES_MAX, {
      onFrame: (buffer, start, end) => {
        if (step === 'open') this.#onFrame(buffer, start, end);
        else if (step === 'connecting') {
          step = 'logging in';
          this.#sendToken(EMPTY_BYTES);
        } else if (this.#isLoggedIn(exchange, this.#reader.reset(buffer, start, end))) {
          step = 'open';
          socket.setTimeout(0);
          resolve(true);
        }
        return true;
      },
      onFrameError: () => this.close(),
    });
    socket.on('data', (chunk: Buffer) => frames.push(chunk, 0, chunk.length));
    socket.on('timeout', () => this.close()).on('error', () => this.close());
    socket.on('close', () => {
      this.isClosed = true;
      resolve(false);
    });
    const w = this.#output;
    w.int(0);
    const session = { sessionHi: 0, sessionLo: 0, password: new Uint8Array(16), readOnly: false };
    const terms = { protocolVersion: 0, lastZxidSeen: 0, timeoutMs: SESSION_TIMEOUT_MS };
    writeConnectRequest(w, { ...terms, ...session });
    w.patchInt(0, w.position - 4);
    this.flush();
  }

  get waitingCount(): number {
    return this.#waiting.length;
  }

  get unsentBytes(): number {
    return this.#socket.writableLength + this.#output.position;
  }

  /** `request` is a record of the workload. Its latency counts from `sinceMs`. */
  add(request: Uint8Array, sinceMs: number): void {
    const w = this.#output;
    w.int(request.length);
    w.int(++this.#xid);
    w.raw(request, 4, request.length);
    this.#waiting.push({ sinceMs, isRefused: request[3] === 1 });
  }

  flush(): void {
    if (this.#output.position > 0 && !this.isClosed) this.#socket.write(this.#output.toBytes());
    this.#output.reset();
  }

  close(): void {
    this.#socket.destroy();
  }

  #sendToken(token: Uint8Array): void {
    const w = this.#output;
    w.int(0);
    w.int(++this.#xid);
    w.int(OpCode.sasl);
    w.bytes(token);
    w.patchInt(0, w.position - 4);
    this.flush();
  }

  /** Takes the next step of the login. `r` is at the server's reply. */
  #isLoggedIn(exchange: DigestExchange, r: JuteReader): boolean {
    const next = exchange.onToken(readReplyHeader(r).err === 0 ? r.bytes() : null);
    if (next.kind === 'answer') this.#sendToken(next.token);
    if (next.kind === 'fault') this.close();
    return next.kind === 'done';
  }

  #onFrame(buffer: Uint8Array, start: number, end: number): void {
    const r = this.#reader.reset(buffer, start, end);
    const request = r.int() === Xid.NOTIFICATION ? undefined : this.#waiting.shift();
    if (request === undefined) return;
    r.long();
    this.onReply(performance.now() - request.sinceMs, request.isRefused === (r.int() !== 0));
  }
}
