/**
 * Provides assertions that stay enabled in production. A failed assertion is a bug in Zabra, and
 * the process must exit before it writes corrupt data. Do not use assertions for errors that the
 * protocol defines; those are integer error codes. This file has no dependencies.
 */

export class AssertionError extends Error {
  override readonly name = 'AssertionError';
}

export function assert(condition: unknown, message: string): asserts condition {
  if (!condition) throw new AssertionError(message);
}

/** For the last branch of an exhaustive switch: the compiler proves it is never reached. */
export function unreachable(value: never): never {
  throw new AssertionError(`Reached unreachable code with the value ${String(value)}`);
}
