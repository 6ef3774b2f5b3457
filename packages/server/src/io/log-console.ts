/**
 * LogConsole: standard output and standard error of a server. Node.js writes files and terminals
 * synchronously; pipes and sockets get a `LogPipe`, which is flushed when the process exits.
 */

import fs from 'node:fs';
import process from 'node:process';
import { LogPipe } from './log-pipe.ts';

type Output = Pick<LogPipe, 'write' | 'notify' | 'flush'>;
export type LogConsole = Readonly<Record<'stdout' | 'stderr', Output>>;

let shared: LogConsole | null = null;

/** There is one for the process, so that lines stay in order. */
export function logConsole(): LogConsole {
  shared ??= openConsole();
  return shared;
}

function openConsole(): LogConsole {
  const stderr = outputOf(process.stderr, 'standard error');
  const [one, other] = [fs.fstatSync(1), fs.fstatSync(2)];
  // After `2>&1`, two queues would mix parts of their lines.
  const isSame = one.ino !== 0 && one.ino === other.ino && one.dev === other.dev;
  const own = outputOf(process.stdout, 'standard output', (text) => stderr.notify(text));
  const stdout = isSame && stderr instanceof LogPipe ? stderr : own;
  process.on('exit', () => {
    stdout.flush();
    stderr.flush();
  });
  return { stdout, stderr };
}

/** Node.js makes a pipe non-blocking when it creates the stream. */
function outputOf(
  stream: NodeJS.WriteStream & { fd: number },
  name: string,
  report?: (text: string) => void,
): Output {
  // A reader of the log that goes away must not end the server.
  stream.on('error', () => {});
  const stats = fs.fstatSync(stream.fd);
  if (stats.isFIFO() || stats.isSocket()) return new LogPipe(stream.fd, name, report);
  const write = (text: string): void => void stream.write(text);
  return { write, notify: write, flush: () => {} };
}
