/**
 * Encodes and decodes the declaration: a few bytes by which a member announces that it runs Zabra
 * and which version of Zabra's protocol extensions it supports. These bytes are appended to
 * FOLLOWERINFO, OBSERVERINFO, LEADERINFO and each election notification. Apache members ignore
 * trailing bytes. A member that sends no declaration is treated as an Apache server, with all of
 * Apache's known bugs.
 *
 *   declaration = int magic "ZABR", int version
 *
 * A member supports everything up to its declared version and is never sent anything newer, so two
 * members use the lower of their versions (ADR 19). Unknown bytes after the declaration belong to
 * later versions and are skipped. Each version adds the following:
 *
 *   1  The declaration itself. TRUNC is supported, and the leader describes a state exactly.
 *   2  The packets for leadership transfer (`own-packets`), pause lengths in PINGs (`heartbeat`),
 *      and the declaration in notifications.
 *   3  In notifications, `string proposed` follows the declaration: the text of an uncommitted
 *      configuration, usually empty (`peer/member/pending-config`). Learners report the
 *      sessions that stayed connected during a leadership transfer, so that observers that are
 *      served by followers keep their clients too.
 *   4  In notifications, `zxid since, long id` follow. They describe the sender's history
 *      (`other-histories`). In LEADERINFO, that id follows the declaration. DIFF and TRUNC identify
 *      the last transaction that the leader and the learner share (`match-point`).
 *   5  In notifications, `zxid gap` follows (`peer/member/candidacy`). DIGEST and DIVERGED are
 *      added. SNAP carries the digests of the leader's tree (`testimony`).
 *   6  The packets HEADROOM and REFUSALS.
 */

import type { JuteReader, JuteWriter } from '@zabra/protocol';

/** "ZABR" */
const MAGIC = 0x5a414252;

/** Incremented for each protocol extension between Zabra members. */
export const ZABRA_VERSION = 6;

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
