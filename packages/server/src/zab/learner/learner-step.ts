/**
 * Defines the steps that a learner goes through from connecting to serving clients, and the Zab
 * phases that they belong to (quorum-protocol.md 6 and 8.1). Each step is named after the event
 * that the learner is waiting for.
 */

export type LearnerPhase = 'connecting' | 'discovery' | 'synchronization' | 'broadcast' | 'over';

/** The steps in order. A learner may reconnect once to request a snapshot. */
export type LearnerStep =
  | 'connecting'
  | 'hello' // FOLLOWERINFO sent, LEADERINFO awaited
  | 'promising' // acceptedEpoch is being stored
  | 'op' // ACKEPOCH sent, DIFF, TRUNC or SNAP awaited
  | 'truncating'
  | 'snapshot' // the body of SNAP is coming
  | 'installing' // the snapshot is being stored
  | 'history' // PROPOSAL and COMMIT up to NEWLEADER
  | 'disputing' // our digest is not the leader's: its verdict is awaited
  | 'syncing-log' // NEWLEADER came: history to disk
  | 'storing-epoch' // then currentEpoch
  | 'acked' // ACK(e:0) sent, UPTODATE awaited
  | 'serving'
  | 'over';

export const phaseOf: Readonly<Record<LearnerStep, LearnerPhase>> = {
  connecting: 'connecting',
  hello: 'discovery',
  promising: 'discovery',
  op: 'synchronization',
  truncating: 'synchronization',
  snapshot: 'synchronization',
  installing: 'synchronization',
  history: 'synchronization',
  disputing: 'synchronization',
  'syncing-log': 'synchronization',
  'storing-epoch': 'synchronization',
  acked: 'synchronization',
  serving: 'broadcast',
  over: 'over',
};

/** True after ACK(e:0), when the shorter timeout applies and logged proposals are acknowledged. */
export function isSynchronised(step: LearnerStep): boolean {
  return step === 'acked' || step === 'serving';
}

/**
 * Why a learner must not follow a leader of that epoch, or null. `askedEpoch` is the epoch in which
 * it claimed an empty history to get a snapshot, or -1. It must not make that claim in any other
 * epoch, because a new leader learns from its quorum who is ahead of it.
 */
export function objectionToEpoch(
  epoch: number,
  acceptedEpoch: number,
  askedEpoch: number,
): string | null {
  if (epoch < acceptedEpoch) {
    return `its epoch ${epoch} is below ${acceptedEpoch}, the last epoch that this server accepted`;
  }
  if (askedEpoch < 0 || askedEpoch === epoch) return null;
  return `the epoch changed from ${askedEpoch} to ${epoch} after this server requested a snapshot`;
}
