/**
 * Enforces the overall time limit of a command, with one abort signal for all of its waits. It also
 * provides the pauses for polling loops, with backoff. During a long wait, it periodically prints
 * what the command is waiting for. The timeout error includes the same description.
 */

import process from 'node:process';
import { setTimeout as sleep } from 'node:timers/promises';

const PAUSE_MS_MIN = 50;
const PAUSE_MS_MAX = 1000;
/** Node fires a longer timer at once. */
const TIMER_MS_MAX = 2 ** 31 - 1;
const REPORT_FIRST_MS = 2000;
const REPORT_AGAIN_MS = 10_000;

export class Deadline {
  readonly #timeoutMs: number;
  readonly #print: (line: string) => void;
  readonly #startMs = performance.now();
  readonly #over = new AbortController();
  readonly #timer: NodeJS.Timeout;
  #pauseMs = PAUSE_MS_MIN;
  #reportAtMs = this.#startMs + REPORT_FIRST_MS;
  #awaited = 'an answer';

  constructor(timeoutMs: number, print: (line: string) => void) {
    this.#timeoutMs = timeoutMs;
    this.#print = print;
    this.#timer = setTimeout(() => this.#over.abort(this.#error()), this.leftMs);
  }

  /** An abort signal whose reason is an error that names what the command was waiting for. */
  get signal(): AbortSignal {
    return this.#over.signal;
  }

  get leftMs(): number {
    const leftMs = Math.ceil(this.#startMs + this.#timeoutMs - performance.now());
    return Math.min(Math.max(1, leftMs), TIMER_MS_MAX);
  }

  /** Sets the noun phrase that describes what the next calls with the signal wait for. */
  awaits(awaited: string): void {
    this.#awaited = awaited;
  }

  /** Sleeps, for longer on each call. Rejects when the deadline has passed. */
  async pause(awaited: string): Promise<void> {
    this.#awaited = awaited;
    const nowMs = performance.now();
    if (nowMs >= this.#reportAtMs) {
      this.#reportAtMs = nowMs + REPORT_AGAIN_MS;
      const spentS = Math.round((nowMs - this.#startMs) / 1000);
      this.#print(`${spentS} of ${this.#timeoutMs / 1000} s: waiting for ${awaited}`);
    }
    const { signal } = this;
    await sleep(this.#pauseMs, undefined, { signal }).catch(() => {});
    signal.throwIfAborted();
    this.#pauseMs = Math.min(PAUSE_MS_MAX, this.#pauseMs * 2);
  }

  /** Aborts every wait that uses the signal. */
  giveUp(reason: string): void {
    this.#over.abort(new Error(reason));
  }

  giveUpOnSignals(): void {
    for (const name of ['SIGINT', 'SIGTERM'] as const) {
      process.once(name, () => this.giveUp(`Interrupted by ${name}`));
    }
  }

  /** Cancels the deadline when the command finishes early. */
  end(): void {
    clearTimeout(this.#timer);
  }

  #error(): Error {
    return new Error(`Gave up after ${this.#timeoutMs / 1000} s of waiting for ${this.#awaited}`);
  }
}
