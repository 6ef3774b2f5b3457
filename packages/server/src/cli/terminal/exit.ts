/** Defines the exit codes that commands share, and prints their results and errors. */

import process from 'node:process';

export const EXIT_FAILED = 1;
/** The arguments are invalid. */
export const EXIT_INVALID = 2;

export function print(line: string): void {
  process.stdout.write(`${line}\n`);
}

/** Prints to standard error, so that the line does not mix with data on standard output. */
export function printToStderr(line: string): void {
  process.stderr.write(`${line}\n`);
}

/** Prints an error and sets the exit code. The process keeps running. */
export function fail(line: string, exitCode = EXIT_FAILED): void {
  printToStderr(line);
  process.exitCode = exitCode;
}

/** Lets a command finish if its reader closes the pipe, as `head` does. */
export function outliveReader(): void {
  process.stdout.on('error', ({ code, message }: NodeJS.ErrnoException) => {
    if (code !== 'EPIPE') fail(`Cannot write the output: ${message}`);
  });
}

/** For commands that accept JVM flags, where commander cannot report a mistyped option. */
export function unknownOptionIn(args: readonly string[]): string {
  const unknown = args.find((word) => word.startsWith('--'));
  return unknown === undefined ? '' : `Unknown option "${unknown}"\n`;
}

/** For commander's `exitOverride`: usage errors exit with 2, because 1 reports a result. */
export function exitAfterUsage({ exitCode }: { readonly exitCode: number }): never {
  process.exit(exitCode === 0 ? 0 : EXIT_INVALID);
}

/** Runs a command. If it throws, prints the error and sets the exit code. */
export async function endWith(exitCode: number, run: () => unknown): Promise<void> {
  try {
    await run();
  } catch (error) {
    printToStderr((error as Error).message);
    // Keep the exit code if a signal handler has already set one.
    process.exitCode ||= exitCode;
  }
}
