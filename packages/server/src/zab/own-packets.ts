/**
 * Defines the packets that only Zabra members exchange. They are never sent to Apache members,
 * which would log the unknown type and continue.
 *
 *   PREPARE             The leader asks a follower to prepare to become the next leader. No data.
 *   READY               The follower replies to PREPARE. No data.
 *   HAND_OVER           The leader tells all learners which server leads next. The packet has the
 *                       zxid of the last transaction. Data: long sid.
 *   SESSION_MOVED       The leader tells a learner that a session has moved to another server.
 *                       Data: long session.
 *   REQUEST_LEADERSHIP  A follower asks the leader to transfer leadership to it. No data.
 *   KEPT_SESSION        A learner reports that a client stayed connected during a leadership
 *                       transfer. The leader replies with REVALIDATE. The reply is false if another
 *                       server now owns the session. Data: long session.
 *   HEADROOM            A follower reports which kinds of writes it lacks resources for. It also
 *                       reports how many more bytes it can store (ADR 33). Data: int, long bytes.
 *   REFUSALS            The leader tells a learner which kinds of writes are refused. Data: int.
 *   DIGEST              The leader sends the digest that its tree has at the packet's zxid. It does
 *                       so before NEWLEADER, and when two trees differ. The learner replies with
 *                       its own digest. Data: see `testimony`.
 *   DIVERGED            The leader tells a learner that the learner's tree is wrong. No data.
 *   COMMIT_RANGE        The leader commits all proposals up to the packet's zxid. No data.
 *
 * All packets except DIGEST and DIVERGED are sent only after UPTODATE. Like a leader, a follower
 * sends HAND_OVER, SESSION_MOVED and REFUSALS to its observers and accepts KEPT_SESSION from them.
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
  COMMIT_RANGE: 0x5a0b,
} as const;

export type OwnPacket = (typeof OwnPacket)[keyof typeof OwnPacket];

const TYPES: ReadonlySet<number> = new Set(Object.values(OwnPacket));

export function isOwnPacket(type: number): boolean {
  return TYPES.has(type);
}
