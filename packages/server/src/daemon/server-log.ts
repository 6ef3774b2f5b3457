/**
 * ServerLog: writes the log messages of a server process to the console, and to the files named in
 * the logging configuration.
 */

import fs from 'node:fs';
import process from 'node:process';
import { attempt } from '../config/attempt.ts';
import { note } from '../config/configuration.ts';
import { DEFAULT_LOG_PLAN } from '../config/log-plan.ts';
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
  readonly #router: LogRouter;
  /** Null until the log files are opened, or if there are none. */
  #writer: LogWriter | null = null;
  /** Lines for files that are not open yet. */
  readonly #early: Parameters<LogWriter['write']>[] = [];

  /** Throws a ConfigError if a required audit file cannot be opened. */
  constructor({ logFormat: format, logPlan: plan, myid }: LogOptions) {
    for (const file of plan.requiredFiles) {
      attempt('Cannot write the audit log', () => fs.closeSync(openLog(file)));
    }
    const { stderr } = this.#console;
    const startMs = systemClock.wallMs();
    this.#router = new LogRouter({ plan, format, myid, startMs });
    // If the logging configuration suppresses the warnings about itself, print them to stderr.
    for (const warning of plan.warnings) {
      const isLogged = this.#router.route([note('warn', warning)], startMs).size > 0;
      if (!isLogged) stderr.write(`${safeMessage(warning, false)}\n`);
    }
    if (this.#router.files.length === 0) return;
    process.prependListener('exit', () => {
      // After this flush, stderr blocks on a slow reader instead of dropping lines.
      stderr.flush();
      this.#writer?.flush();
      if (this.#early.length === 0) return;
      stderr.write(this.#early.flatMap(([, lines]) => lines).join(''));
    });
  }

  /**
   * Call this once the process owns its data directory. Until then the files may be those of a
   * running server, and must not be rolled or emptied.
   */
  openFiles(): void {
    const { files } = this.#router;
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
      if (typeof destination === 'string') this.#console[destination].write(lines.join(''));
      else if (this.#writer === null) this.#early.push([destination, lines, wallMs]);
      else this.#writer.write(destination, lines, wallMs);
    }
  };

  /** Reopens the log files. Returns false if there are none. */
  reopen(): boolean {
    this.#writer?.reopen();
    return this.#writer !== null;
  }
}
