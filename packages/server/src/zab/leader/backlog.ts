/**
 * Holds the transactions of the current epoch that some learner has not been sent yet (ADR 52). All
 * learners of a leader, or of an observer master, share one backlog. It always holds the
 * uncommitted proposals. It holds committed ones only up to a limit, and a learner that lags by
 * more reads them from the log files (`learner-feed.ts`). What a leader has not synced yet cannot
 * be read there, and stays beyond the limit.
 *
 * Invariant: the zxids in `#held` are consecutive, and end at `lastProposed`.
 */

import { RingQueue } from '@zabra/protocol';
import { sizeOf } from '../committed-log.ts';
import type { Proposal } from '../proposal.ts';
import { backlogBytesOf } from '../queue-limits.ts';
import type { ZabLimits } from '../zab-limits.ts';

/** What a transaction takes beyond its own bytes: in a packet, in a log, or as an object. */
const OVERHEAD_BYTES = 64;

export function weightOf(proposal: Proposal): number {
  return sizeOf(proposal) + OVERHEAD_BYTES;
}

export class Backlog {
  lastProposed: number;
  lastCommitted: number;
  /** The weight of all transactions that were ever added. */
  addedBytes = 0;
  /** The weight of the committed transactions that are held. */
  committedBytes = 0;
  /** The weight of the other proposals. */
  uncommittedBytes = 0;
  readonly #limits: ZabLimits;
  readonly #held = new RingQueue<Proposal>();
  /** By zxid, the leader that each reconfiguration designated. The log does not record it. */
  readonly #designated = new Map<number, number>();

  /** The first transaction will follow `zxid`. */
  constructor(limits: ZabLimits, zxid: number) {
    this.#limits = limits;
    this.lastProposed = zxid;
    this.lastCommitted = zxid;
  }

  /** What is held beyond the limit, because it is not synced. */
  get excessBytes(): number {
    return Math.max(0, this.committedBytes - backlogBytesOf(this.#limits));
  }

  add(proposal: Proposal): void {
    this.#held.push(proposal);
    this.lastProposed = proposal.zxid;
    this.addedBytes += weightOf(proposal);
    this.uncommittedBytes += weightOf(proposal);
  }

  /** `leaderSid` is the leader after a reconfiguration, or -1 for any other transaction. */
  commit(proposal: Proposal, leaderSid: number): void {
    this.lastCommitted = proposal.zxid;
    this.committedBytes += weightOf(proposal);
    this.uncommittedBytes -= weightOf(proposal);
    if (leaderSid >= 0) this.#designated.set(proposal.zxid, leaderSid);
  }

  /** Returns null if the transaction is no longer held. */
  find(zxid: number): Proposal | null {
    return this.#held.peek(this.#held.length - 1 - (this.lastProposed - zxid)) ?? null;
  }

  /** The `leaderSid` with which the transaction was committed. */
  leaderAfter(zxid: number): number {
    return this.#designated.size === 0 ? -1 : (this.#designated.get(zxid) ?? -1);
  }

  /** The weight of the transactions after `zxid`, which must all be held. */
  bytesAfter(zxid: number): number {
    let bytes = 0;
    for (const proposal of this.#held) if (proposal.zxid > zxid) bytes += weightOf(proposal);
    return bytes;
  }

  /** Call once per turn. Forgets the commits that all learners know, and those beyond the limit. */
  trim(learners: Iterable<{ readonly knownZxid: number }>, syncedZxid = Infinity): void {
    if (this.committedBytes === 0) return;
    const bytesMax = backlogBytesOf(this.#limits);
    let knownZxid = this.lastCommitted;
    for (const learner of learners) knownZxid = Math.min(knownZxid, learner.knownZxid);
    for (let head = this.#held.peek(); head !== undefined; head = this.#held.peek()) {
      const isHeld = this.committedBytes <= bytesMax || head.zxid > syncedZxid;
      if (head.zxid > knownZxid && isHeld) break;
      this.committedBytes -= weightOf(head);
      this.#held.shift();
    }
    for (const zxid of this.#designated.keys()) {
      if (zxid <= knownZxid) this.#designated.delete(zxid);
    }
  }
}
