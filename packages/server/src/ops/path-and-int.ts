/**
 * Handles the most common request format: a path followed by one integer, usually a version. A
 * write's body is checked against this format before the write gets a zxid.
 */

import type { JuteReader } from '@zabra/protocol';

export function skipPathAndInt(r: JuteReader): boolean {
  r.range();
  r.int();
  return !r.failed;
}
