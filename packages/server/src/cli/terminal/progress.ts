/**
 * Progress: periodically reports on standard error how many znodes a command has processed, and
 * explains how to resume if the command is interrupted.
 */

import process from 'node:process';
import { counted } from '../../host/amount-text.ts';
import type { WorkProgress } from '../../subtree/work-progress.ts';

const REPORT_FIRST_MS = 2000;
const REPORT_AGAIN_MS = 5000;
const MIB = 1 << 20;
const EXIT_SIGNALS = { SIGINT: 130, SIGTERM: 143 } as const;

export class Progress implements WorkProgress {
  readonly #what: string;
  readonly #startMs = performance.now();
  readonly #abort = new AbortController();
  #reportAtMs = this.#startMs + REPORT_FIRST_MS;
  #count = 0;
  #bytes = 0;
  readonly #describe = (): string => this.#text();

  /** `what` is a past-tense verb for the work, such as "Processed". */
  constructor(what: string) {
    this.#what = what;
    for (const name of ['SIGINT', 'SIGTERM'] as const) {
      process.once(name, () => {
        process.exitCode = EXIT_SIGNALS[name];
        const done = this.#text().replace(/^./, (letter) => letter.toLowerCase());
        const reason = `Interrupted by ${name}, ${done}; run the same command to continue`;
        this.#abort.abort(new Error(reason));
      });
    }
  }

  /** Aborted when the command is interrupted; its reason is the error to report. */
  get signal(): AbortSignal {
    return this.#abort.signal;
  }

  readonly onZnode = (bytes: number): void => {
    this.#count++;
    this.#bytes += bytes;
    this.onWork(this.#describe);
  };

  /** Prints the text periodically, and throws once the command is interrupted. */
  onWork(text: () => string): void {
    this.signal.throwIfAborted();
    const nowMs = performance.now();
    if (nowMs < this.#reportAtMs) return;
    this.#reportAtMs = nowMs + REPORT_AGAIN_MS;
    process.stderr.write(`${text()}\n`);
  }

  get seconds(): string {
    return ((performance.now() - this.#startMs) / 1000).toFixed(1);
  }

  #text(): string {
    const bytes = (this.#bytes / MIB).toFixed(1);
    return `${this.#what} ${counted(this.#count, 'znode')}, ${bytes} MiB in ${this.seconds} s`;
  }
}
