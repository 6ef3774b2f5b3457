/**
 * Implements the thread that writes, rolls and compresses log files for `LogWriter`. The thread
 * handles commands in order and reports its progress in shared memory, so that the main thread can
 * wait for it at exit.
 */

import type { MessagePort } from 'node:worker_threads';
import { parentPort, workerData } from 'node:worker_threads';
import { realName } from '../../config/log-files.ts';
import type { LogFilePlan } from '../../config/log-plan.ts';
import { RollingFile } from './rolling-file.ts';

export const LOG_THREAD_URL = import.meta.url;

/** Indexes of the shared counters. */
export const Backlog = {
  /** Commands that are queued or in progress. */
  COMMANDS: 0,
  /** The number of characters in those commands. */
  CHARACTERS: 1,
  /** Changes whenever the thread makes progress, even within a command. */
  PROGRESS: 2,
  /** Set to 1 once the main thread has diverted the queued lines to standard error. */
  ABANDONED: 3,
} as const;

export interface LogThreadData {
  readonly logFiles: readonly LogFilePlan[];
  readonly startMs: number;
  readonly backlog: Int32Array;
  /** Carries text for standard error, which has a single writer so that drops can be counted. */
  readonly diverted: MessagePort;
}

export interface WriteCommand {
  /** Index into `logFiles`. */
  readonly file: number;
  readonly lines: readonly string[];
  readonly characterCount: number;
  readonly wallMs: number;
}

export type LogCommand = WriteCommand | 'reopen' | 'close';

function serve(port: MessagePort, { logFiles, startMs, backlog, diverted }: LogThreadData): void {
  const isActive = (name: string): boolean => {
    const real = realName(name);
    return files.some((file) => realName(file.path) === real);
  };
  const onProgress = (): void => {
    Atomics.add(backlog, Backlog.PROGRESS, 1);
    Atomics.notify(backlog, Backlog.PROGRESS);
  };
  // oxlint-disable-next-line unicorn/require-post-message-target-origin -- not a window
  const divert = (text: string): void => diverted.postMessage(text);
  const surroundings = { divert, isActive, onProgress };
  const files = logFiles.map((plan) => new RollingFile(plan, startMs, surroundings));
  const handle = async (command: LogCommand): Promise<void> => {
    if (Atomics.load(backlog, Backlog.ABANDONED) === 1) return;
    if (command === 'reopen') for (const file of files) file.reopen();
    else if (command === 'close') for (const file of files) await file.close();
    else {
      await files[command.file]?.write(command.lines, command.wallMs);
      Atomics.sub(backlog, Backlog.CHARACTERS, command.characterCount);
    }
    Atomics.sub(backlog, Backlog.COMMANDS, 1);
    onProgress();
  };
  let last = Promise.resolve();
  port.on('message', (command: LogCommand) => {
    last = last.then(() => handle(command));
  });
}

const data = workerData as Partial<LogThreadData> | null | undefined;
if (parentPort !== null && data?.logFiles !== undefined) serve(parentPort, data as LogThreadData);
