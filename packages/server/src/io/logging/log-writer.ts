/**
 * LogWriter passes lines to the thread that writes the log files, so that a slow disk, a rollover
 * or a compression never delays a client. Lines that the thread cannot accept go to standard error.
 */

import { MessageChannel, receiveMessageOnPort, Worker } from 'node:worker_threads';
import type { LogFilePlan } from '../../config/log-plan.ts';
import type { Divert } from './active-file.ts';
import { STALL_MS_MAX } from './log-pipe.ts';
import { Backlog, LOG_THREAD_URL, type LogCommand, type LogThreadData } from './log-thread.ts';

export const BACKLOG_CHARACTERS_MAX = 64 << 20;

export class LogWriter {
  readonly #files: readonly LogFilePlan[];
  readonly #divert: Divert;
  readonly #thread: Worker;
  /** Carries text from the thread to standard error. */
  readonly #diverted = new MessageChannel();
  readonly #backlog = new Int32Array(new SharedArrayBuffer(4 * Object.keys(Backlog).length));
  /** The latest commands, including all that the thread has not finished. */
  readonly #posted: LogCommand[] = [];
  #hasFailed = false;
  #isOverloaded = false;

  constructor(files: readonly LogFilePlan[], startMs: number, divert: Divert) {
    this.#files = files;
    this.#divert = divert;
    const { port1, port2: diverted } = this.#diverted;
    port1.on('message', divert).unref();
    const workerData: LogThreadData = {
      logFiles: files,
      startMs,
      backlog: this.#backlog,
      diverted,
    };
    const options = { workerData, transferList: [diverted], execArgv: [] };
    this.#thread = new Worker(new URL(LOG_THREAD_URL), options);
    this.#thread.on('error', ({ message }) => {
      this.#takeBack(
        `Cannot write log files any more: ${message}. Log lines go to standard error until the ` +
          'server is restarted',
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

  /** Blocks until everything is written and compressed. Call this at process exit. */
  flush(): void {
    if (this.#hasFailed) return;
    this.#post('close');
    for (;;) {
      const progress = Atomics.load(this.#backlog, Backlog.PROGRESS);
      const isDone = Atomics.load(this.#backlog, Backlog.COMMANDS) === 0;
      this.#receiveDiverted();
      if (isDone) return;
      const result = Atomics.wait(this.#backlog, Backlog.PROGRESS, progress, STALL_MS_MAX);
      if (result === 'timed-out') break;
    }
    const hasLines = Atomics.load(this.#backlog, Backlog.CHARACTERS) > 0;
    const rest = hasLines ? 'the unwritten lines follow below' : 'an archive may stay uncompressed';
    this.#takeBack(`Cannot flush the log files (writing stalled for ${STALL_MS_MAX} ms): ${rest}`);
  }

  /** Diverts unfinished lines to standard error. Those in progress may reach their file too. */
  #takeBack(message: string): void {
    this.#hasFailed = true;
    Atomics.store(this.#backlog, Backlog.ABANDONED, 1);
    this.#forgetFinished();
    this.#receiveDiverted();
    this.#divert(`${message}\n`);
    for (const command of this.#posted.splice(0)) {
      if (typeof command !== 'string') this.#divert(command.lines.join(''));
    }
  }

  /** Polls the channel, because no message events are delivered while the process exits. */
  #receiveDiverted(): void {
    const next = () => receiveMessageOnPort(this.#diverted.port1);
    for (let one = next(); one !== undefined; one = next()) this.#divert(one.message as string);
  }

  #forgetFinished(): void {
    this.#posted.splice(0, this.#posted.length - Atomics.load(this.#backlog, Backlog.COMMANDS));
  }

  #post(command: LogCommand): void {
    // Compact only once half are finished, so that a long queue is not shifted for every line.
    const unfinished = Atomics.load(this.#backlog, Backlog.COMMANDS);
    if (this.#posted.length > 2 * unfinished) this.#forgetFinished();
    this.#posted.push(command);
    Atomics.add(this.#backlog, Backlog.COMMANDS, 1);
    // oxlint-disable-next-line unicorn/require-post-message-target-origin -- not a window
    this.#thread.postMessage(command);
  }

  /** An overload lasts until the backlog has halved, which limits the number of notices. */
  #checkOverload(): boolean {
    const limit = BACKLOG_CHARACTERS_MAX / (this.#isOverloaded ? 2 : 1);
    const isOverloaded = Atomics.load(this.#backlog, Backlog.CHARACTERS) >= limit;
    if (isOverloaded !== this.#isOverloaded) {
      this.#divert(
        isOverloaded
          ? 'Writing to the log files is too slow: further lines go to standard error\n'
          : 'Resumed writing to the log files\n',
      );
    }
    this.#isOverloaded = isOverloaded;
    return isOverloaded;
  }
}
