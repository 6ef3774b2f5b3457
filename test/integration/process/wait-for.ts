/** Waits for a condition with a deadline, so that tests need no fixed sleeps. */

import { runningMs } from './running-clock.ts';

export class DeadlineError extends Error {}

/** Resolves with the first result that is neither undefined, null nor false. */
export async function waitFor<T>(
  what: string,
  timeoutMs: number,
  condition: () => T | Promise<T>,
  everyMs = 20,
): Promise<NonNullable<T>> {
  const endMs = runningMs() + timeoutMs;
  let last: unknown;
  for (;;) {
    try {
      const found = await condition();
      if (found !== undefined && found !== null && found !== false) return found as NonNullable<T>;
      last = found;
    } catch (error) {
      last = error;
    }
    if (runningMs() > endMs) {
      throw new DeadlineError(`Waited ${timeoutMs} ms for ${what}; last result: ${String(last)}`);
    }
    await new Promise((resolve) => setTimeout(resolve, everyMs));
  }
}
