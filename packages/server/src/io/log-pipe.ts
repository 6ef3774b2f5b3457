/**
 * LogPipe: writes log lines to a pipe or a socket without blocking. It keeps its own queue, because
 * that of a Node.js stream has no limit and cannot be written out while the process exits.
 */

import fs from 'node:fs';

export const PIPE_CHARACTERS_MAX = 32 << 20;
/** The exit gives up after this long without progress. */
export const STALL_MS_MAX = 5000;
const BATCH_CHARACTERS = 1 << 16;
const RETRY_MS_MAX = 50;

export class LogPipe {
  readonly #fd: number;
  readonly #name: string;
  readonly #report: (text: string) => void;
  /** What is being written; `#batches` and then `#newest` follow it. */
  #bytes = Buffer.alloc(0);
  readonly #batches: string[] = [];
  #newest = '';
  /** In `#batches` and `#newest`. */
  #characterCount = 0;
  #droppedLineCount = 0;
  #timer: NodeJS.Timeout | null = null;
  #state: 'running' | 'exiting' | 'abandoned' = 'running';

  /** `fd` must be non-blocking. Without `report`, losses are reported in the pipe itself. */
  constructor(fd: number, name: string, report?: (text: string) => void) {
    this.#fd = fd;
    this.#name = name;
    this.#report = report ?? ((text) => this.notify(text));
  }

  /** Takes whole lines. Once it drops any, it goes on until the queue has halved. */
  write(text: string): void {
    if (this.#droppedLineCount === 0 && this.#characterCount < PIPE_CHARACTERS_MAX) {
      return this.notify(text);
    }
    const isFirst = this.#droppedLineCount === 0;
    this.#droppedLineCount += Math.max(1, lineCountOf(text));
    if (isFirst) this.#report(`The reader of ${this.#name} is too slow: dropping log lines\n`);
    this.#drain();
  }

  /** Like `write`, for the few messages that must not be dropped. */
  notify(text: string): void {
    this.#newest += text;
    this.#characterCount += text.length;
    if (this.#newest.length >= BATCH_CHARACTERS) this.#batches.push(this.#takeNewest());
    if (this.#state === 'exiting') return this.flush();
    this.#drain();
    this.#retryLater(1);
  }

  /** Blocks while the reader makes progress, and so does every later write; for the exit. */
  flush(): void {
    if (this.#state === 'abandoned') return;
    this.#state = 'exiting';
    const sleeper = new Int32Array(new SharedArrayBuffer(4));
    let progressMs = performance.now();
    while (!this.#isEmpty() && this.#state === 'exiting') {
      if (this.#drain()) progressMs = performance.now();
      else if (performance.now() - progressMs >= STALL_MS_MAX) this.#abandon();
      else Atomics.wait(sleeper, 0, 0, 1);
    }
  }

  #abandon(): void {
    this.#state = 'abandoned';
    const lost = this.#droppedLineCount + lineCountOf(this.#discard());
    this.#droppedLineCount = 0;
    this.#report(
      `The reader of ${this.#name} took nothing for ${STALL_MS_MAX} ms: ` +
        `exiting without ${lost} log lines\n`,
    );
  }

  /** Writes as much as the pipe takes; false if that is nothing. */
  #drain(): boolean {
    let hasWritten = false;
    try {
      while (!this.#isEmpty()) {
        if (this.#bytes.length === 0) {
          const batch = this.#batches.shift() ?? this.#takeNewest();
          this.#characterCount -= batch.length;
          this.#bytes = Buffer.from(batch);
        }
        this.#bytes = this.#bytes.subarray(fs.writeSync(this.#fd, this.#bytes));
        hasWritten = true;
      }
    } catch (error) {
      // A reader that goes away must not end the server.
      if ((error as NodeJS.ErrnoException).code !== 'EAGAIN') this.#discard();
    }
    const dropped = this.#droppedLineCount;
    if (dropped > 0 && this.#characterCount <= PIPE_CHARACTERS_MAX / 2) {
      this.#droppedLineCount = 0;
      this.#report(`The reader of ${this.#name} was too slow: dropped ${dropped} log lines\n`);
    }
    return hasWritten;
  }

  #retryLater(delayMs: number): void {
    if (this.#timer !== null || this.#isEmpty()) return;
    this.#timer = setTimeout(() => {
      this.#timer = null;
      this.#retryLater(this.#drain() ? 1 : Math.min(2 * delayMs, RETRY_MS_MAX));
    }, delayMs).unref();
  }

  #isEmpty(): boolean {
    return this.#bytes.length === 0 && this.#characterCount === 0;
  }

  #takeNewest(): string {
    const text = this.#newest;
    this.#newest = '';
    return text;
  }

  /** Empties the queue and returns what was in it. */
  #discard(): string {
    const text = this.#bytes.toString() + this.#batches.splice(0).join('') + this.#takeNewest();
    this.#bytes = Buffer.alloc(0);
    this.#characterCount = 0;
    return text;
  }
}

function lineCountOf(text: string): number {
  let count = 0;
  for (let at = text.indexOf('\n'); at >= 0; at = text.indexOf('\n', at + 1)) count++;
  return count;
}
