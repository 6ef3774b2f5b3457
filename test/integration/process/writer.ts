/** A steady writer, for tests that stop the server it writes to. */

import { isZooKeeperError, type ZooKeeperClient } from '@zabra/client';
import { runningMs } from './running-clock.ts';
import { waitFor } from './wait-for.ts';

/**
 * Writes numbered znodes at a steady rate, and records which were acknowledged and when (on the
 * `runningMs` clock).
 */
export class Writer {
  readonly acknowledged: number[] = [];
  readonly acknowledgedMs: number[] = [];
  startedMs = 0;
  readonly #client: ZooKeeperClient;
  readonly #root: string;
  #timer: NodeJS.Timeout | null = null;
  #next = 0;
  #pending = 0;

  constructor(client: ZooKeeperClient, root: string) {
    this.#client = client;
    this.#root = root;
  }

  start(perSecond: number): void {
    this.startedMs = runningMs();
    this.#timer = setInterval(() => this.#write(this.#next++), 1000 / perSecond);
  }

  async stop(): Promise<void> {
    if (this.#timer !== null) clearInterval(this.#timer);
    await waitFor('the last writes to end', 30_000, () => this.#pending === 0);
  }

  #write(n: number): void {
    this.#pending++;
    this.#client
      .create(`${this.#root}/n-${n}`, `data ${n}`)
      .then(
        () => {
          this.acknowledged.push(n);
          this.acknowledgedMs.push(runningMs());
          return true;
        },
        (error: unknown) => {
          // Lost connections are expected; anything else fails the test.
          if (!isZooKeeperError(error) || error.outcome === 'session-over') throw error;
          return false;
        },
      )
      .finally(() => {
        this.#pending--;
      });
  }
}

/** Longest time without an acknowledgement from `fromMs` on. */
export function longestGapMs(times: readonly number[], fromMs: number): number {
  let last = fromMs;
  let longest = 0;
  for (const time of times) {
    if (time < fromMs) continue;
    longest = Math.max(longest, time - last);
    last = time;
  }
  return longest;
}
