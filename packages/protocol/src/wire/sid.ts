/**
 * Encodes and decodes server IDs (sids). An ID is a long on the wire and a plain number in this
 * code, usually between 1 and 255. `SID_NONE` means a vote for no server, and `SID_ANONYMOUS` means
 * an observer that has no ID. See quorum-protocol.md 1.2 and 2.2.
 */

import { ZXID_MIN, zxidFrom } from '../base/zxid.ts';
import type { JuteReader } from './jute-reader.ts';
import type { JuteWriter } from './jute-writer.ts';

/** Long.MIN_VALUE, which a non-voting member sends as the leader in its vote. Equals ZXID_MIN. */
export const SID_NONE = ZXID_MIN;

/** Long.MAX_VALUE, sent by an observer without an ID. The accepting server assigns it one. */
export const SID_ANONYMOUS = Number.MAX_SAFE_INTEGER;

/** Exact from -1 to 2^53 - 2; bigger values read as SID_ANONYMOUS, smaller ones as SID_NONE. */
export function readSid(r: JuteReader): number {
  r.long();
  return zxidFrom(r.hi, r.lo);
}

export function writeSid(w: JuteWriter, sid: number): void {
  if (sid === SID_ANONYMOUS) w.long(0x7fffffff, -1);
  else w.zxid(sid);
}
