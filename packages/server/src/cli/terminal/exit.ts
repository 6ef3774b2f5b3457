/** Ends a failed command with one message on standard error and an exit code. */

import process from 'node:process';

/** Runs a command. If it throws, prints the error and sets the exit code. */
export async function endWith(exitCode: number, run: () => unknown): Promise<void> {
  try {
    await run();
  } catch (error) {
    process.stderr.write(`${(error as Error).message}\n`);
    // A signal has a code of its own.
    process.exitCode ||= exitCode;
  }
}
