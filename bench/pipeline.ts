/** A session that sends encoded requests without waiting, and fails if any of them does. */

import { connect, type Socket } from 'node:net';
import { OpCode, Xid } from '@zabra/protocol';
import { encode, isFailedMulti, type Op, op } from './frames.ts';
import { FrameSplitter, openSession, type Session } from './raw-session.ts';

const ERROR_AT = 12;

export class Pipeline {
  readonly session: Session;
  readonly #socket: Socket;
  #missingCount = 0;
  #ops: readonly Op[] = [];
  #waiting = Promise.withResolvers<void>();

  private constructor(socket: Socket, session: Session) {
    this.session = session;
    const frames = new FrameSplitter();
    this.#socket = socket;
    socket.on('data', (chunk: Buffer) => frames.push(chunk, (view, at) => this.#onReply(view, at)));
    socket.on('error', (error) => this.#waiting.reject(error));
    socket.on('end', () => this.#waiting.reject(new Error('The server closed the connection')));
  }

  static async open(port: number, session?: Session): Promise<Pipeline> {
    const socket = connect({ host: '127.0.0.1', port, noDelay: true });
    return new Pipeline(socket, await openSession(socket, session));
  }

  /** Returns a function that sends these requests, and resolves with their last reply. */
  prepare(ops: readonly Op[]): () => Promise<void> {
    const bytes = encode(ops);
    return () => {
      this.#missingCount = ops.length;
      this.#ops = ops;
      this.#waiting = Promise.withResolvers();
      this.#socket.write(bytes);
      return this.#waiting.promise;
    };
  }

  async close(): Promise<void> {
    await this.prepare([op(OpCode.closeSession)])();
    this.disconnect();
  }

  /** Leaves the session open. */
  disconnect(): void {
    this.#socket.destroy();
  }

  #onReply(view: DataView, at: number): void {
    if (view.getInt32(at) === Xid.NOTIFICATION) return;
    const code = view.getInt32(at + ERROR_AT);
    const opcode = this.#ops.at(-this.#missingCount)?.opcode;
    const isMulti = opcode === OpCode.multi || opcode === OpCode.multiRead;
    if (code !== 0 || (isMulti && isFailedMulti(view, at))) {
      this.#waiting.reject(new Error(`A request failed with the code ${code}`));
    } else if (--this.#missingCount === 0) this.#waiting.resolve();
  }
}
