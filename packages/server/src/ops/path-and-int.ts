/**
 * Checks that a request body consists of a path and one integer, usually a version. Several writes
 * have this format. A malformed write is rejected before it gets a zxid.
 */

import type { JuteReader } from '@zabra/protocol';

export function skipPathAndInt(r: JuteReader): boolean {
  r.range();
  r.int();
  return !r.failed;
}
