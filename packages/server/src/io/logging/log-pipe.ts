/**
 * LogPipe queues the log lines that go to a pipe, a socket or a terminal. A `LogRelay` performs the
 * actual writes. A Node.js stream would be unsuitable here, because a stream's queue has no size
 * limit and cannot be flushed while the process exits.
 */

import { LogRelay, sleep } from './log-relay.ts';

export const PIPE_CHARACTERS_MAX = 32 << 20;
/** The flush at exit gives up after this long without progress. */
export const STALL_MS_MAX = 5000;
const BATCH_CHARACTERS = 1 << 16;
const RETRY_MS_MAX = 50;

export class LogPipe {
  /** Whether the flush at exit abandoned a write that is still blocked in the kernel. */
  isBlocked = false;
  readonly #relay: LogRelay;
  readonly #name: string;
  readonly #report: (text: string) => void;
  /** The bytes being written. `#batches` and then `#newest` are queued after them. */
  #bytes = Buffer.alloc(0);
  readonly #batches: string[] = [];
  #newest = '';
  /** The number of characters in `#batches` and `#newest`. */
  #characterCount = 0;
  #droppedLineCount = 0;
  #timer: NodeJS.Timeout | null = null;
  #state: 'running' | 'exiting' | 'abandoned' = 'running';

  /** Without `report`, losses are reported in the pipe itself. */
  constructor(fd: number, name: string, report?: (text: string) => void) {
    this.#relay = new LogRelay(fd);
    this.#name = name;
    this.#report = report ?? ((text) => this.notify(text));
  }

  /** Queues whole lines. Once the queue is full, drops lines until it is half empty. */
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
    if (this.#state !== 'running') return this.flush();
    this.#drain();
    this.#retryLater(1);
  }

  /** Flushes at exit, blocking as long as the reader makes progress. Later writes block too. */
  flush(): void {
    if (this.#state === 'abandoned') return;
    this.#state = 'exiting';
    let progressMs = performance.now();
    let { progress } = this.#relay;
    for (this.#drain(); !this.#isWritten() && this.#state === 'exiting'; this.#drain()) {
      if (progress !== this.#relay.progress) {
        [progress, progressMs] = [this.#relay.progress, performance.now()];
      } else if (performance.now() - progressMs < STALL_MS_MAX) sleep(1);
      else if (!this.#relay.replaceMissingThread()) return this.#abandon();
    }
  }

  #abandon(): void {
    this.#state = 'abandoned';
    const { rest, isBlocked } = this.#relay.stop();
    this.isBlocked = isBlocked;
    const lost = this.#droppedLineCount + lineCountOf(rest + this.#discard());
    this.#droppedLineCount = 0;
    this.#report(
      `The reader of ${this.#name} read nothing for ${STALL_MS_MAX} ms: ` +
        `exiting and dropping ${lost} log lines\n`,
    );
  }

  /** Passes as much to the relay as it accepts. Returns false if it accepted nothing. */
  #drain(): boolean {
    let hasWritten = false;
    do {
      if (this.#bytes.length === 0) {
        const batch = this.#batches.shift() ?? this.#takeNewest();
        this.#characterCount -= batch.length;
        this.#bytes = Buffer.from(batch);
      }
      const count = this.#relay.offer(this.#bytes);
      if (count === 0) break;
      this.#bytes = this.#bytes.subarray(count);
      hasWritten = true;
    } while (this.#bytes.length > 0 || this.#characterCount > 0);
    const dropped = this.#droppedLineCount;
    if (dropped > 0 && this.#characterCount <= PIPE_CHARACTERS_MAX / 2) {
      this.#droppedLineCount = 0;
      this.#report(`The reader of ${this.#name} was too slow: dropped ${dropped} log lines\n`);
    }
    return hasWritten;
  }

  #retryLater(delayMs: number): void {
    if (this.#timer !== null || this.#isWritten()) return;
    this.#timer = setTimeout(() => {
      this.#timer = null;
      this.#retryLater(this.#drain() ? 1 : Math.min(2 * delayMs, RETRY_MS_MAX));
    }, delayMs).unref();
  }

  #isWritten(): boolean {
    return this.#bytes.length === 0 && this.#characterCount === 0 && this.#relay.isEmpty;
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

export function lineCountOf(text: string): number {
  let count = 0;
  for (let at = text.indexOf('\n'); at >= 0; at = text.indexOf('\n', at + 1)) count++;
  return count;
}
