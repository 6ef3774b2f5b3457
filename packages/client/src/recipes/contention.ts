/**
 * Contention adds a random pause before a client retries a conflicting update. An update conflicts
 * if another client changed the znode first.
 *
 * The pauses reduce the load on the servers. Without them, n clients that each update the same
 * znode once would send about `n * n / 2` write requests in total. Even the failed requests are
 * costly, because the servers record them in the transaction log.
 */

import type { ZooKeeperClient } from '../client/client.ts';
import { pause } from './waiting.ts';

/** The maximum pause is the duration of one attempt times GROWTH ** (number of lost races). */
const GROWTH = 4;
/**
 * The pause is also capped at this multiple of the slowest attempt. Heavy contention makes attempts
 * slow, whereas with few clients a long pause would only starve an unlucky one.
 */
const SLOWEST_FACTOR = 50;
const PAUSE_MS_MAX = 5000;

export class Contention {
  readonly #zk: ZooKeeperClient;
  readonly #signal: AbortSignal | undefined;
  #losses = 0;
  #startMs = 0;
  #slowestMs = 0;

  constructor(zk: ZooKeeperClient, signal: AbortSignal | undefined) {
    this.#zk = zk;
    this.#signal = signal;
  }

  /** Call it just before the write. */
  begin(): void {
    this.#startMs = performance.now();
  }

  /** Resets the backoff for the next race. */
  reset(): void {
    this.#losses = 0;
    this.#slowestMs = 0;
  }

  async backOff(): Promise<void> {
    const attemptMs = Math.max(1, performance.now() - this.#startMs);
    this.#slowestMs = Math.max(this.#slowestMs, attemptMs);
    const boundMs = Math.min(PAUSE_MS_MAX, this.#slowestMs * SLOWEST_FACTOR);
    const longestMs = Math.min(boundMs, attemptMs * GROWTH ** ++this.#losses);
    await pause(this.#zk, Math.random() * longestMs, this.#signal);
  }
}
