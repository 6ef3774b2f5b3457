/** What a command over trees ran into, as a person can use it. */

import { isZooKeeperError } from '@zabra/client';

const IN_MULTI = /^Cannot run the multi: operation \d+ of \d+: c/;

export function hasCode(error: unknown, code: string): boolean {
  return isZooKeeperError(error) && error.code === code;
}

/** Throws it again, with what helps. */
export function sayClearly(error: unknown): never {
  if (!isZooKeeperError(error)) throw error;
  const message = error.message.replace(IN_MULTI, 'C');
  const remedy = error.code === 'NOAUTH' ? '. Say who you are by --auth digest:USER:PASSWORD' : '';
  throw new Error(message + remedy, { cause: error });
}
