/** Turns an error in a `zabra tree` command into a message for the user. */

import { isZooKeeperError } from '@zabra/client';

const IN_MULTI = /^Cannot run the multi: operation \d+ of \d+: c/;

export function hasCode(error: unknown, code: string): boolean {
  return isZooKeeperError(error) && error.code === code;
}

/** Rethrows the error with advice added. */
export function rethrowWithAdvice(error: unknown): never {
  if (!isZooKeeperError(error)) throw error;
  const message = error.message.replace(IN_MULTI, 'C');
  const remedy = error.code === 'NOAUTH' ? '. Authenticate with --auth digest:USER:PASSWORD' : '';
  throw new Error(message + remedy, { cause: error });
}
