/**
 * TimingEnsemble: the ensemble of a timing run, with clients on every member. It offers the faults
 * and the observations from which `episodes.ts` builds its checks.
 */

import type { Prng } from '@zabra/protocol';
import type { PeerStatus } from '../../peer/api/peer-status.ts';
import type { Peer } from '../../peer/peer.ts';
import { makeVerifier, type QuorumVerifier } from '../../zab/quorum-verifier.ts';
import { expectThat } from '../checkers/violation.ts';
import { SimEnsemble } from '../ensemble.ts';
import type { SimServer } from '../sim-server.ts';
import type { Trace } from '../trace.ts';
import { ensembleOf, hostOf } from '../world/member-config.ts';
import type { Plan } from '../world/plan.ts';
import type { SimClock } from '../world/sim-clock.ts';
import { SimNet } from '../world/sim-net.ts';
import { Disconnections } from './disconnections.ts';
import { Pinger } from './pinger.ts';
import { PinnedClient, type PinnedClientWorld } from './pinned-client.ts';

const HOLDERS = 'A client that pings as usual is disconnected before its session expires';
const TIMELY = 'The session of a dead client expires within its timeout and a tick';
const RECOVERY = 'A healed ensemble converges';

/** Above the IDs of the pinned clients. */
const MORTAL_ID = 100;
const POLL_MS = 10;
const RECOVERY_MS_MAX = 120_000;
/** Longer than the backoff between two dials of an election port. */
const REST_MS = 2200;
/** For reports on their way, the commit, and clocks that run slow. */
const EXPIRY_SLACK_MS = 1200;
const TIMEOUT_TICKS = [2, 3, 5, 8, 12, 20];
/** The mean interval between the requests of a client that is not idle. */
const WORK_US = 700_000;
const IDLE_WORK_US = 30_000_000;

export class TimingEnsemble {
  readonly plan: Plan;
  readonly prng: Prng;
  readonly clock: SimClock;
  readonly net: SimNet;
  readonly ensemble: SimEnsemble;
  readonly verifier: QuorumVerifier;
  readonly sids: readonly number[];
  readonly pinnedClients: PinnedClient[] = [];
  readonly pingers: Pinger[] = [];
  readonly disconnections: Disconnections;
  readonly #trace: Trace;
  readonly #expired = new Set<string>();
  #mortalCount = 0;

  constructor(plan: Plan, prng: Prng, clock: SimClock, trace: Trace) {
    this.plan = plan;
    this.prng = prng;
    this.clock = clock;
    this.net = new SimNet(clock, prng.fork(), plan.net);
    this.ensemble = new SimEnsemble(this.net, plan, prng.fork(), trace);
    this.verifier = makeVerifier(ensembleOf(plan));
    this.sids = this.ensemble.servers.map(({ sid }) => sid);
    this.#trace = trace;
    this.ensemble.checkers.clientWire.onExpired = (session) => {
      this.#expired.add(session);
      const holder = this.pinnedClients.find((one) => one.isConnected && one.session === session);
      expectThat(holder === undefined, HOLDERS, () => `client ${holder?.id} has ${session}`);
    };
    this.disconnections = new Disconnections(plan);
  }

  /** From now on, no member may close the connection of a pinned client without a reason. */
  #watchDisconnections(): void {
    const { clientWire } = this.ensemble.checkers;
    this.ensemble.listener = {
      onEvent: ({ sid }, { message }) => this.disconnections.onLogged(sid, message, this.nowMs),
    };
    clientWire.onAnswered = (line) => this.disconnections.onAnswered(line, this.nowMs);
    clientWire.onClosed = (line) => {
      const status = this.status(line.sid);
      const isOfResident = this.pinnedClients.some(({ session }) => session === line.session);
      // A client that has given up on the connection has closed its own end.
      if (status === null || !isOfResident || line.endpoint.other.owner === null) return;
      this.disconnections.onClosed(line, status, this.nowMs);
    };
  }

  /** Runs an episode, which must end with `recover`. */
  play(episode: (fixture: TimingEnsemble) => void): void {
    const { disconnections, sids } = this;
    disconnections.troubleSinceMs = this.nowMs;
    for (const sid of this.behindSnapshots(sids)) disconnections.behindSnapshots.add(sid);
    episode(this);
    disconnections.troubleSinceMs = null;
    disconnections.leaving.clear();
    disconnections.behindSnapshots.clear();
  }

  /**
   * The members whose log ends before a snapshot that one of these members has received. If that
   * one becomes the leader, it must send them a snapshot too. In a healthy ensemble, only an epoch
   * without transactions leaves members at such different zxids.
   */
  behindSnapshots(sids: readonly number[]): number[] {
    const { durability } = this.ensemble.checkers;
    const newest = Math.max(...sids.map((sid) => durability.history(sid).snapshotZxid));
    return this.sids.filter((sid) => durability.history(sid).lastZxid < newest);
  }

  get nowMs(): number {
    return Math.floor(this.clock.nowUs / 1000);
  }

  get syncLimitMs(): number {
    return this.plan.syncLimitTicks * this.plan.tickTimeMs;
  }

  /** Call while the ensemble is healthy. */
  get leaderSid(): number {
    return this.status(1)?.leaderSid ?? -1;
  }

  server(sid: number): SimServer<Peer> {
    return this.ensemble.servers[sid - 1] as SimServer<Peer>;
  }

  status(sid: number): PeerStatus | null {
    return this.server(sid).machine?.status() ?? null;
  }

  /** Starts the servers. Each gets a busy and an idle client, and some get a pinger. */
  open(isIdle = false): void {
    const { prng, plan } = this;
    const world = this.world;
    this.recover();
    const drawTimeoutMs = () => plan.tickTimeMs * prng.pick(TIMEOUT_TICKS);
    for (const sid of this.sids) {
      for (const isBusy of [true, false]) {
        const pinnedClient = new PinnedClient(
          world,
          this.pinnedClients.length + 1,
          sid,
          drawTimeoutMs(),
        );
        this.pinnedClients.push(pinnedClient);
        if (isBusy) pinnedClient.work(isIdle ? IDLE_WORK_US : WORK_US);
        // A member without any transaction would rejoin by a snapshot, and lose its clients.
        if (isBusy && isIdle) pinnedClient.work(WORK_US / 20, this.clock.nowUs + WORK_US / 2);
      }
      if (!prng.chance(1, 2)) continue;
      const timeoutMs = plan.tickTimeMs * prng.pick([2, 3]);
      const everyUs = timeoutMs * (300 + prng.below(1100));
      this.pingers.push(new Pinger(world, sid, timeoutMs, everyUs));
    }
    this.recover();
    this.#watchDisconnections();
  }

  /** Starts the servers, each with one busy client. */
  openForResidents(): void {
    this.recover(0);
    for (const sid of this.sids) {
      const pinnedClient = new PinnedClient(this.world, sid, sid, 4 * this.plan.tickTimeMs);
      this.pinnedClients.push(pinnedClient);
      pinnedClient.work(WORK_US / 4);
    }
    this.recover(0);
  }

  get world(): PinnedClientWorld {
    const { clock, net, prng, plan, ensemble } = this;
    const { sessions } = ensemble.checkers;
    return { clock, net, prng, sessions, trace: this.#trace, workload: plan.workload };
  }

  /**
   * Connects a client to each member, and lets it die. Its session must expire by the returned
   * time, so the leader must keep its quorum until then.
   */
  killClients(): number {
    const { tickTimeMs, localSessions } = this.plan;
    if (localSessions !== 'none') return this.nowMs;
    const timeoutMs = 2 * tickTimeMs;
    const open = (sid: number) =>
      new PinnedClient(this.world, MORTAL_ID + this.#mortalCount++, sid, timeoutMs);
    const mortals = this.sids.map(open);
    this.runUntil(() => mortals.every(({ isConnected }) => isConnected), RECOVERY_MS_MAX);
    for (const mortal of mortals) mortal.vanish();
    // Their activity must be reported before a fault can delay that.
    this.run(tickTimeMs / 2);
    const limitMs = timeoutMs + tickTimeMs + EXPIRY_SLACK_MS;
    this.clock.after(limitMs * 1000, () => {
      for (const { session, sid } of mortals) {
        expectThat(this.#expired.has(session), TIMELY, `session ${session} of server ${sid}`);
      }
    });
    return this.nowMs + limitMs + 1;
  }

  /** Ends all faults, and waits until every member serves and every client is connected. */
  recover(restMs = REST_MS): void {
    this.net.heal();
    for (const server of this.ensemble.servers) {
      if (server.isRunning) continue;
      server.start();
      // After a loss of power, an idle client learns of it only when it sends something.
      for (const pinnedClient of this.pinnedClients)
        if (pinnedClient.sid === server.sid) pinnedClient.ask();
    }
    const untilMs = this.nowMs + RECOVERY_MS_MAX;
    for (let sinceMs = this.nowMs; ; this.run(REST_MS / 10)) {
      if (!this.#isHealthy()) sinceMs = this.nowMs;
      else if (this.nowMs - sinceMs >= restMs) return;
      expectThat(this.nowMs < untilMs, RECOVERY, () => this.describe());
    }
  }

  #isHealthy(): boolean {
    const statuses = this.ensemble.statuses();
    const epoch = statuses[0]?.currentEpoch;
    return (
      statuses.every(({ serving, currentEpoch }) => serving && currentEpoch === epoch) &&
      this.pinnedClients.every(({ isConnected }) => isConnected) &&
      !this.net.isStalled
    );
  }

  note(text: string): void {
    this.#trace.line('episode', text);
  }

  run(ms: number): void {
    this.clock.runUntil(this.clock.nowUs + Math.ceil(ms) * 1000);
  }

  /** Returns false if the condition does not come true within `ms`. */
  runUntil(isSo: () => boolean, ms: number): boolean {
    for (const untilMs = this.nowMs + ms; !isSo(); this.run(POLL_MS)) {
      if (this.nowMs >= untilMs) return false;
    }
    return true;
  }

  /** Drops all packets from the first servers to the second ones. */
  block(from: readonly number[], to: readonly number[]): void {
    for (const one of from) {
      for (const other of to) if (one !== other) this.net.block(hostOf(one), hostOf(other));
    }
  }

  separate(some: readonly number[], others: readonly number[]): void {
    this.block(some, others);
    this.block(others, some);
  }

  describe(): string {
    const describeOne = (sid: number): string => {
      const status = this.status(sid);
      if (status === null) return `${sid}: down`;
      return `${sid}: ${status.role} in ${status.phase}, epoch ${status.currentEpoch}`;
    };
    return this.sids.map(describeOne).join('; ');
  }
}
