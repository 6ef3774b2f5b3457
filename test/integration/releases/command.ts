/** Runs the `zabra` command of this checkout or of an earlier release. */

import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { promisify } from 'node:util';
import { programIn } from '../process/releases.ts';
import { rootOf } from '../process/server-process.ts';
import { waitFor } from '../process/wait-for.ts';
import type { Version } from './standalone.ts';

export const DEADLINE_MS = 60_000;

/** Resolves with the standard output, or rejects if the exit code is not 0. */
export async function run(version: Version, ...args: readonly string[]): Promise<string> {
  const words = [programIn(rootOf(version)), ...args];
  const { stdout } = await promisify(execFile)(process.execPath, words, { timeout: DEADLINE_MS });
  return stdout;
}

/** Runs a command that does not exit by itself for as long as `work` takes. */
export async function runDuring(
  version: Version,
  args: readonly string[],
  work: () => Promise<unknown>,
): Promise<void> {
  const child = spawn(process.execPath, [programIn(rootOf(version)), ...args], {
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  const closed = once(child, 'close');
  try {
    await work();
    child.kill('SIGTERM');
    await waitFor('the exit', DEADLINE_MS, () => child.exitCode ?? child.signalCode);
  } finally {
    child.kill('SIGKILL');
    await closed;
  }
}
