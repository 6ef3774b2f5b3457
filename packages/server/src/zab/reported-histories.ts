/**
 * Prevents servers with empty disks from erasing the ensemble's data (ADR 25). If new or wiped
 * servers form a majority, they could elect a leader whose tree is empty.
 *
 * Each election vote therefore says whether its sender has data that clients wrote, and this file
 * tracks the members that have such data. Empty servers do not form an ensemble of their own
 * while they know of a member with data. If they discover that member only after forming one, and
 * no client has written to them yet, they discard their empty tree and copy the member's data.
 */

import { epochOf, ServerState, SID_NONE, ZXID_NONE } from '@zabra/protocol';
import { isForeign } from './foreign-history.ts';
import { supersedes } from './history-id.ts';
import type { Vote } from './vote.ts';

export interface ReportedHistory {
  /** The id assigned when the history began; 0 if unknown. */
  readonly id: number;
  /** The zxid of the oldest client write; 0 if there is none, `SINCE_NEVER` without any history. */
  readonly since: number;
}

export const SINCE_NEVER = ZXID_NONE;

export class ReportedHistories {
  /** The reported histories, by sid. */
  readonly #reported = new Map<number, ReportedHistory>();
  /** The history id of each member heard from in this election; 0 if it has none. */
  readonly #ids = new Map<number, number>();

  /** Called when an election starts. */
  onLooking(): void {
    this.#ids.clear();
  }

  /**
   * `told` is null for a member that does not report its history, such as an Apache member, whose
   * vote for itself gives partial information. Returns true if the vote reveals data that was not
   * known before.
   */
  onVote(sid: number, vote: Vote, told: ReportedHistory | null): boolean {
    this.#ids.set(sid, told?.id ?? 0);
    const history = told ?? historyOfVote(sid, vote);
    const before = this.#reported.get(sid);
    // A member that was empty has been synchronized since.
    if (before?.since === SINCE_NEVER && history === null && showsOwnHistory(sid, vote)) {
      this.#reported.delete(sid);
    }
    if (history === null || (history.since === before?.since && history.id === before.id)) {
      return false;
    }
    this.#reported.set(sid, history);
    return history.since > 0;
  }

  /** An epoch is serving, so members that were empty at the election are now in sync or absent. */
  onServing(): void {
    for (const [sid, { since }] of this.#reported) if (since <= 0) this.#reported.delete(sid);
  }

  hasData(sid: number): boolean {
    return (this.#reported.get(sid)?.since ?? 0) > 0;
  }

  idOf(sid: number): number {
    return this.#reported.get(sid)?.id ?? 0;
  }

  isKnown(sid: number): boolean {
    return this.#reported.has(sid);
  }

  forget(sid: number): void {
    this.#reported.delete(sid);
  }

  /**
   * Whether that member, as the leader, would replace our client data with data that the operator
   * has not chosen: it has a foreign history, which is not a later recovery or restore.
   */
  endangers(sid: number, own: ReportedHistory): boolean {
    const told = this.#reported.get(sid);
    if (told === undefined || own.since <= 0) return false;
    return isForeignTo(own.id, told) && !supersedes(told.id, own.id);
  }

  /** Whether the member was heard from in this election and has no history id. */
  knowsNoId(sid: number): boolean {
    return this.#ids.get(sid) === 0;
  }

  /**
   * Whether the member has no part of history `id`: it has no history, or a foreign, empty one.
   */
  isWithout(sid: number, id: number): boolean {
    const told = this.#reported.get(sid);
    if (told === undefined || told.since > 0) return false;
    return told.since === SINCE_NEVER || isForeignTo(id, told);
  }

  /**
   * Returns a member that has data from a foreign history, or SID_NONE. Our history has no client
   * writes, has this `id` and ends at `lastZxid`.
   */
  foreignMember(id: number, lastZxid: number): number {
    for (const [sid, told] of this.#reported) {
      if (told.since > 0 && isForeignTo(id, told, lastZxid)) return sid;
    }
    return SID_NONE;
  }
}

function isForeignTo(
  ownId: number,
  { id, since }: ReportedHistory,
  unwrittenZxid: number | null = null,
): boolean {
  return isForeign({ kind: 'vote', ownId, id, since, unwrittenZxid });
}

/** A member that proposes no other candidate votes with its own epoch. */
function showsOwnHistory(sid: number, { state, leader, peerEpoch }: Vote): boolean {
  return state === ServerState.LOOKING && (leader === sid || leader === SID_NONE) && peerEpoch > 0;
}

function historyOfVote(sid: number, vote: Vote): ReportedHistory | null {
  const { state, leader, zxid, peerEpoch } = vote;
  if (state !== ServerState.LOOKING || leader !== sid) return null;
  if (zxid <= 0 && peerEpoch <= 0) return { id: 0, since: SINCE_NEVER };
  return zxid > 0 && epochOf(zxid) === 0 ? { id: 0, since: zxid } : null;
}
