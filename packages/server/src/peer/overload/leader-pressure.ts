/**
 * Decides, on the leader, which classes of writes the ensemble refuses (ADR 49). Members that do
 * not report their room, such as Apache servers, are assumed to have enough. The others report only
 * once they serve, so a term begins with the previous leader's refusals of growth and updates.
 *
 * - Memory: data cannot be evicted, so any voter that is out of memory stops its growth.
 * - Disk: the leader and a quorum must have room. One full disk is enough if the others are
 *   probably about to fill too. A leader whose disk alone stays full transfers leadership.
 */

import { Demand, OUT_OF_MEMORY } from '../../ops/demand.ts';
import { GRACE_MS, PATIENCE_MS, REPEAT_MS } from '../../ops/base/tuning.ts';
import type { LearnerHandler } from '../../zab/leader/learner-handler.ts';
import type { Slack } from '../../zab/own-packets.ts';
import { hasQuorumOfAll, isVoterOfAny, type QuorumVerifier } from '../../zab/quorum-verifier.ts';
import type { Overload } from './overload.ts';
import { Level, UPDATES } from './pressure.ts';

export interface Electorate {
  readonly sid: number;
  readonly verifiers: readonly QuorumVerifier[];
  /** Returns why the transfer of leadership is impossible, or null. */
  transferTo(sid: number): string | null;
}

export class LeaderPressure {
  readonly #own: Overload;
  readonly #electorate: Electorate;
  #version = -1;
  /** When a quorum was last full, or this server's disk low. */
  #shortMs = Number.NEGATIVE_INFINITY;
  /** When to transfer leadership; null unless a follower could accept what this server refuses. */
  #transferAtMs: number | null = null;
  #objection: string | null = null;
  /** The previous leader's refusals, which stand until the followers can have reported. */
  #inherited: readonly [refusals: number, untilMs: number] | null = null;

  constructor(own: Overload, electorate: Electorate) {
    this.#own = own;
    this.#electorate = electorate;
  }

  /** Once a turn. */
  tick(handlers: ReadonlyMap<unknown, LearnerHandler>): void {
    const own = this.#own;
    for (const { headroom } of handlers.values()) {
      if (headroom.atCost !== null) continue;
      headroom.atCost = own.writes.appliedCost;
      this.#version = -1;
    }
    if (this.#version === own.version) return;
    this.#version = own.version;
    const learners = [...handlers.values()].filter(({ state }) => state === 'broadcast');
    const { verifiers } = this.#electorate;
    const followers = learners.filter((one) => !one.isObserver && isVoterOfAny(verifiers, one.sid));
    this.#decide(followers);
    for (const learner of learners) learner.tellRefusals(own.writes.refusals);
    this.#makeWay(own.disk.level >= Level.FULL ? this.#successorOf(followers) : null);
  }

  #decide(followers: readonly LearnerHandler[]): void {
    const { writes, ownRefusals, slackBytes, disk, ledger } = this.#own;
    const [before, untilMs] = (this.#inherited ??= [writes.refusals, ledger.nowMs + PATIENCE_MS]);
    let refusals = ownRefusals | (ledger.nowMs < untilMs ? before & (Demand.GROWING | UPDATES) : 0);
    // Without a quorum nothing commits anyway, and a lack of space would be the wrong reason.
    for (const demand of this.#isQuorum(followers) ? Object.values(Demand) : []) {
      const able = followers.filter(({ headroom }) => (headroom.refusals & demand) === 0);
      if (!this.#isQuorum(able)) refusals |= demand;
    }
    // Disks of equal size differ in free space, depending on each member's snapshots and purges.
    if ((refusals & Demand.GROWING) !== 0 || disk.level > Level.AMPLE) this.#shortMs = ledger.nowMs;
    const areAllShort = ledger.nowMs <= this.#shortMs + (disk.retainCount > 0 ? REPEAT_MS : 0);
    for (const { headroom } of followers) {
      // A single member never blocks deletes or locks.
      if (areAllShort) refusals |= headroom.refusals & UPDATES;
      if ((headroom.refusals & OUT_OF_MEMORY) !== 0) refusals |= Demand.GROWING;
    }
    if ((refusals & UPDATES) !== 0) refusals |= Demand.GROWING;
    refusals = writes.withRationed(refusals);
    const short = followers.filter(({ headroom }) => headroom.refusals !== 0).map(({ sid }) => sid);
    if (ownRefusals !== 0) short.push(this.#electorate.sid);
    const who = `memory or disk is full on server ${short.sort((a, b) => a - b).join(', ')}`;
    const ofFollowers = this.#costMax(followers, 'slackBytes', areAllShort);
    const costMax = Math.min(writes.appliedCost + slackBytes, ofFollowers);
    writes.decide(refusals, who, costMax, this.#costMax(followers, 'logSlackBytes', areAllShort));
  }

  /** The voter with the most room, if the followers that have reported room form a quorum. */
  #successorOf(followers: readonly LearnerHandler[]): number | null {
    const { verifiers } = this.#electorate;
    const sids = followers
      .filter(({ headroom }) => Number.isFinite(headroom.slackBytes) && headroom.refusals === 0)
      .sort((a, b) => b.headroom.slackBytes - a.headroom.slackBytes)
      .map(({ sid }) => sid);
    if (!hasQuorumOfAll(verifiers, (sid) => sids.includes(sid))) return null;
    return sids.find((sid) => verifiers.every((verifier) => verifier.weightOf(sid) > 0)) ?? null;
  }

  /** First leaves time for a purge to free the disk. */
  #makeWay(successorSid: number | null): void {
    const { ledger, log } = this.#own;
    this.#transferAtMs =
      successorSid === null ? null : (this.#transferAtMs ?? ledger.nowMs + GRACE_MS);
    if (successorSid === null || ledger.nowMs < (this.#transferAtMs ?? 0)) return;
    this.#transferAtMs = null;
    const objection = this.#electorate.transferTo(successorSid);
    if (objection !== null && objection === this.#objection) return;
    this.#objection = objection;
    const outcome =
      objection === null
        ? 'Transferring leadership'
        : `Cannot transfer leadership: ${objection}. Free some space, or stop this server`;
    log('warn', `The leader's disk is full, but its followers have space. ${outcome}`);
  }

  /** The highest cost that a quorum, or all followers, can take according to their reports. */
  #costMax(followers: readonly LearnerHandler[], slack: keyof Slack, needsAll: boolean): number {
    const of = ({ headroom }: LearnerHandler): number => (headroom.atCost ?? 0) + headroom[slack];
    const costs = [Number.POSITIVE_INFINITY, ...followers.map(of)].sort((a, b) => b - a);
    const isEnough = (cost: number) => this.#isQuorum(followers.filter((one) => of(one) >= cost));
    return (needsAll ? costs.at(-1) : costs.find(isEnough)) ?? Number.POSITIVE_INFINITY;
  }

  #isQuorum(followers: readonly LearnerHandler[]): boolean {
    const { sid: ownSid, verifiers } = this.#electorate;
    const has = (sid: number): boolean => sid === ownSid || followers.some((f) => f.sid === sid);
    return hasQuorumOfAll(verifiers, has);
  }
}
