/**
 * A storm of reconnections to the leader, as after the restart of a load balancer. An operation is
 * one reconnection. The latency is that of a client that stays connected to the same server and
 * reads every 4 ms. The benchmark fails if the storm causes an election.
 */

import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import type { Socket } from 'node:net';
import { Xid } from '@zabra/protocol';
import { askSrvr } from '../test/integration/process/four-letter-word.ts';
import { type Crowd, dial, pingRegularly, readOf, type Target, type Work } from './crowd.ts';
import { FrameSplitter, openSession } from './raw-session.ts';

const READ_INTERVAL_MS = 4;

export class ReconnectStorm implements Crowd {
  readonly #target: Target;
  /** Its handshakes would delay the measuring client if they ran in this process. */
  readonly #clients: ChildProcess;
  readonly #reader: Socket;
  readonly #read: Uint8Array;
  readonly #pings: NodeJS.Timeout;
  readonly #sentMs: number[] = [];
  #latencies: number[] = [];
  #errors = 0;
  #onAnswered: () => void = () => {};

  private constructor(target: Target, clients: ChildProcess, reader: Socket, path: string) {
    this.#target = target;
    this.#clients = clients;
    this.#reader = reader;
    this.#read = readOf(path, false);
    this.#pings = pingRegularly(() => [reader]);
    const splitter = new FrameSplitter();
    reader.on('data', (chunk: Buffer) => splitter.push(chunk, this.#onFrame));
    reader.on('error', () => {});
    reader.on('close', () => {
      this.#errors++;
      this.#onAnswered();
    });
  }

  static async connect(target: Target, count: number, path: string): Promise<ReconnectStorm> {
    const program = new URL('./reconnect-clients.js', import.meta.url);
    const clients = fork(program, [JSON.stringify(target), String(count)]);
    // This rejects a `once` that waits for the process.
    clients.on('exit', (code) => {
      if (code !== 0) clients.emit('error', new Error('The reconnecting clients have failed'));
    });
    await once(clients, 'message');
    const reader = dial(target);
    await openSession(reader);
    return new ReconnectStorm(target, clients, reader, path);
  }

  async run(): Promise<Work> {
    const epoch = await this.#epoch();
    this.#latencies = [];
    const reads = setInterval(() => {
      this.#sentMs.push(performance.now());
      this.#reader.write(this.#read);
    }, READ_INTERVAL_MS);
    this.#clients.send('reconnect');
    const [replies] = await once(this.#clients, 'message').finally(() => clearInterval(reads));
    const isWaiting = this.#sentMs.length > 0 && !this.#reader.destroyed;
    if (isWaiting) await new Promise<void>((done) => (this.#onAnswered = done));
    if ((await this.#epoch()) !== epoch) throw new Error('The storm caused an election');
    return { replies, errors: this.#errors, latencies: this.#latencies };
  }

  close(): void {
    clearInterval(this.#pings);
    this.#reader.destroy();
    this.#clients.disconnect();
  }

  async #epoch(): Promise<number | null> {
    const zxid = await askSrvr(this.#target.plainPort, 'Zxid');
    return zxid === null ? null : Number(BigInt(zxid) >> 32n);
  }

  readonly #onFrame = (view: DataView, at: number): void => {
    if (view.getInt32(at) === Xid.PING) return;
    if (view.getInt32(at + 12) !== 0) this.#errors++;
    this.#latencies.push(performance.now() - (this.#sentMs.shift() as number));
    if (this.#sentMs.length === 0) this.#onAnswered();
  };
}
