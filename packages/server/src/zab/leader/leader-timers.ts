/**
 * Performs the time-driven work of a leader (quorum-protocol.md 9, 18 and 19). Each leadership term
 * has one `LeaderTimers` object, which is polled once per event loop turn. The object sends PINGs
 * and disconnects learners that time out. It ends the term in these cases:
 *
 * - A quorum does not form, or stops responding.
 * - A reconfiguration or a leadership transfer has completed.
 * - A member cannot accept the leader's epoch.
 * - The epoch runs out of zxids.
 * - The leader's own disk or CPU holds the ensemble back.
 */

import type { TimingHost } from '../zab-host.ts';
import { HandOver, type HandOverOwner, type HandOverHost } from './hand-over.ts';
import type { LeaderDiscovery } from './leader-discovery.ts';
import type { QuorumHost } from './leader-host.ts';
import { LeaderRetirement } from './leader-retirement.ts';
import type { LearnerHandler } from './learner-handler.ts';
import { hasLiveQuorum, lateness } from './learner-liveness.ts';
import { OutgrownMembers } from './outgrown-members.ts';
import { type Pinged, PingSchedule } from './ping-schedule.ts';
import { Rollover } from './rollover.ts';
import { SlowDisk } from './slow-disk.ts';
import { StarvedLeader } from './starved-leader.ts';

export interface LeaderTimersOwner extends HandOverOwner, Pinged {
  readonly isOver: boolean;
  readonly established: boolean;
  readonly isHoldingBack: boolean;
  readonly awaitedZxid: number;
  drop(handler: LearnerHandler, why: string): void;
}

type LeaderTimersHost = QuorumHost & TimingHost & HandOverHost;

export class LeaderTimers {
  readonly handOver: HandOver;
  readonly pulse: PingSchedule;
  readonly #host: LeaderTimersHost;
  readonly #owner: LeaderTimersOwner;
  readonly #discovery: LeaderDiscovery;
  readonly #retirement: LeaderRetirement;
  readonly #outgrown: OutgrownMembers;
  readonly #rollover: Rollover;
  readonly #slowDisk: SlowDisk;
  readonly #starved: StarvedLeader;
  #learnerCount = 0;

  constructor(host: LeaderTimersHost, owner: LeaderTimersOwner, discovery: LeaderDiscovery) {
    const { initLimitTicks, tickTimeMs } = host.limits;
    this.handOver = new HandOver(host, owner);
    this.#host = host;
    this.#owner = owner;
    this.#discovery = discovery;
    this.pulse = new PingSchedule(host, owner);
    this.#retirement = new LeaderRetirement(tickTimeMs);
    this.#outgrown = new OutgrownMembers(initLimitTicks * tickTimeMs);
    this.#rollover = new Rollover(host, this.handOver);
    this.#slowDisk = new SlowDisk(host, this.handOver);
    this.#starved = new StarvedLeader(host, this.handOver);
  }

  get isRetiring(): boolean {
    return this.#retirement.hasBegun;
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
    this.#closeLate(now);
    if (!owner.established && now > this.#discovery.deadlineMs) {
      return `no quorum within initLimit: ${this.#discovery.missing}`;
    }
    const end = this.#retirement.reasonToLeave(owner.handlers.size, now);
    if (end !== null) return end;
    if (owner.lastProposed < 0) return null;
    if (owner.established && !this.isRetiring) {
      this.#rollover.tick(owner.lastProposed);
      const fault = this.#slowDisk.tick(owner.isHoldingBack, owner.awaitedZxid);
      if (fault !== null) return fault;
      this.#starved.tick(owner.handlers);
    }
    this.handOver.tick();
    if (owner.isOver) return null;
    const isDue = this.pulse.beat() || owner.handlers.size < this.#learnerCount;
    this.#learnerCount = owner.handlers.size;
    if (!owner.established || this.isRetiring || !isDue) return null;
    const { sid, verifiers } = this.#host;
    if (hasLiveQuorum(sid, owner.handlers.values(), verifiers, now)) return null;
    return 'a quorum of followers no longer answers';
  }

  #closeLate(now: number): void {
    const { limits, pace } = this.#host;
    for (const handler of this.#owner.handlers.values()) {
      const why = lateness(handler, limits, pace, now);
      if (why !== null) this.#owner.drop(handler, why);
    }
  }
}
