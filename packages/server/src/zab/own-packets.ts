/**
 * Defines the packets that only Zabra members exchange. They are never sent to Apache members,
 * which would log the unknown type and continue.
 *
 *   PREPARE             leader to follower: prepare to lead next         no data
 *   READY               the follower's reply                             no data
 *   HAND_OVER           leader to all: the next leader, and the zxid of the last transaction
 *                                                                        data = long sid
 *   SESSION_MOVED       leader to learner: moved to another server       data = long session
 *   REQUEST_LEADERSHIP  follower to leader: requests a transfer          no data
 *   KEPT_SESSION        learner to leader: the client stayed connected during a transfer; the
 *                       reply is REVALIDATE, false if another server owns the session now
 *                                                                        data = long session
 *   HEADROOM            follower to leader: the kinds of writes that it lacks resources for, and
 *                       how many more bytes it can store (ADR 33)        data = int, long bytes
 *   REFUSALS            leader to learner: the kinds of writes refused   data = int
 *   DIGEST              leader to learner: the digest of its tree at that zxid, before NEWLEADER
 *                       and when trees differ; the learner replies with its own digest
 *                                                                        data = `testimony`
 *   DIVERGED            leader to learner: the learner's tree was found to be wrong
 *                                                                        no data
 *
 * All but the last two are sent only after UPTODATE. Like a leader, a follower sends HAND_OVER,
 * SESSION_MOVED and REFUSALS to its observers and accepts KEPT_SESSION from them.
 */

export const OwnPacket = {
  PREPARE: 0x5a01,
  READY: 0x5a02,
  HAND_OVER: 0x5a03,
  SESSION_MOVED: 0x5a04,
  REQUEST_LEADERSHIP: 0x5a05,
  KEPT_SESSION: 0x5a06,
  DIGEST: 0x5a07,
  DIVERGED: 0x5a08,
  HEADROOM: 0x5a09,
  REFUSALS: 0x5a0a,
} as const;

export type OwnPacket = (typeof OwnPacket)[keyof typeof OwnPacket];

const TYPES: ReadonlySet<number> = new Set(Object.values(OwnPacket));

export function isOwnPacket(type: number): boolean {
  return TYPES.has(type);
}
