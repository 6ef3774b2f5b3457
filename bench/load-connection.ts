/**
 * LoadConnection: a minimal client connection that keeps a fixed number of requests in flight. It
 * reuses one prepared frame, changing only the xid and key, and reads only the length, xid and
 * error of replies. It speaks the protocol directly, so that the client library is not measured.
 */

import { connect, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { JuteWriter } from '@zabra/protocol';
import { FrameSplitter, openSession } from './raw-session.ts';

/** Writes the body of the `n`th request. */
export type WriteBody = (w: JuteWriter, n: number) => void;

/** The requests of a connection that sends more than one kind. */
export interface Script {
  /** Writes the body of the next request, and returns its opcode. */
  write(w: JuteWriter, n: number): number;
  /** Receives each reply that has no error code. Returns false if the request has failed anyway. */
  accepts?(view: DataView, at: number): boolean;
}

interface UniformShape {
  readonly opcode: number;
  readonly writeBody: WriteBody;
  readonly outstanding: number;
}

interface ScriptedShape {
  /** Called once for each system. Returns a function that gives each connection its script. */
  readonly scripts: () => () => Script;
  readonly outstanding: number;
}

export type Shape = UniformShape | ScriptedShape;

function scriptOf({ opcode, writeBody }: UniformShape): Script {
  return {
    write: (w, n) => {
      writeBody(w, n);
      return opcode;
    },
  };
}

const HEADER_BYTES = 8;
const SLOTS = 1 << 12;

export class LoadConnection {
  /** Replies since the last `take`. */
  #replies = 0;
  #errors = 0;
  #socket: Socket | null = null;
  #script: Script | null;
  #xid = 0;
  #inFlight = 0;
  #stopping = false;
  #idle: (() => void) | null = null;
  readonly #splitter = new FrameSplitter();
  readonly #writer = new JuteWriter(1 << 16);
  readonly #sentAt = new Float64Array(SLOTS);
  #latencies: number[] = [];
  #sampleEvery = 16;

  /** A scripted shape needs the connection's script. */
  constructor(script: Script | null = null) {
    this.#script = script;
  }

  /** Uses TLS if `ca`, the certificate to trust, is given. */
  async open(port: number, ca?: string): Promise<void> {
    const address = { port, host: '127.0.0.1' };
    const socket = ca === undefined ? connect(address) : connectTls({ ...address, ca });
    socket.setNoDelay();
    this.#socket = socket;
    await openSession(socket);
    socket.on('data', (chunk: Buffer) => this.#onData(chunk));
    socket.on('error', () => {});
    socket.on('close', () => {
      this.#errors += this.#inFlight;
      this.#stopping = true;
      this.#inFlight = 0;
      this.#idle?.();
    });
  }

  start(shape: Shape): void {
    if (this.#socket?.destroyed)
      throw new Error('The server closed a connection of the load generator');
    if ('opcode' in shape) this.#script = scriptOf(shape);
    this.#stopping = false;
    this.#sampleEvery = shape.outstanding > 1 ? 16 : 1;
    this.#send(shape.outstanding);
  }

  /** Stops sending, and resolves when all replies have arrived. */
  async drain(): Promise<void> {
    this.#stopping = true;
    if (this.#inFlight === 0) return;
    await new Promise<void>((resolve) => {
      this.#idle = resolve;
    });
    this.#idle = null;
  }

  /** Sends `count` requests, waits for all replies. */
  async send(shape: UniformShape, first: number, count: number): Promise<void> {
    this.#script = scriptOf(shape);
    this.#stopping = true;
    this.#xid = first;
    for (let sent = 0; sent < count;) {
      const batch = Math.min(100, count - sent);
      this.#send(batch);
      sent += batch;
      await this.drain();
    }
    this.take();
  }

  take(): { replies: number; errors: number; latencies: number[] } {
    const taken = { replies: this.#replies, errors: this.#errors, latencies: this.#latencies };
    this.#replies = 0;
    this.#errors = 0;
    this.#latencies = [];
    return taken;
  }

  close(): void {
    this.#socket?.destroy();
  }

  #send(count: number): void {
    const script = this.#script as Script;
    const w = this.#writer;
    w.reset();
    const now = performance.now();
    for (let index = 0; index < count; index++) {
      const n = this.#xid++ & 0x7fffffff;
      const frame = w.reserve(4 + HEADER_BYTES);
      w.patchInt(frame + 4, n);
      w.patchInt(frame + 8, script.write(w, n));
      w.patchInt(frame, w.position - frame - 4);
      if (n % this.#sampleEvery === 0) this.#sentAt[n & (SLOTS - 1)] = now;
    }
    this.#inFlight += count;
    this.#socket?.write(w.toBytes());
  }

  #onData(chunk: Buffer): void {
    let got = 0;
    this.#splitter.push(chunk, (view, at) => {
      const xid = view.getInt32(at);
      // Skip watch events and ping replies.
      if (xid < 0) return;
      got++;
      if (view.getInt32(at + 12) !== 0 || this.#script?.accepts?.(view, at) === false) {
        this.#errors++;
      }
      if (xid % this.#sampleEvery === 0) {
        this.#latencies.push(performance.now() - (this.#sentAt[xid & (SLOTS - 1)] as number));
      }
    });
    this.#replies += got;
    this.#inFlight -= got;
    if (!this.#stopping) this.#send(got);
    else if (this.#inFlight <= 0) this.#idle?.();
  }
}
