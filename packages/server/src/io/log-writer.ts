/**
 * LogWriter: hands lines to the thread that writes the log files, so that a slow disk, a rollover
 * or a compression never delays a client. Lines that the thread cannot take go to standard error.
 */

import { Worker } from 'node:worker_threads';
import type { LogFilePlan } from '../config/log-plan.ts';
import type { Divert } from './active-file.ts';
import { Backlog, LOG_THREAD_URL, type LogCommand, type LogThreadData } from './log-thread.ts';

export const BACKLOG_CHARACTERS_MAX = 64 << 20;
/** `flush` gives up after this long without progress. */
const STALL_MS_MAX = 5000;

export class LogWriter {
  readonly #files: readonly LogFilePlan[];
  readonly #divert: Divert;
  readonly #thread: Worker;
  readonly #backlog = new Int32Array(new SharedArrayBuffer(8));
  #hasFailed = false;
  #isOverloaded = false;

  constructor(files: readonly LogFilePlan[], startMs: number, divert: Divert) {
    this.#files = files;
    this.#divert = divert;
    const workerData: LogThreadData = { logFiles: files, startMs, backlog: this.#backlog };
    this.#thread = new Worker(new URL(LOG_THREAD_URL), { workerData, execArgv: [] });
    this.#thread.on('error', ({ message }) => {
      this.#hasFailed = true;
      divert(
        `Cannot write log files any more: ${message}. Queued lines are lost, and further lines ` +
          'go to standard error until the server is restarted\n',
      );
    });
    this.#thread.unref();
  }

  write(file: LogFilePlan, lines: readonly string[], wallMs: number): void {
    if (this.#hasFailed || this.#checkOverload()) return this.#divert(lines.join(''));
    let characterCount = 0;
    for (const line of lines) characterCount += line.length;
    Atomics.add(this.#backlog, Backlog.CHARACTERS, characterCount);
    this.#post({ file: this.#files.indexOf(file), lines, characterCount, wallMs });
  }

  reopen(): void {
    this.#post('reopen');
  }

  /** Blocks until everything is written and compressed; for the end of the process. */
  flush(): void {
    if (this.#hasFailed) return;
    this.#post('close');
    for (;;) {
      const count = Atomics.load(this.#backlog, Backlog.COMMANDS);
      if (count === 0) return;
      if (Atomics.wait(this.#backlog, Backlog.COMMANDS, count, STALL_MS_MAX) === 'timed-out') break;
    }
    const lost = Atomics.load(this.#backlog, Backlog.CHARACTERS);
    const rest = lost > 0 ? `${lost} characters are not written` : 'an archive stays uncompressed';
    this.#divert(`Cannot finish the log files within ${STALL_MS_MAX} ms: ${rest}\n`);
  }

  #post(command: LogCommand): void {
    Atomics.add(this.#backlog, Backlog.COMMANDS, 1);
    // oxlint-disable-next-line unicorn/require-post-message-target-origin -- not a window
    this.#thread.postMessage(command);
  }

  /** Once overloaded, the backlog has to halve, so that the notices stay few. */
  #checkOverload(): boolean {
    const limit = BACKLOG_CHARACTERS_MAX / (this.#isOverloaded ? 2 : 1);
    const isOverloaded = Atomics.load(this.#backlog, Backlog.CHARACTERS) >= limit;
    if (isOverloaded !== this.#isOverloaded) {
      this.#divert(
        isOverloaded
          ? 'The disk of the log files is too slow: further lines go to standard error\n'
          : 'The log files are being written again\n',
      );
    }
    this.#isOverloaded = isOverloaded;
    return isOverloaded;
  }
}
