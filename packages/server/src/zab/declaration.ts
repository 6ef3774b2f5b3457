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
 * 1. Adds the marker. A leader may synchronize learners by TRUNC. The leader's snapshots contain
 * exactly the transactions up to their zxid.
 * 2. Adds the packets for leadership transfer (`own-packets.ts`), timeouts in PINGs
 * (`heartbeat.ts`), and the marker in election notifications.
 * 3. Adds the text of an uncommitted configuration (`string proposed`) to the end of notifications
 * (`peer/member/pending-config.ts`). Learners report which sessions stayed connected during a
 * leadership transfer, so that even an observer that is connected to a follower keeps its clients.
 * 4. Adds fields that detect unrelated transaction logs with the same zxids. Notifications carry
 * the zxid of the first client write (`since`) and the log's `id` (`other-histories.ts`).
 * LEADERINFO carries the same `id`. DIFF and TRUNC identify the last transaction that the leader
 * and the learner share (`match-point.ts`).
 * 5. Adds the packets DIGEST and DIVERGED, and the leader's tree digest in SNAP (`testimony.ts`).
 * Notifications carry `gap`, a zxid before which the sender may lack transactions
 * (`peer/member/candidacy.ts`).
 * 6. Adds the packets HEADROOM and REFUSALS, which report a lack of memory or disk space.
 * 7. Lets a learner keep its clients connected during an election. For this purpose, the leader
 * logs a transaction when a session moves away from a learner (`move-record.ts`). The leader's
 * PINGs report how long ago it last heard from the learner.
 * 8. Lets one ACK or COMMIT_RANGE cover all proposals up to its zxid (ADR 42).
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
