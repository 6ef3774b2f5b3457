/**
 * Checks guarantee 11 of docs/reference/guarantees.md: a healthy quorum is enough. Clients of the
 * healthy members write heavily while one other member is sick. They must see no error, no
 * disconnection and no long stall, and the sick member must catch up once it has healed. The
 * checkers of the general simulation also run.
 */

import { ErrorCode, errorName, Prng } from '@zabra/protocol';
import type { DiskRequest } from '../../log/disk.ts';
import { capacityOf } from '../../peer/overload/budget.ts';
import { expectThat, type Failure, failureOf } from '../checkers/violation.ts';
import { TimingEnsemble } from '../timing/timing-ensemble.ts';
import { Trace, type TraceListener } from '../trace.ts';
import { hostOf } from '../world/member-config.ts';
import type { Plan } from '../world/plan.ts';
import { SimClock } from '../world/sim-clock.ts';
import { CleanupOperator } from './cleanup-operator.ts';
import { LARGE, setData } from './messages.ts';
import { RawClient } from './raw-client.ts';
import { drawSickPlan, type Sickness } from './sick-member-plan.ts';

const ENOUGH = 'A healthy quorum is enough';
const STAYS = 'A learner that makes progress keeps its idle clients';
const CATCHES_UP = 'A member that has fallen behind catches up';
const BOUNDED = 'A process stays within its memory limit';

const HOST = '10.0.2.3';
/** The part of a request that is not data. */
const REQUEST_BYTES = 200;
/** All writers together send one write in this time, if replies are immediate: about 800 kB/s. */
const WRITE_EVERY_MS = 30;
/** The time before the sickness, in which the usual rate of writes is measured. */
const HEALTHY_MS = 900;
/** The longest wait for a write if a learner is sick: many round trips, but no timeout. */
const STALL_MS_MAX = 100;
/** A leader with slow links stays unless it falls silent, as in guarantee 3. */
const SLOW_LEADER_STALL_MS_MAX = 2500;
/** If the leader's disk is sick: half a tick until it acts, and the transfer. */
const LEADER_STALL_MS_MAX = 1200;
/** The healthy members keep this part of their throughput. */
const RATE_PART_MIN = 0.85;
/** A leader whose disk is this slow, or frozen, cannot store the writes of the run. */
const HOPELESS_SYNC_MS = 1000;
/** It is replaced within this time, which includes filling its account. */
const REPLACED_MS_MAX = 6000;
/** A leader whose turns are up to this late is starved, and is replaced within the longest run. */
const HOPELESS_TURN_MS = 400;
const CATCH_UP_MS_MAX = 10_000;
/** The links and the unsynced log of a member take at most this part of its memory. */
const REPLICATION_PART = 1 / 6;
/** Its unsynced log may also borrow this part of the capacity, which the data hardly uses here. */
const LOAN_PART = 1 / 2;
/** The buffer for a learner that synchronizes has a fixed size, negligible at a real limit. */
const JOINING_BYTES = 1.25 * 2 ** 20;

export interface SickMemberResult {
  readonly seed: number;
  readonly failure: Failure | null;
  readonly hash: string;
  readonly plan: Plan & Sickness;
  readonly counts: Readonly<Record<string, number>>;
}

class SickMemberRun {
  /** How often a learner began to be fed from the log files. */
  feedCount = 0;
  readonly #fixture: TimingEnsemble;
  readonly #sickness: Sickness;
  /** By sid, the size of the last write to the log. */
  readonly #logWriteBytes = new Map<number, number>();
  #writeCount = 0;
  /** The writes that have not been answered. */
  #pendingCount = 0;
  #isOver = false;

  constructor(fixture: TimingEnsemble, sickness: Sickness) {
    this.#fixture = fixture;
    this.#sickness = sickness;
    const limit = { limitBytes: sickness.memoryBytes, source: 'the plan' };
    fixture.ensemble.listener = {
      onStarted: ({ machine }) => machine?.onMemoryLimit(limit),
      onSubmitted: ({ sid }, request) => this.#onSubmitted(sid, request),
      onTurnEnd: ({ sid }) => this.#checkMemory(sid),
      onEvent: (_server, { message }) => {
        if (message.endsWith('transactions from the log files')) this.feedCount++;
      },
    };
  }

  run(): void {
    const fixture = this.#fixture;
    const { role, kind, sickMs, messageBytes } = this.#sickness;
    fixture.openForResidents();
    new CleanupOperator(fixture, 1).prepare(messageBytes - REQUEST_BYTES);
    const sick = this.#choose();
    // An observer depends on the follower that it is connected to.
    const isHealthy = (sid: number): boolean =>
      sid !== sick && (sid <= fixture.plan.voterCount || !fixture.plan.hasObserverMasters);
    const healthy = fixture.sids.filter(isHealthy);
    const idle = new RawClient(fixture, HOST, sick);
    for (const sid of healthy) this.#startWriter(sid, healthy.length * WRITE_EVERY_MS);
    fixture.run(healthy.length * WRITE_EVERY_MS);
    const usualRate = this.#rateDuring(HEALTHY_MS);
    fixture.note(`server ${sick}, the ${role}, has a ${kind}`);
    this.#injectSickness(sick);
    const rate = this.#rateDuring(sickMs);
    if (role === 'leader') this.#expectReplaced(sick, healthy[0] as number);
    else {
      const describe = () => `${rate} writes a second instead of ${usualRate}`;
      expectThat(rate >= usualRate * RATE_PART_MIN, ENOUGH, describe);
    }
    fixture.server(sick).setHealth(fixture.plan.disk, fixture.plan.pace);
    fixture.net.heal();
    fixture.run(HEALTHY_MS);
    this.#isOver = true;
    this.#expectCaughtUp();
    for (const { id, sid, disconnectCount } of fixture.pinnedClients) {
      expectThat(disconnectCount === 0 || !isHealthy(sid), ENOUGH, `client ${id} was disconnected`);
    }
    const isStuck = kind === 'frozen disk' && sickMs > fixture.syncLimitMs;
    expectThat(!idle.isClosed || role === 'leader' || isStuck, STAYS, `server ${sick}, ${kind}`);
  }

  #choose(): number {
    const { leaderSid, plan, prng, sids } = this.#fixture;
    const { role } = this.#sickness;
    if (role !== 'follower') return role === 'leader' ? leaderSid : plan.voterCount + 1;
    return prng.pick(sids.filter((sid) => sid !== leaderSid && sid <= plan.voterCount));
  }

  #injectSickness(sid: number): void {
    const { net, plan, sids } = this.#fixture;
    const { kind, sickMs, syncMs, bytesPerSecond, turnMs } = this.#sickness;
    const server = this.#fixture.server(sid);
    if (kind === 'frozen disk') server.disk.freeze(sickMs * 1000);
    else if (kind === 'slow disk') {
      const syncUs = syncMs * 1000;
      server.setHealth({ ...plan.disk, syncUsMin: syncUs, syncUsMax: syncUs }, plan.pace);
    } else if (kind === 'starved CPU') {
      // A turn reads all that waits on a socket, so a late turn gets more done.
      server.setHealth(plan.disk, { ...plan.pace, turnUsMax: turnMs * 1000, inputsMax: 64 });
    } else {
      for (const other of sids) {
        net.throttle(hostOf(other), hostOf(sid), bytesPerSecond);
        net.throttle(hostOf(sid), hostOf(other), bytesPerSecond);
      }
    }
  }

  /** Sends one large write at a time, and checks its reply. */
  #startWriter(sid: number, pauseMs: number): void {
    const fixture = this.#fixture;
    const { role, kind, messageBytes } = this.#sickness;
    const ofLeader = kind.endsWith('disk') ? LEADER_STALL_MS_MAX : SLOW_LEADER_STALL_MS_MAX;
    const stallMsMax = role === 'leader' ? ofLeader : STALL_MS_MAX;
    const client = new RawClient(fixture, HOST, sid);
    const who = `a client of server ${sid}, while the ${role} has a ${kind},`;
    const write = (): void => {
      if (this.#isOver) return;
      let isAnswered = false;
      this.#pendingCount++;
      fixture.clock.after(stallMsMax * 1000, () => {
        expectThat(isAnswered, ENOUGH, `${who} has waited for ${stallMsMax} ms`);
      });
      client.ask(setData(LARGE, messageBytes - REQUEST_BYTES), (code) => {
        expectThat(code === ErrorCode.OK, ENOUGH, () => `${who} gets ${errorName(code)}`);
        isAnswered = true;
        this.#pendingCount--;
        this.#writeCount++;
        fixture.clock.after(pauseMs * 1000, write);
      });
    };
    client.onSession = () => fixture.clock.after(fixture.prng.below(pauseMs * 1000), write);
    client.onEnded = () => expectThat(false, ENOUGH, `${who} is disconnected`);
  }

  /** Lets the time pass, and returns the writes per second. */
  #rateDuring(ms: number): number {
    const before = this.#writeCount;
    this.#fixture.run(ms);
    return Math.round(((this.#writeCount - before) * 1000) / ms);
  }

  #expectReplaced(sick: number, witness: number): void {
    const { kind, syncMs, sickMs, turnMs } = this.#sickness;
    const isHopeless =
      kind === 'frozen disk' ||
      (kind === 'slow disk' && syncMs >= HOPELESS_SYNC_MS) ||
      (kind === 'starved CPU' && turnMs >= HOPELESS_TURN_MS);
    const isLeading = this.#fixture.status(witness)?.leaderSid === sick;
    const isDue = isHopeless && sickMs >= REPLACED_MS_MAX;
    expectThat(!isDue || !isLeading, ENOUGH, `server ${sick} still leads, with a ${kind}`);
  }

  #expectCaughtUp(): void {
    const fixture = this.#fixture;
    const isLevel = (): boolean => {
      const statuses = fixture.ensemble.statuses();
      const states = new Set(statuses.map((one) => `${one.lastLoggedZxid} ${one.digest}`));
      return this.#pendingCount === 0 && states.size === 1 && statuses.every((one) => one.serving);
    };
    expectThat(fixture.runUntil(isLevel, CATCH_UP_MS_MAX), CATCHES_UP, () => fixture.describe());
  }

  /** One write covers everything that has been waiting for the disk. */
  #onSubmitted(sid: number, request: DiskRequest): void {
    if (request.kind !== 'write' || request.directory !== 'log') return;
    const bytes = request.pieces.reduce((sum, { length }) => sum + length, 0);
    this.#logWriteBytes.set(sid, bytes);
  }

  #checkMemory(sid: number): void {
    const { memoryBytes } = this.#sickness;
    let bytes = this.#logWriteBytes.get(sid) ?? 0;
    for (const { lane, bytes: written, unsentBytes } of this.#fixture.server(sid).openOutputs()) {
      if (lane === 'link') bytes += written.position + unsentBytes;
    }
    const bytesMax = memoryBytes * REPLICATION_PART + capacityOf(memoryBytes) * LOAN_PART;
    if (bytes <= bytesMax) return;
    const joining = this.#fixture.ensemble.statuses().filter(({ serving }) => !serving);
    expectThat(
      bytes <= bytesMax + joining.length * JOINING_BYTES,
      BOUNDED,
      () => `server ${sid} queues ${bytes} bytes`,
    );
  }
}

export function simulateSickMember(seed: number, listener: TraceListener | null): SickMemberResult {
  const prng = new Prng(seed);
  const [plan, sickness] = drawSickPlan(prng.fork());
  const clock = new SimClock();
  const trace = new Trace(clock, listener);
  const fixture = new TimingEnsemble(plan, prng, clock, trace);
  const run = new SickMemberRun(fixture, sickness);
  const failure = failureOf(() => run.run());
  const counts = { sickMembers: 1, logFeeds: run.feedCount, simulatedMs: fixture.nowMs };
  return { seed, failure, hash: trace.hash(), plan: { ...plan, ...sickness }, counts };
}
