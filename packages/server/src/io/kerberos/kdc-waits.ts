/**
 * Tracks a client's pending requests to the Kerberos KDC, so that a finished command can exit. The
 * GSSAPI library cannot cancel a request, and Node waits for the request's thread even in
 * `process.exit`. If a request is still pending when the command finishes, this module therefore
 * terminates the process without waiting for threads.
 */

import process from 'node:process';

/** Ends the process without waiting for threads; null while no request is in flight. */
let exitAtOnce: ((code: number) => void) | null = null;

/** Requests must not overlap. */
export async function waitForKdc<T>(
  request: () => Promise<T>,
  exit: (code: number) => void,
): Promise<T> {
  exitAtOnce = exit;
  try {
    return await request();
  } finally {
    exitAtOnce = null;
  }
}

/** Call this when a command has finished. Does nothing unless a request is still in flight. */
export async function exitIfWaitingForKdc(): Promise<void> {
  const exit = exitAtOnce;
  if (exit === null) return;
  for (const stream of [process.stdout, process.stderr]) {
    await new Promise((resolve) => {
      stream.write('', resolve);
    });
  }
  // Added last, so that all other listeners run first.
  process.once('exit', exit);
  process.exit();
}
