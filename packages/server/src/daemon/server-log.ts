/**
 * ServerLog: writes the log messages of a server process to the console, and to the files named in
 * the logging configuration.
 */

import fs from 'node:fs';
import process from 'node:process';
import { attempt } from '../config/attempt.ts';
import { note } from '../config/configuration.ts';
import { DEFAULT_LOG_PLAN, type LogFilePlan } from '../config/log-plan.ts';
import type { EdgeSettings } from '../config/settings.ts';
import { systemClock } from '../io/clock.ts';
import { openLog } from '../io/logging/active-file.ts';
import { logConsole } from '../io/logging/log-console.ts';
import { type LogSink, safeMessage } from '../io/logging/log-lines.ts';
import { LogRouter } from '../io/logging/log-router.ts';
import { LogWriter } from '../io/logging/log-writer.ts';

export type LogOptions = Pick<EdgeSettings, 'logFormat' | 'logPlan' | 'myid'>;

export const PLAIN_LOG: LogOptions = { logFormat: 'log4j', logPlan: DEFAULT_LOG_PLAN, myid: '' };

export class ServerLog {
  readonly #console = logConsole();
  readonly #startMs = systemClock.wallMs();
  #router: LogRouter;
  /** The files of the first plan. The plan of a reload has equal ones, in the same order. */
  readonly #files: readonly LogFilePlan[];
  /** Null until the log files are opened, or if there are none. */
  #writer: LogWriter | null = null;
  /** Lines for files that are not open yet. */
  readonly #early: Parameters<LogWriter['write']>[] = [];

  /** Throws a ConfigError if a required audit file cannot be opened. */
  constructor(options: LogOptions) {
    const { stderr } = this.#console;
    this.#router = this.#routerOf(options);
    this.#files = this.#router.files;
    // If the logging configuration suppresses the warnings about itself, print them to stderr.
    for (const warning of options.logPlan.warnings) {
      const isLogged = this.#router.route([note('warn', warning)], this.#startMs).size > 0;
      if (!isLogged) stderr.write(`${safeMessage(warning, false)}\n`);
    }
    if (this.#files.length === 0) return;
    process.prependListener('exit', () => {
      // After this flush, stderr blocks on a slow reader instead of dropping lines.
      stderr.flush();
      this.#writer?.flush();
      if (this.#early.length === 0) return;
      stderr.write(this.#early.flatMap(([, lines]) => lines).join(''));
    });
  }

  /** Throws like the constructor, and then changes nothing. */
  reload(options: LogOptions): void {
    this.#router = this.#routerOf(options);
  }

  #routerOf({ logFormat: format, logPlan: plan, myid }: LogOptions): LogRouter {
    for (const file of plan.requiredFiles) {
      attempt('Cannot write the audit log', () => fs.closeSync(openLog(file)));
    }
    return new LogRouter({ plan, format, myid, startMs: this.#startMs });
  }

  /**
   * Call this once the process owns its data directory. Until then the files may be those of a
   * running server, and must not be rolled or emptied.
   */
  openFiles(): void {
    const files = this.#files;
    if (files.length === 0) return;
    const writer = new LogWriter(files, systemClock.wallMs(), (text) =>
      this.#console.stderr.write(text),
    );
    for (const early of this.#early.splice(0)) writer.write(...early);
    this.#writer = writer;
  }

  readonly write: LogSink = (events) => {
    if (events.length === 0) return;
    const wallMs = systemClock.wallMs();
    for (const [destination, lines] of this.#router.route(events, wallMs)) {
      if (typeof destination === 'string') {
        this.#console[destination].write(lines.join(''));
        continue;
      }
      const file = this.#files[this.#router.files.indexOf(destination)] as LogFilePlan;
      if (this.#writer === null) this.#early.push([file, lines, wallMs]);
      else this.#writer.write(file, lines, wallMs);
    }
  };

  /** Reopens the log files. Returns false if there are none. */
  reopen(): boolean {
    this.#writer?.reopen();
    return this.#writer !== null;
  }
}
