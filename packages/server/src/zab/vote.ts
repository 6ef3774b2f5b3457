/**
 * Defines the votes of fast leader election and their order (quorum-protocol.md 3.2). Votes are
 * compared by epoch, then zxid, then sid. A notification on the wire is a vote with additional
 * fields.
 */

import { ServerState } from '@zabra/protocol';

export interface Vote {
  /** The sender's state. */
  readonly state: ServerState;
  /** The proposed or followed leader; `SID_NONE` from a server that does not vote. */
  readonly leader: number;
  readonly zxid: number;
  /** The round, which is the sender's logical clock. */
  readonly electionEpoch: number;
  /** currentEpoch of the proposed leader. */
  readonly peerEpoch: number;
}

/** True when the first (epoch, zxid, sid) wins strictly over the second. */
export function isBetter(
  epoch: number,
  zxid: number,
  sid: number,
  thanEpoch: number,
  thanZxid: number,
  thanSid: number,
): boolean {
  if (epoch !== thanEpoch) return epoch > thanEpoch;
  if (zxid !== thanZxid) return zxid > thanZxid;
  return sid > thanSid;
}

/** Compares all fields, as required while a member is LOOKING. */
export function sameLookingVote(a: Vote, b: Vote): boolean {
  return (
    a.leader === b.leader &&
    a.zxid === b.zxid &&
    a.electionEpoch === b.electionEpoch &&
    a.peerEpoch === b.peerEpoch
  );
}

/**
 * While a member is LOOKING, all fields are compared. Settled members may have learned of their
 * leader in different rounds (scenario S19), so only the leader is compared, plus its epoch outside
 * our own round.
 */
export function supports(other: Vote, vote: Vote, epochCounts: boolean): boolean {
  if (other.state === ServerState.LOOKING || vote.state === ServerState.LOOKING) {
    return sameLookingVote(other, vote);
  }
  return other.leader === vote.leader && (!epochCounts || other.peerEpoch === vote.peerEpoch);
}
