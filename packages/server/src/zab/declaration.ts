/**
 * How members of our own kind know each other: trailing bytes behind what FOLLOWERINFO,
 * OBSERVERINFO, LEADERINFO and each notification of an election carry. Apache's members read their
 * record and ignore the rest, so who does not declare itself is treated as Java, with all its
 * known faults.
 *
 *   declaration = int magic "ZABR", int version
 *
 * Who declares a version understands all that came with it and before it, so two members speak as
 * the older one of them can: nobody is sent what came with a version above its own (ADR 19). Bytes
 * behind the declaration belong to later versions and are passed over.
 *
 *   1  the declaration itself; TRUNC is taken; what a leader says of a state is exact
 *   2  the packets of hand-over (`own-packets`), pauses in PINGs (`heartbeat`), the declaration in
 *      notifications
 *   3  behind the declaration in notifications: `string proposed`, the text of a configuration that
 *      waits for its commit, empty mostly (`peer/member/pending-config`); kept sessions are told,
 *      so that planned hand-over keeps the clients of observers behind followers
 *   4  behind that: `zxid since, long id` of the sender's history (`other-histories`), and the id
 *      behind the declaration in LEADERINFO; DIFF and TRUNC carry the `joint` of two histories
 *   5  behind that in notifications: `zxid gap` (`peer/member/candidacy`); DIGEST and DIVERGED;
 *      SNAP carries the leader's `testimony`
 *   6  HEADROOM and REFUSALS
 */

import type { JuteReader, JuteWriter } from '@zabra/protocol';

/** "ZABR" */
const MAGIC = 0x5a414252;

/** Raised when Zabra members agree on something new. */
export const ZABRA_VERSION = 6;

/** The version from which on a member has it. */
export const Since = {
  DECLARATION: 1,
  HAND_OVER: 2,
  FAST_DETECTION: 2,
  PENDING_CONFIG: 3,
  KEPT_SESSIONS: 3,
  TOLD_HISTORY: 4,
  JOINT: 4,
  DIGEST_CHECK: 5,
  HEADROOM: 6,
} as const;

const DECLARATION_BYTES = 8;

/** Nothing is written for version 0: so an Apache member is. */
export function declare(w: JuteWriter, version: number = ZABRA_VERSION): void {
  if (version < Since.DECLARATION) return;
  w.int(MAGIC);
  w.int(version);
}

/**
 * The version that the bytes behind a record declare, also one above ours; 0 for an Apache member.
 * A negative one is nobody's.
 */
export function readDeclaration(r: JuteReader): number {
  const isOurs = r.remaining() >= DECLARATION_BYTES && r.int() === MAGIC;
  return isOurs ? Math.max(0, r.int()) : 0;
}
