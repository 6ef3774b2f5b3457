/**
 * Checks that a request body consists of a path and one integer, usually a version. Several write
 * operations use this check to reject a malformed request before it gets a zxid.
 */

import type { JuteReader } from '@zabra/protocol';

export function skipPathAndInt(r: JuteReader): boolean {
  r.range();
  r.int();
  return !r.failed;
}
