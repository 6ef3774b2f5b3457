/**
 * Decides, on the leader, which kinds of writes the ensemble refuses for lack of memory or disk
 * space (ADR 33). A write is accepted only if both the leader and a quorum of members have room for
 * it. Members that do not report their free space, such as Apache servers, are assumed to have
 * room.
 *
 * Normally, one follower with a full disk therefore does not block writes. The exception is when
 * the other members are probably running out of space too, for example when the leader's disk is
 * low and autopurge is off. One full disk is then enough to refuse most writes, but not deletes.
 */

import { Demand } from '../../ops/demand.ts';
import type { LearnerHandler } from '../../zab/leader/learner-handler.ts';
import { hasQuorumOfAll, type QuorumVerifier } from '../../zab/quorum-verifier.ts';
import type { Headroom } from './headroom.ts';

/** Writes that only enlarge the log. A single member never blocks deletes or the reserve. */
const LOG_DEMANDS = Demand.BULKY | Demand.NEUTRAL;

export interface Electorate {
  readonly sid: number;
  readonly verifiers: readonly QuorumVerifier[];
}

export class QuorumHeadroom {
  /** While the leader is full: a follower that could accept all writes as leader, or null. */
  successorSid: number | null = null;
  readonly #own: Headroom;
  readonly #electorate: Electorate;
  /** The running cost at which each follower's reported slack is used up. */
  readonly #costsMax = new WeakMap<LearnerHandler, number>();
  #version = -1;

  constructor(own: Headroom, electorate: Electorate) {
    this.#own = own;
    this.#electorate = electorate;
  }

  /** Once a turn. */
  tick(handlers: ReadonlyMap<unknown, LearnerHandler>): void {
    const own = this.#own;
    for (const handler of handlers.values()) {
      const { headroom } = handler;
      if (!headroom.isNew) continue;
      headroom.isNew = false;
      this.#costsMax.set(handler, own.appliedCost + headroom.slackBytes);
      this.#version = -1;
    }
    if (this.#version === own.version) return;
    this.#version = own.version;
    const learners = [...handlers.values()].filter(({ state }) => state === 'broadcast');
    this.#decide(learners.filter(({ isObserver }) => !isObserver));
    for (const learner of learners) learner.tellRefusals(own.refusals);
  }

  #decide(followers: readonly LearnerHandler[]): void {
    const own = this.#own;
    let refusals = own.ownRefusals;
    let costMax = own.appliedCost + own.slackBytes;
    // Without a quorum nothing commits anyway, and a lack of space would be the wrong reason.
    if (this.#isQuorum(followers)) {
      for (const demand of Object.values(Demand)) {
        const able = followers.filter(({ headroom }) => (headroom.refusals & demand) === 0);
        if (able.length < followers.length && !this.#isQuorum(able)) refusals |= demand;
      }
      costMax = Math.min(costMax, this.#quorumCostMax(followers));
    }
    const isQuorumFull = (refusals & Demand.GROWING) !== 0;
    if (isQuorumFull) own.onQuorumFull();
    // Disks of equal size differ in free space, depending on each member's snapshots and purges.
    if (isQuorumFull || own.mayAwaitPurge || own.isDiskRunningOut) {
      for (const { headroom } of followers) refusals |= headroom.refusals & LOG_DEMANDS;
      if ((refusals & LOG_DEMANDS) !== 0) refusals |= Demand.GROWING;
    }
    const short = followers.filter(({ headroom }) => headroom.refusals !== 0).map(({ sid }) => sid);
    if (own.ownRefusals !== 0) short.push(this.#electorate.sid);
    const who = `memory or disk is full on server ${short.sort((a, b) => a - b).join(', ')}`;
    own.decide(refusals, costMax, who);
    this.successorSid = own.ownRefusals === 0 ? null : this.#successorOf(followers);
  }

  /** The voter with the most room, if the followers that have reported room form a quorum. */
  #successorOf(followers: readonly LearnerHandler[]): number | null {
    const { verifiers } = this.#electorate;
    const sids = followers
      .filter((follower) => this.#costsMax.has(follower) && follower.headroom.refusals === 0)
      .sort((a, b) => b.headroom.slackBytes - a.headroom.slackBytes)
      .map(({ sid }) => sid);
    if (!hasQuorumOfAll(verifiers, (sid) => sids.includes(sid))) return null;
    return sids.find((sid) => verifiers.every((verifier) => verifier.weightOf(sid) > 0)) ?? null;
  }

  /** The highest cost that a quorum can take. */
  #quorumCostMax(followers: readonly LearnerHandler[]): number {
    const costOf = (handler: LearnerHandler): number =>
      this.#costsMax.get(handler) ?? Number.POSITIVE_INFINITY;
    const reachable = [Number.POSITIVE_INFINITY, ...followers.map(costOf)].filter((cost) =>
      this.#isQuorum(followers.filter((follower) => costOf(follower) >= cost)),
    );
    return Math.max(...reachable);
  }

  #isQuorum(followers: readonly LearnerHandler[]): boolean {
    const { sid: ownSid, verifiers } = this.#electorate;
    const has = (sid: number): boolean => sid === ownSid || followers.some((f) => f.sid === sid);
    return hasQuorumOfAll(verifiers, has);
  }
}
