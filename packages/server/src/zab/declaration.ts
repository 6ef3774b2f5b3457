/**
 * Encodes and decodes the version marker by which Zabra servers recognize each other. The code
 * calls this marker the declaration. The marker is appended to FOLLOWERINFO, OBSERVERINFO,
 * LEADERINFO and election notifications. Apache servers ignore it there. A server that sends no
 * marker is treated as an Apache server.
 *
 *   declaration = int magic "ZABR", int version
 *
 * Two servers use the lower of their versions, and skip trailing bytes that they do not know (ADR
 * 19). The versions are:
 *
 * 1. The marker is introduced. A leader may synchronize learners by TRUNC. The leader's snapshots
 * match their zxid exactly.
 * 2. The packets for leadership transfer are added (`own-packets.ts`). PINGs carry timeouts
 * (`heartbeat.ts`), and notifications carry the marker.
 * 3. Notifications end with `string proposed`, the text of an uncommitted configuration
 * (`peer/member/pending-config.ts`). Learners report which sessions stayed connected during a
 * leadership transfer. This lets an observer keep its clients even if the observer is connected to
 * a follower.
 * 4. Notifications gain the fields `since` (a zxid) and `id`, which identify the sender's history
 * (`other-histories.ts`). LEADERINFO adds the same `id`. DIFF and TRUNC identify the last
 * transaction that the leader and the learner share (`match-point.ts`).
 * 5. Notifications gain the field `gap`, a zxid before which the sender may lack transactions
 * (`peer/member/candidacy.ts`). The packets DIGEST and DIVERGED are added, and SNAP carries the
 * leader's tree digest (`testimony.ts`).
 * 6. The packets HEADROOM and REFUSALS are added. They report a lack of memory or disk space.
 * 7. The leader logs a transaction when a session moves away from a learner (`move-record.ts`), so
 * the learner may keep its clients through an election. The leader's PINGs report how long ago the
 * leader last heard from the learner.
 * 8. One ACK or COMMIT_RANGE covers all proposals up to its zxid (ADR 42).
 */

import type { JuteReader, JuteWriter } from '@zabra/protocol';

/** "ZABR" */
const MAGIC = 0x5a414252;

/** Incremented for each protocol extension between Zabra members. */
export const ZABRA_VERSION = 8;

/** The version that introduced each feature. */
export const Since = {
  DECLARATION: 1,
  HAND_OVER: 2,
  FAST_DETECTION: 2,
  PENDING_CONFIG: 3,
  KEPT_SESSIONS: 3,
  TOLD_HISTORY: 4,
  MATCH_POINT: 4,
  DIGEST_CHECK: 5,
  HEADROOM: 6,
  MOVE_RECORDS: 7,
  RANGES: 8,
} as const;

const DECLARATION_BYTES = 8;

/** Writes nothing for version 0, like an Apache member. */
export function declare(w: JuteWriter, version: number = ZABRA_VERSION): void {
  if (version < Since.DECLARATION) return;
  w.int(MAGIC);
  w.int(version);
}

/**
 * Returns the version declared after a record, which may be above ours; 0 for an Apache member.
 * Negative versions are invalid.
 */
export function readDeclaration(r: JuteReader): number {
  const isOurs = r.remaining() >= DECLARATION_BYTES && r.int() === MAGIC;
  return isOurs ? Math.max(0, r.int()) : 0;
}
