/**
 * LogConsole writes to a server's standard output and standard error. Output to a pipe, a socket or
 * a terminal is queued in a `LogPipe`, which is flushed when the process exits. Output to a file is
 * written synchronously.
 */

import fs from 'node:fs';
import os from 'node:os';
import process from 'node:process';
import { LogPipe } from './log-pipe.ts';
import { LogRedirection } from './log-redirection.ts';

type Output = LogPipe | LogRedirection;
export type LogConsole = Readonly<Record<'stdout' | 'stderr', Output>>;

export const SIGNAL_EXIT_BASE = 128;

let shared: LogConsole | null = null;

/** Returns the process-wide instance. An exit listener that writes to it must be prepended. */
export function logConsole(): LogConsole {
  shared ??= openConsole();
  return shared;
}

function openConsole(): LogConsole {
  // Node.js writes its own warnings to these streams.
  for (const stream of [process.stdout, process.stderr]) stream.on('error', () => {});
  const [one, other] = [fs.fstatSync(1), fs.fstatSync(2)];
  // With `2>&1`, use a single writer, because two would interleave partial lines.
  const isSame = one.ino !== 0 && one.ino === other.ino && one.dev === other.dev;
  const stderr = outputOf(process.stderr, isSame ? 'standard output' : 'standard error');
  const report = (text: string): void => stderr.notify(text);
  const stdout = isSame ? stderr : outputOf(process.stdout, 'standard output', report);
  const onExit = (code: number): void => {
    stdout.flush();
    stderr.flush();
    if (![stdout, stderr].some((output) => output instanceof LogPipe && output.isBlocked)) return;
    // Run the remaining exit listeners now, because the signal would skip them.
    const listeners = process.listeners('exit');
    for (const listener of listeners.slice(listeners.indexOf(onExit) + 1)) listener(code);
    exitBySignal(code);
  };
  process.on('exit', onExit);
  return { stdout, stderr };
}

function outputOf(
  { fd, isTTY }: NodeJS.WriteStream & { fd: number },
  name: string,
  report?: (text: string) => void,
): Output {
  const stats = fs.fstatSync(fd);
  const hasReader = isTTY || stats.isFIFO() || stats.isSocket();
  return hasReader ? new LogPipe(fd, name, report) : new LogRedirection(fd, name, report);
}

/** A normal exit would wait for the blocked thread, for as long as the reader stalls. */
function exitBySignal(code: number): void {
  for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP'] as const) {
    if (code !== SIGNAL_EXIT_BASE + os.constants.signals[signal]) continue;
    process.removeAllListeners(signal);
    process.kill(process.pid, signal);
  }
  process.kill(process.pid, 'SIGKILL');
}
