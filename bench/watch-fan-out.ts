/**
 * The fan-out of a watch, as in service discovery: many clients watch one znode, and each reads it
 * again when it is notified. A writer changes it as soon as all have done so. An operation is one
 * notification with its read, and the latency is that of a whole round.
 */

import type { Socket } from 'node:net';
import { OpCode, Xid } from '@zabra/protocol';
import { type Crowd, dial, frameOf, readOf, type Target, type Work } from './crowd.ts';
import { FrameSplitter, openSession } from './raw-session.ts';

export class WatchFanOut implements Crowd {
  /** The first is the writer. */
  readonly #sockets: Socket[] = [];
  readonly #read: Uint8Array;
  readonly #write: Uint8Array;
  #errors = 0;
  #awaitedCount = 0;
  #onAnswered: () => void = () => {};

  private constructor(path: string, data: Uint8Array) {
    this.#read = readOf(path, true);
    this.#write = frameOf(1, OpCode.setData, (w) => {
      w.string(path);
      w.bytes(data);
      w.int(-1);
    });
  }

  static async connect(target: Target, count: number, path: string, data: Uint8Array) {
    const crowd = new WatchFanOut(path, data);
    await crowd.#add(target);
    for (let index = 0; index < count; index++) {
      await crowd.#ask(await crowd.#add(target), crowd.#read, 1);
    }
    return crowd;
  }

  async run(ms: number): Promise<Work> {
    const sockets = this.#sockets;
    const latencies: number[] = [];
    for (
      const untilMs = performance.now() + ms;
      performance.now() < untilMs && this.#errors === 0;
    ) {
      const startMs = performance.now();
      await this.#ask(sockets[0] as Socket, this.#write, sockets.length);
      latencies.push(performance.now() - startMs);
    }
    return { replies: latencies.length * (sockets.length - 1), errors: this.#errors, latencies };
  }

  close(): void {
    for (const socket of this.#sockets) socket.destroy();
  }

  async #add(target: Target): Promise<Socket> {
    const socket = dial(target);
    await openSession(socket);
    const splitter = new FrameSplitter();
    const onFrame = (view: DataView, at: number): void => {
      if (view.getInt32(at + 12) !== 0) this.#errors++;
      if (view.getInt32(at) === Xid.NOTIFICATION) socket.write(this.#read);
      else if (--this.#awaitedCount === 0) this.#onAnswered();
    };
    socket.on('data', (chunk: Buffer) => splitter.push(chunk, onFrame));
    socket.on('error', () => {});
    socket.on('close', () => {
      this.#errors++;
      this.#onAnswered();
    });
    this.#sockets.push(socket);
    return socket;
  }

  /** Sends the request, and resolves when this many replies have arrived on all connections. */
  #ask(socket: Socket, request: Uint8Array, replyCount: number): Promise<void> {
    this.#awaitedCount = replyCount;
    socket.write(request);
    return new Promise((resolve) => (this.#onAnswered = resolve));
  }
}
