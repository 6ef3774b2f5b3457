/**
 * UnbrokenWriter: a client of one server that writes continuously, one write at a time. No write
 * may fail, and it must keep its original connection.
 */

import assert from 'node:assert/strict';
import { connect, type ZooKeeperClient } from '@zabra/client';
import { runningMs } from './running-clock.ts';
import { waitFor } from './wait-for.ts';

const DEADLINE_MS = 30_000;

export class UnbrokenWriter {
  /** When each write was acknowledged, ms. */
  readonly acknowledgedMs: number[] = [];
  readonly zk: ZooKeeperClient;
  readonly #root: string;
  /** The client's state changes since it connected. */
  readonly #states: string[] = [];
  #failure: unknown = null;
  #isStopping = false;
  #running: Promise<void> = Promise.resolve();

  private constructor(zk: ZooKeeperClient, root: string) {
    this.zk = zk;
    this.#root = root;
    zk.onState((state) => this.#states.push(String(state)));
  }

  /** Connects to the server on `port`, creates `root` and starts writing below it. */
  static async begin(port: number, root: string): Promise<UnbrokenWriter> {
    const zk = await connect(`127.0.0.1:${port}`, { sessionTimeoutMs: 10_000 });
    await zk.create(root);
    const writer = new UnbrokenWriter(zk, root);
    writer.#running = writer.#run();
    return writer;
  }

  /** Waits until `count` more writes have been acknowledged. */
  async progress(count: number): Promise<void> {
    const wanted = this.acknowledgedMs.length + count;
    await waitFor(`${count} more writes below ${this.#root}`, DEADLINE_MS, () => {
      return this.#failure !== null || this.acknowledgedMs.length >= wanted;
    });
    this.#evaluate();
  }

  /** Stops writing, and asserts that exactly the acknowledged writes exist. */
  async end(): Promise<void> {
    this.#isStopping = true;
    await this.#running;
    this.#evaluate();
    const { children } = await this.zk.getChildren(this.#root);
    const wanted = this.acknowledgedMs.map((_, n) => `n-${n}`);
    assert.deepEqual(new Set(children), new Set(wanted));
    await this.zk.close();
  }

  async #run(): Promise<void> {
    try {
      for (let n = 0; !this.#isStopping; n++) {
        await this.zk.create(`${this.#root}/n-${n}`, `data ${n}`);
        this.acknowledgedMs.push(runningMs());
      }
    } catch (error) {
      this.#failure = error;
    }
  }

  #evaluate(): void {
    if (this.#failure !== null) throw this.#failure;
    assert.deepEqual(this.#states, [], `the client of ${this.#root} lost its connection`);
  }
}
