/**
 * The declaration by which Zabra members recognize each other: trailing bytes in FOLLOWERINFO,
 * OBSERVERINFO, LEADERINFO and each election notification. Apache members ignore trailing bytes. A
 * member without a declaration is treated as an Apache server, with all its known bugs.
 *
 *   declaration = int magic "ZABR", int version
 *
 * A member supports everything up to its declared version and is never sent anything newer, so two
 * members use the lower of their versions (ADR 19). Unknown bytes after the declaration belong to
 * later versions and are skipped.
 *
 *   1  the declaration itself; TRUNC is supported; the leader's description of a state is exact
 *   2  the packets for leadership transfer (`own-packets`), pause lengths in PINGs (`heartbeat`),
 *      the declaration in notifications
 *   3  after the declaration in notifications: `string proposed`, the text of an uncommitted
 *      configuration, usually empty (`peer/member/pending-config`); kept sessions are reported,
 *      so that a leadership transfer keeps the clients of observers behind followers
 *   4  after that: `zxid since, long id` of the sender's history (`other-histories`), and the id
 *      after the declaration in LEADERINFO; DIFF and TRUNC carry the `joint` of two histories
 *   5  after that in notifications: `zxid gap` (`peer/member/candidacy`); DIGEST and DIVERGED;
 *      SNAP carries the leader's `testimony`
 *   6  HEADROOM and REFUSALS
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
