/**
 * Decides whether another server's history is *foreign*: it is not ours, although its zxids may fit
 * (ADR 25 and 46). Zxids are reused after a restore, and after most members have lost their
 * disks. This file has every rule for that question, by the evidence that is at hand. It has no
 * state, and what follows from the verdict is up to the caller.
 *
 * Evidence can only prove a history foreign. Whatever is unknown counts in its favor.
 */

import { epochOf, zxidToHex } from '@zabra/protocol';
import { isRestoredHistory, recoveryTimeMs } from './history-id.ts';

/** The history IDs of this server and of the other one; 0 for an unknown ID. */
interface Ids {
  readonly ownId: number;
  readonly id: number;
}

/** What a member has said about its history in a vote. */
interface VoteEvidence extends Ids {
  readonly kind: 'vote';
  /** The zxid of its oldest client write; not positive if there is none. */
  readonly since: number;
  /** A zxid up to which our history is known to have no client write, or null. */
  readonly unwrittenZxid: number | null;
}

/** A learner's currentEpoch, seen by a leader whose own epoch a quorum has accepted. */
interface EpochEvidence {
  readonly kind: 'epoch';
  readonly ownEpoch: number;
  readonly epoch: number;
}

/** The last transaction that both servers should have (`match-point.ts`); null if unknown. */
interface MatchPoints {
  readonly zxid: number;
  readonly ownPoint: Uint8Array | null;
  readonly point: Uint8Array | null;
}

/** A leader continues our log. */
interface DiffEvidence extends MatchPoints, Ids {
  readonly kind: 'DIFF';
}

/** A leader asks us to truncate our log after `zxid`. */
interface TruncEvidence extends MatchPoints {
  readonly kind: 'TRUNC';
  readonly ownId: number;
  /** The zxid of our oldest client write, or 0. */
  readonly writtenSince: number;
  readonly committedZxid: number;
  readonly lastLoggedZxid: number;
  readonly mayHaveRunStandalone: boolean;
}

/** A leader announces a snapshot. */
interface SnapEvidence extends Ids {
  readonly kind: 'SNAP';
}

/** That snapshot has arrived. */
interface TreeEvidence {
  readonly kind: 'tree';
  readonly zxid: number;
  /** The last of our transactions that is certainly committed. */
  readonly committedZxid: number;
  /** False if its oldest znode shows that it cannot descend from our tree. */
  readonly mayDescend: boolean;
}

export type Evidence =
  VoteEvidence | EpochEvidence | DiffEvidence | TruncEvidence | SnapEvidence | TreeEvidence;

const OTHER_ID = 'its history has another ID';

/** Returns what proves that the other server's history is foreign, or null. */
export function whyForeign(evidence: Evidence): string | null {
  switch (evidence.kind) {
    case 'vote':
      return byVote(evidence);
    case 'epoch':
      return byEpoch(evidence);
    case 'DIFF':
      return byRestoredId(evidence) ?? byMatchPoints(evidence);
    case 'TRUNC':
      return byTruncation(evidence);
    case 'SNAP':
      return bySnapshotId(evidence);
    default:
      return byTree(evidence);
  }
}

export function isForeign(evidence: Evidence): boolean {
  return whyForeign(evidence) !== null;
}

function byVote({ ownId, id, since, unwrittenZxid }: VoteEvidence): string | null {
  if (ownId !== 0 && id !== 0) return id === ownId ? null : OTHER_ID;
  if (since <= 0 || unwrittenZxid === null) return null;
  // Only a standalone server writes in epoch 0.
  const epoch = epochOf(since);
  const isLacking = epoch === 0 || (epoch === epochOf(unwrittenZxid) && since <= unwrittenZxid);
  return isLacking ? `its client write ${zxidToHex(since)} is not in our history` : null;
}

function byEpoch({ ownEpoch, epoch }: EpochEvidence): string | null {
  return epoch > ownEpoch ? `its history of epoch ${epoch} is from another ensemble` : null;
}

/** Different backups are restored at the same zxid, where there is no transaction to compare. */
function byRestoredId({ ownId, id }: Ids): string | null {
  return isRestoredHistory(ownId) && id !== 0 && id !== ownId ? OTHER_ID : null;
}

function byMatchPoints({ zxid, ownPoint, point }: MatchPoints): string | null {
  if (ownPoint === null || point === null) return null;
  const isSame = ownPoint.every((byte, index) => byte === point[index]);
  return isSame ? null : `its transaction ${zxidToHex(zxid)} differs from ours`;
}

function byTruncation(evidence: TruncEvidence): string | null {
  const { zxid, committedZxid, lastLoggedZxid, ownId, ownPoint, point } = evidence;
  if (zxid < Math.min(committedZxid, lastLoggedZxid)) {
    return `it asks to undo committed transactions, up to zxid 0x${zxidToHex(committedZxid)}`;
  }
  if (evidence.mayHaveRunStandalone && zxid < lastLoggedZxid) {
    return 'it asks to undo transactions that a standalone server may have acknowledged';
  }
  if (ownPoint !== null && point !== null) return byMatchPoints(evidence);
  // A copy of a member's files, such as a backup, does not record what was committed.
  const isAllUndone = ownId === 0 && evidence.writtenSince > Math.max(zxid, 0);
  return isAllUndone ? 'it asks to undo all client writes' : null;
}

function bySnapshotId({ ownId, id }: SnapEvidence): string | null {
  // Files without an ID may hold the transactions that the recovery has lost.
  if (ownId === 0) return recoveryTimeMs(id) === null ? null : 'it was recovered after a loss';
  return id === 0 || id === ownId ? null : OTHER_ID;
}

function byTree({ zxid, committedZxid, mayDescend }: TreeEvidence): string | null {
  if (committedZxid > zxid) return 'its snapshot lacks committed transactions';
  return mayDescend ? null : 'its snapshot does not descend from our tree';
}
