/**
 * OtherHistories: which history the other members have, and since when clients have written to it,
 * as far as their votes tell. New servers, and those whose volumes came back empty, are a majority
 * at times. They must not begin a history of their own while one member has data, and they give
 * theirs up for it as long as no client has written to it (ADR 25).
 */

import { epochOf, ServerState, SID_NONE, ZXID_NONE } from '@zabra/protocol';
import type { Vote } from './vote.ts';

export interface ToldHistory {
  /** Given when it began; 0 where that is not known. */
  readonly id: number;
  /** Zxid of the oldest write of a client; 0 for none, `SINCE_NEVER` without any history. */
  readonly since: number;
}

export const SINCE_NEVER = ZXID_NONE;

export class OtherHistories {
  /** By sid. */
  readonly #told = new Map<number, ToldHistory>();
  /** What each member that was heard in this election calls its history; 0 for none. */
  readonly #ids = new Map<number, number>();

  /** An election begins. */
  onLooking(): void {
    this.#ids.clear();
  }

  /**
   * `told` is null for a member that does not tell, as Apache's: its vote for itself tells a part.
   * True when somebody has data that was not known.
   */
  onVote(sid: number, vote: Vote, told: ToldHistory | null): boolean {
    this.#ids.set(sid, told?.id ?? 0);
    const history = told ?? historyOfVote(sid, vote);
    const before = this.#told.get(sid);
    if (history === null || (history.since === before?.since && history.id === before.id)) {
      return false;
    }
    this.#told.set(sid, history);
    return history.since > 0;
  }

  /** An epoch serves: who had nothing when it was elected has everything now, or is away. */
  onServing(): void {
    for (const [sid, { since }] of this.#told) if (since <= 0) this.#told.delete(sid);
  }

  hasData(sid: number): boolean {
    return (this.#told.get(sid)?.since ?? 0) > 0;
  }

  /** It was heard in this election, and knows no id of its history. */
  knowsNoId(sid: number): boolean {
    return this.#ids.get(sid) === 0;
  }

  /** It has no part of the history `id`: none at all, or another one, with nothing in it. */
  isWithout(sid: number, id: number): boolean {
    const told = this.#told.get(sid);
    if (told === undefined || told.since > 0) return false;
    return told.since === SINCE_NEVER || isOther(told.id, id);
  }

  /**
   * A member with data of another history than ours, which nobody has written to, has that `id` and
   * ends at `lastZxid`; SID_NONE for nobody. Where an id is not known, only what cannot be one
   * history counts as two.
   */
  strangerTo(id: number, lastZxid: number): number {
    for (const [sid, told] of this.#told) {
      if (told.since <= 0) continue;
      if (told.id === 0 || id === 0 ? isContradiction(told.since, lastZxid) : told.id !== id) {
        return sid;
      }
    }
    return SID_NONE;
  }
}

function isOther(one: number, other: number): boolean {
  return one !== 0 && other !== 0 && one !== other;
}

/** Only a server alone writes in epoch 0; and up to our last transaction nobody has written. */
function isContradiction(since: number, lastZxid: number): boolean {
  const epoch = epochOf(since);
  return epoch === 0 || (epoch === epochOf(lastZxid) && since <= lastZxid);
}

function historyOfVote(sid: number, vote: Vote): ToldHistory | null {
  const { state, leader, zxid, peerEpoch } = vote;
  if (state !== ServerState.LOOKING || leader !== sid) return null;
  if (zxid <= 0 && peerEpoch <= 0) return { id: 0, since: SINCE_NEVER };
  return zxid > 0 && epochOf(zxid) === 0 ? { id: 0, since: zxid } : null;
}
