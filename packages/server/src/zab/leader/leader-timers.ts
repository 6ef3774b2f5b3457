/**
 * Performs the time-driven work of a leader (quorum-protocol.md 9, 18 and 19). Each leadership term
 * has one `LeaderTimers` object, which is polled once per event loop turn. The object sends PINGs
 * and disconnects learners that time out. It ends the term in these cases:
 *
 * - A quorum does not form, or stops responding.
 * - A reconfiguration or a leadership transfer has completed.
 * - A member cannot accept the leader's epoch.
 * - The epoch runs out of zxids.
 */

import type { LeaderHost } from '../zab-host.ts';
import { HandOver, type HandOverOwner } from './hand-over.ts';
import type { LeaderDiscovery } from './leader-discovery.ts';
import { LeaderRetirement } from './leader-retirement.ts';
import type { LearnerHandler } from './learner-handler.ts';
import { hasLiveQuorum, lateness } from './learner-liveness.ts';
import { OutgrownMembers } from './outgrown-members.ts';
import { PingSchedule } from './ping-schedule.ts';
import { Rollover } from './rollover.ts';

export interface LeaderTimersOwner extends HandOverOwner {
  readonly isOver: boolean;
  readonly established: boolean;
  drop(handler: LearnerHandler, why: string): void;
}

export class LeaderTimers {
  readonly handOver: HandOver;
  readonly #host: LeaderHost;
  readonly #owner: LeaderTimersOwner;
  readonly #discovery: LeaderDiscovery;
  readonly #pulse: PingSchedule;
  readonly #retirement: LeaderRetirement;
  readonly #outgrown: OutgrownMembers;
  readonly #rollover: Rollover;

  constructor(host: LeaderHost, owner: LeaderTimersOwner, discovery: LeaderDiscovery) {
    const { initLimitTicks, tickTimeMs } = host.limits;
    this.handOver = new HandOver(host, owner);
    this.#host = host;
    this.#owner = owner;
    this.#discovery = discovery;
    this.#pulse = new PingSchedule(host);
    this.#retirement = new LeaderRetirement(tickTimeMs);
    this.#outgrown = new OutgrownMembers(initLimitTicks * tickTimeMs);
    this.#rollover = new Rollover(host, this.handOver);
  }

  get isRetiring(): boolean {
    return this.#retirement.hasBegun;
  }

  onEstablished(): void {
    this.#pulse.restart();
  }

  announcePace(): void {
    const { handlers, lastProposed } = this.#owner;
    if (lastProposed >= 0) this.#pulse.announce(handlers.values(), lastProposed);
  }

  /** Ends the term after a reconfiguration, once the learners have left for the new leader. */
  retire(reason: string): void {
    this.#retirement.begin(reason, this.#host.nowMs());
  }

  /**
   * Called for a member that has accepted a later epoch. Returns true once it has waited too long.
   */
  onOutgrown(): boolean {
    return this.#outgrown.onCame(this.#host.nowMs());
  }

  /** Closes late learners and sends due PINGs. Returns why the term must end, or null. */
  tick(): string | null {
    const owner = this.#owner;
    const now = this.#host.nowMs();
    const hasSilence = this.#closeLate(now);
    if (!owner.established && now > this.#discovery.deadlineMs) {
      return `no quorum within initLimit: ${this.#discovery.missing}`;
    }
    const end = this.#retirement.reasonToLeave(owner.handlers.size, now);
    if (end !== null) return end;
    if (owner.lastProposed < 0) return null;
    if (owner.established && !this.isRetiring) this.#rollover.tick(owner.lastProposed);
    this.handOver.tick();
    if (owner.isOver) return null;
    const isFullTick = this.#pulse.beat(owner.handlers.values(), owner.lastProposed);
    // Unlike one whose connection broke, a silent learner is unlikely to return at once.
    if (!owner.established || !(isFullTick || hasSilence)) return null;
    const { sid, verifiers } = this.#host;
    if (hasLiveQuorum(sid, owner.handlers.values(), verifiers, now)) return null;
    return 'a quorum of followers no longer answers';
  }

  /** True if fast failure detection closed a learner that Apache would have kept. */
  #closeLate(now: number): boolean {
    const { limits, pace } = this.#host;
    const { silenceCount } = pace;
    for (const handler of this.#owner.handlers.values()) {
      const why = lateness(handler, limits, pace, now);
      if (why !== null) this.#owner.drop(handler, why);
    }
    return pace.silenceCount > silenceCount;
  }
}
