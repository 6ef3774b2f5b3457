/**
 * Runs the scarcity simulation for one seed, and checks guarantees 7 to 12 of
 * docs/reference/guarantees.md. Clients flood, stall and hoard beside well-behaved ones. Then an
 * operator restarts a member and deletes the data. The checkers of the general simulation also run.
 */

import { Prng } from '@zabra/protocol';
import { expectThat, type Failure, failureOf } from '../checkers/violation.ts';
import { TimingEnsemble } from '../timing/timing-ensemble.ts';
import { Trace, type TraceListener } from '../trace.ts';
import type { Plan } from '../world/plan.ts';
import { SimClock } from '../world/sim-clock.ts';
import { CleanupOperator } from './cleanup-operator.ts';
import { HEAP } from './messages.ts';
import type { RawClient } from './raw-client.ts';
import { Resources } from './resources.ts';
import { drawScarcityPlan, type Scarcity } from './scarcity-plan.ts';
import { type SickMemberResult, simulateSickMember } from './sick-member-run.ts';
import { Shortages } from './shortages.ts';
import { drawSmallDiskPlan, SmallDisks } from './small-disks.ts';
import { ABUSES } from './client-abuses.ts';

const PAYS = 'A light client keeps its connection, whatever other clients do';
const STABLE = 'Overload causes no election';
const UNCHANGED = 'A refused write changes nothing';
/** The part of a request that is not data. */
const REQUEST_BYTES = 200;
/** More transactions than the smaller `commitLogCount` of a plan. */
const MISSED_COUNT = 6;

export interface ScarcityResult {
  readonly seed: number;
  readonly failure: Failure | null;
  readonly hash: string;
  readonly plan: Plan & Scarcity;
  readonly counts: Readonly<Record<string, number>>;
}

class ScarcityRun {
  readonly #fixture: TimingEnsemble;
  readonly #scarcity: Scarcity;
  readonly #resources: Resources;
  readonly #shortages: Shortages;
  readonly #refused = new Set<string>();
  readonly #crowd: RawClient[] = [];
  /** The members that have fallen behind for lack of disk space. They may lose their clients. */
  readonly #stalled = new Set<number>();
  /** The member with slow syncs, if it has not kept up. It may lose its clients too. */
  readonly #behind = new Set<number>();
  /** For each learner, the server that has last synchronized it. */
  readonly #upstreams = new Map<number, number>();
  #slowSid = 0;
  #isTransferred = false;
  #isOver = false;
  #pathCount = 0;

  constructor(fixture: TimingEnsemble, scarcity: Scarcity) {
    this.#fixture = fixture;
    this.#scarcity = scarcity;
    const resources = new Resources(fixture.clock, scarcity);
    const shortages = new Shortages(fixture, scarcity, resources);
    this.#resources = resources;
    this.#shortages = shortages;
    fixture.ensemble.listener = {
      onStarted: (server) => resources.onStarted(server),
      onTurnEnd: (server) => {
        resources.onTurnEnd(server);
        shortages.onTurnEnd(server);
      },
      onStored: (server) => resources.onStored(server),
      onEvent: ({ sid }, { message }) => {
        shortages.onEvent(sid, message);
        // A leader with a slow disk may take too long to rejoin. No other one may resign.
        if (message.includes('too slow to lead'))
          expectThat(sid === this.#slowSid, STABLE, message);
        if (message.includes('falls behind until its disk has space')) this.#stalled.add(sid);
        const learner = /^Sending .* for peer sid: (\d+)/.exec(message)?.[1];
        if (learner !== undefined) this.#upstreams.set(Number(learner), sid);
        const lagging = /^Server (\d+) lags by/.exec(message)?.[1];
        if (Number(lagging) === this.#slowSid) this.#onLagging();
        if (!message.endsWith('Transferring leadership')) return;
        this.#isTransferred = true;
        if (sid === this.#slowSid) this.#behind.add(sid);
      },
    };
  }

  run(): void {
    const fixture = this.#fixture;
    const { messageBytes, floodMs, slowSyncMs } = this.#scarcity;
    fixture.openForResidents();
    const janitor = new CleanupOperator(fixture, fixture.prng.pick(fixture.sids), this.#shortages);
    janitor.prepare(messageBytes - REQUEST_BYTES);
    const epoch = fixture.status(fixture.leaderSid)?.currentEpoch;
    this.#startAbuses();
    const { disk, pace, voterCount } = fixture.plan;
    const slow = fixture.server(fixture.prng.below(voterCount) + 1);
    const syncUs = slowSyncMs * 1000;
    if (syncUs > 0) this.#slowSid = slow.sid;
    if (syncUs > 0) slow.setHealth({ ...disk, syncUsMin: syncUs, syncUsMax: syncUs }, pace);
    fixture.run(floodMs);
    slow.setHealth(disk, pace);
    this.#isOver = true;
    janitor.visit();
    const kept = janitor.list().filter((path) => this.#refused.has(path));
    expectThat(kept.length === 0, UNCHANGED, () => `"${kept[0]}" exists`);
    const epochs = fixture.ensemble.statuses().map(({ currentEpoch }) => currentEpoch);
    const isStable = this.#isTransferred || Math.max(...epochs) <= (epoch ?? 0);
    expectThat(isStable, STABLE, () => fixture.describe());
    for (const { id, sid, disconnectCount } of fixture.pinnedClients) {
      const isExcused = this.#stalled.has(sid) || this.#behind.has(sid);
      expectThat(disconnectCount === 0 || isExcused, PAYS, `client ${id}`);
    }
    if (this.#isLogUnpurged && voterCount > 1) {
      this.#resources.checkRejoining(fixture.ensemble.servers.slice(0, voterCount));
    }
    if (this.#isLogUnpurged)
      for (const sid of this.#stalled) this.#resources.enlarge(fixture.server(sid));
    if (fixture.prng.chance(1, 2)) this.#restart();
    janitor.deleteAll();
    for (const client of this.#crowd) client.hangUp();
    if (!this.#isLogUnpurged) janitor.grow(messageBytes / 4);
  }

  /** The observers that are connected to a follower fall behind with it. */
  #onLagging(): void {
    this.#behind.add(this.#slowSid);
    for (const [sid, upstream] of this.#upstreams) {
      const isObserver = sid > this.#fixture.plan.voterCount;
      if (isObserver && upstream === this.#slowSid) this.#behind.add(sid);
    }
  }

  /** Without autopurge, only the operator frees a small disk. */
  get #isLogUnpurged(): boolean {
    const { diskBytes, memoryBytes } = this.#scarcity;
    return this.#fixture.plan.autopurgeIntervalMs === 0 && Math.min(...diskBytes) < memoryBytes;
  }

  #startAbuses(): void {
    const { clock, net, prng, sids } = this.#fixture;
    const { abuses, memoryBytes, messageBytes, floodMs } = this.#scarcity;
    const favouriteSid = prng.pick(sids);
    for (const name of abuses) {
      const sid = prng.chance(2, 3) ? favouriteSid : prng.pick(sids);
      const context = {
        clock,
        net,
        prng,
        sid,
        refused: this.#refused,
        crowd: this.#crowd,
        demandBytes: memoryBytes * prng.pick([0.2, 0.2, 0.2, 0.3, 0.3, 1.3]),
        largeBytes: messageBytes - REQUEST_BYTES,
        isOver: () => this.#isOver,
        observer: this.#shortages,
        newPath: (length: number) => `${HEAP}/${this.#pathCount++}-`.padEnd(length, 'n'),
      };
      clock.after(prng.below(floodMs * 300), () => ABUSES[name](context));
    }
  }

  /** A member that misses some locks may need a snapshot from the leader. */
  #restart(): void {
    const fixture = this.#fixture;
    const { servers } = fixture.ensemble;
    for (const server of servers) {
      if (this.#resources.isOutgrown(server, servers)) this.#resources.enlarge(server);
    }
    const sid = fixture.prng.pick(fixture.sids);
    fixture.server(sid).kill();
    fixture.run(fixture.prng.pick([50, 1500]));
    const { voterCount } = fixture.plan;
    const others = fixture.ensemble.servers.slice(0, voterCount).filter((one) => one.sid !== sid);
    // The fullest disk has refused nothing while the quorum could do without it.
    if (voterCount > 1 && others.every((one) => this.#resources.takesLocks(one))) {
      const janitor = new CleanupOperator(fixture, (sid % voterCount) + 1, this.#shortages);
      for (let count = 0; count < MISSED_COUNT; count++) janitor.lock();
    }
    fixture.recover(0);
  }
}

/** In one run of four, one member is sick instead. In one of eight, the load is steady. */
export function simulateScarcity(
  seed: number,
  listener: TraceListener | null,
): ScarcityResult | SickMemberResult {
  return seed % 4 === 3 ? simulateSickMember(seed, listener) : simulateFloods(seed, listener);
}

export function simulateFloods(seed: number, listener: TraceListener | null): ScarcityResult {
  const prng = new Prng(seed);
  const isSteady = seed % 8 === 1;
  const [plan, scarcity] = (isSteady ? drawSmallDiskPlan : drawScarcityPlan)(prng.fork());
  const clock = new SimClock();
  const trace = new Trace(clock, listener);
  const fixture = new TimingEnsemble(plan, prng, clock, trace);
  const failure = failureOf(() =>
    new (isSteady ? SmallDisks : ScarcityRun)(fixture, scarcity).run(),
  );
  const { ensemble } = fixture;
  const counts = {
    ...ensemble.totals(['zabra_refused_writes', 'zabra_refused_watches', 'zabra_evicted_clients']),
    simulatedMs: fixture.nowMs,
  };
  return { seed, failure, hash: trace.hash(), plan: { ...plan, ...scarcity }, counts };
}
