/**
 * Chooses whether a leader synchronizes a learner by DIFF, TRUNC or SNAP, given the learner's last
 * zxid and the recent transactions in the leader's memory. If the learner needs older transactions,
 * the result is `LOG`, which tells the caller to look for them in the log files.
 *
 * The rules are ZooKeeper's (quorum-protocol.md 7), with these differences:
 * - An Apache learner gets SNAP, which is always safe, instead of TRUNC. Only Zabra learners verify
 *   the result of a truncation.
 * - A learner also gets SNAP if it would have to truncate back to an earlier epoch, because its log
 *   might not contain the target zxid. A learner that keeps clients is asked to try, because a
 *   snapshot would disconnect them.
 * - A Zabra learner that reconnects keeps its uncommitted proposals of the current epoch, because
 *   the leader may already have counted the learner's ACKs.
 */

import { counterOf, epochOf, ZXID_NONE } from '@zabra/protocol';
import type { CommittedLog } from '../committed-log.ts';
import type { SyncKind } from './leader-host.ts';

/** `zxid` goes in the DIFF or TRUNC. History follows from index `from`, as PROPOSAL and COMMIT. */
export interface SyncPlan {
  /**
   * `LOG` means a DIFF from the log files if they contain the learner's last zxid, and else SNAP.
   */
  readonly kind: SyncKind | 'LOG';
  /** Unused for SNAP, which takes its zxid from the stream. */
  readonly zxid: number;
  readonly from: number;
}

export const SNAP_PLAN: SyncPlan = { kind: 'SNAP', zxid: -1, from: 0 };

/**
 * @param learnerZxid last zxid the learner has logged, from ACKEPOCH
 * @param lastProcessed the leader's own; e:0 or later once it is established
 * @param lastProposed the last of the outstanding proposals, or below `lastProcessed` for none
 * @param isTrusted false towards learners whose TRUNC is not trusted (scenario S2): SNAP instead
 * @param appliedZxid see `LearnerHost.appliedZxid`
 */
export function planSync(
  learnerZxid: number,
  lastProcessed: number,
  history: CommittedLog,
  lastProposed: number,
  isTrusted: boolean,
  appliedZxid: number = ZXID_NONE,
): SyncPlan {
  const empty = history.length === 0;
  const min = empty ? lastProcessed : history.minZxid;
  const max = empty ? lastProcessed : history.maxZxid;
  if (learnerZxid === lastProcessed) return diff(learnerZxid, history.length);
  if (isTrusted && learnerZxid > lastProcessed && isOutstanding(learnerZxid, lastProposed)) {
    return diff(learnerZxid, history.length);
  }
  if (isTrusted && learnerZxid > 0 && learnerZxid === history.baseZxid) {
    return diff(empty ? learnerZxid : max, 0);
  }
  const end = empty ? history.baseZxid : max;
  if (learnerZxid > end && keepsClients(appliedZxid, end)) {
    return { kind: 'TRUNC', zxid: end, from: history.length };
  }
  if (learnerZxid > max) {
    return isTrusted && counterOf(learnerZxid) !== 0 && sameEpoch(learnerZxid, max)
      ? { kind: 'TRUNC', zxid: max, from: history.length }
      : SNAP_PLAN;
  }
  // A learner that has no history, or claims so to request a snapshot, gets SNAP.
  if (empty || learnerZxid <= 0) return SNAP_PLAN;
  // Our history continues where the learner's ends, though the log does not reach back to it.
  if (learnerZxid + 1 === min && sameEpoch(learnerZxid, min)) return diff(max, 0);
  if (learnerZxid < min) return { kind: 'LOG', zxid: max, from: 0 };
  return walk(learnerZxid, max, history, isTrusted, appliedZxid);
}

/**
 * Handles a learner whose last zxid is within the history's range, but may not be in the history.
 */
function walk(
  learnerZxid: number,
  max: number,
  history: CommittedLog,
  isTrusted: boolean,
  appliedZxid: number,
): SyncPlan {
  const at = history.indexFrom(learnerZxid);
  if (history.at(at).zxid === learnerZxid) return diff(max, at + 1);
  // An epoch mark is not a transaction, so there is nothing to truncate.
  if (counterOf(learnerZxid) === 0) return diff(max, at);
  const previous = history.at(at - 1).zxid;
  return (isTrusted && sameEpoch(previous, learnerZxid)) || keepsClients(appliedZxid, previous)
    ? { kind: 'TRUNC', zxid: previous, from: at }
    : SNAP_PLAN;
}

/** Whether the learner has clients that a truncation to this transaction lets it keep. */
export function keepsClients(appliedZxid: number, zxid: number): boolean {
  return appliedZxid > 0 && appliedZxid <= zxid && counterOf(zxid) !== 0;
}

function isOutstanding(zxid: number, lastProposed: number): boolean {
  return zxid <= lastProposed && sameEpoch(zxid, lastProposed) && counterOf(zxid) !== 0;
}

function diff(zxid: number, from: number): SyncPlan {
  return { kind: 'DIFF', zxid, from };
}

function sameEpoch(a: number, b: number): boolean {
  return epochOf(a) === epochOf(b);
}
