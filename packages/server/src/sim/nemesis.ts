/**
 * Nemesis: injects faults into random servers and connections at random times during a simulation
 * run. The run's plan (the settings generated from its seed) determines which faults are allowed.
 * Every fault heals after a while: a crashed server restarts, a partition ends. Faults are
 * independent of the servers' activity, with two exceptions. First, some crashes are timed to occur
 * while a server creates, renames, truncates or removes a file. Second, a plan may aim crashes at
 * the leader.
 */

import type { Prng } from '@zabra/protocol';
import type { DiskRequest } from '../log/disk.ts';
import type { Machine } from '../peer/api/machine.ts';
import { sendWord } from './operator.ts';
import type { SimServer } from './sim-server.ts';
import type { Trace } from './trace.ts';
import { CLIENT_PORT, sidOf } from './world/member-config.ts';
import type { FaultWeights, Plan } from './world/plan.ts';
import type { SimClock } from './world/sim-clock.ts';
import type { Connection, SimNet, SimWorld } from './world/sim-net.ts';

/** The maximum duration of a fault. */
const BROKEN_US_MAX = 3_000_000;
const CLOG_US_MAX = 300_000;
const PAUSE_US_MAX = 2_000_000;
const JUMP_MS_MAX = 10_000;
/** A crash triggered by a disk request occurs within this time. */
const DISK_CRASH_US_MAX = 5000;
const SECOND_CRASH_US_MAX = 60_000;

type Fault = keyof FaultWeights;

/** The operations and queries that the nemesis delegates to the ensemble. */
interface Members<M extends Machine> {
  loseVolume(server: SimServer<M>): void;
  damage(server: SimServer<M>): void;
  isLeader(server: SimServer<M>): boolean;
}

export class Nemesis<M extends Machine> {
  readonly counts = { killCount: 0, powerCutCount: 0, stopCount: 0, partitionCount: 0 };
  readonly #clock: SimClock;
  readonly #net: SimNet;
  readonly #prng: Prng;
  readonly #plan: Plan;
  readonly #servers: readonly SimServer<M>[];
  readonly #trace: Trace;
  readonly #members: Members<M>;
  readonly #faults: Fault[] = [];
  /** Stopped servers whose restart is scheduled. */
  readonly #returning = new Set<SimServer<M>>();
  #isActive = false;

  constructor(
    world: SimWorld,
    plan: Plan,
    servers: readonly SimServer<M>[],
    trace: Trace,
    members: Members<M>,
  ) {
    this.#clock = world.clock;
    this.#net = world.net;
    this.#prng = world.prng;
    this.#plan = plan;
    this.#servers = servers;
    this.#trace = trace;
    this.#members = members;
    for (const [fault, weight] of Object.entries(plan.faults) as [Fault, number][]) {
      for (let count = 0; count < weight; count++) this.#faults.push(fault);
    }
  }

  start(): void {
    this.#isActive = true;
    const { faultEveryUs, handOverEveryUs } = this.#plan;
    if (this.#faults.length > 0) this.#repeat(faultEveryUs, () => this.#inject());
    this.#repeat(handOverEveryUs, () => this.#handOver());
    this.#crashLeaderLater();
  }

  /** Stops injecting faults and restarting servers. */
  stop(): void {
    this.#isActive = false;
  }

  /** A server process has exited or was killed; schedules its restart. */
  onEnded(server: SimServer<M>): void {
    if (!this.#isActive || this.#returning.has(server)) return;
    this.#returning.add(server);
    this.#clock.after(1 + this.#prng.below(this.#brokenUsMax), () => {
      this.#returning.delete(server);
      if (this.#isActive) server.start();
    });
  }

  onSubmitted(server: SimServer<M>, request: DiskRequest): void {
    const { crashAtDiskOneIn } = this.#plan;
    if (!this.#isActive || crashAtDiskOneIn === 0) return;
    if (request.kind === 'write' || request.kind === 'read') return;
    if (!this.#prng.chance(1, crashAtDiskOneIn)) return;
    const life = server.lifeCount;
    this.#clock.after(this.#prng.below(DISK_CRASH_US_MAX), () => {
      if (!this.#isActive || server.lifeCount !== life) return;
      if (this.#prng.chance(3, 4)) this.#cutPower(server);
      else this.#kill(server);
    });
  }

  /** Runs the action at random intervals with the given mean, or never if the mean is 0. */
  #repeat(everyUs: number, action: () => void): void {
    if (everyUs === 0) return;
    this.#clock.after(this.#prng.below(2 * everyUs) + 1, () => {
      if (!this.#isActive) return;
      action();
      this.#repeat(everyUs, action);
    });
  }

  #inject(): void {
    const fault = this.#prng.pick(this.#faults);
    const server = this.#prng.pick(this.#servers);
    switch (fault) {
      case 'kill':
        return this.#kill(server);
      case 'powerCut':
        return this.#cutPower(server);
      case 'powerCutAll':
        for (const one of this.#servers) this.#cutPower(one);
        return;
      case 'stop':
        this.counts.stopCount++;
        this.#note(server, 'stop');
        return server.stop();
      case 'pause':
        this.#note(server, 'pause');
        return server.pause(this.#prng.below(PAUSE_US_MAX));
      case 'wallJump':
        this.#note(server, 'wall clock jumps');
        return server.jumpWallClock(this.#prng.below(2 * JUMP_MS_MAX) - JUMP_MS_MAX);
      case 'isolate':
        return this.#partition([server.host]);
      case 'split':
        return this.#partition(this.#someHosts());
      case 'oneWay':
        return this.#oneWay(server.host, this.#prng.pick(this.#servers).host);
      case 'clog':
        return this.#clog(server.host, this.#prng.pick(this.#servers).host);
      case 'cut':
        return this.#cutSome();
      case 'darken':
        return this.#darkenOne();
      case 'strand':
        return this.#strandOne();
      case 'loseVolume':
      case 'damage':
        return this.#members[fault](server);
    }
  }

  /** Asks a server to request or yield leadership. */
  #handOver(): void {
    const wanted = this.#prng.pick(this.#servers);
    const isYield = this.#prng.chance(1, 2);
    this.#note(wanted, isYield ? 'ydld' : 'rqld');
    for (const { host } of isYield ? this.#servers : [wanted]) {
      sendWord(this.#net, host, CLIENT_PORT, isYield ? 'ydld' : 'rqld');
    }
  }

  get #brokenUsMax(): number {
    return this.#plan.leaderCrashEveryUs || BROKEN_US_MAX;
  }

  /** Sometimes another server crashes too, during the election or the synchronization. */
  #crashLeaderLater(): void {
    const { leaderCrashEveryUs } = this.#plan;
    if (leaderCrashEveryUs === 0) return;
    this.#clock.after(this.#prng.below(2 * leaderCrashEveryUs) + 1, () => {
      if (!this.#isActive) return;
      this.#crashLeaderLater();
      const leader = this.#servers.find((server) => this.#members.isLeader(server));
      if (leader === undefined) return;
      if (this.#prng.chance(1, 4)) this.#cutPower(leader);
      else this.#kill(leader);
      if (!this.#prng.chance(1, 4)) return;
      this.#clock.after(this.#prng.below(SECOND_CRASH_US_MAX), () => {
        if (this.#isActive) this.#kill(this.#prng.pick(this.#servers));
      });
    });
  }

  #kill(server: SimServer<M>): void {
    if (!server.isRunning) return;
    this.counts.killCount++;
    this.#note(server, 'kill');
    server.kill();
  }

  #cutPower(server: SimServer<M>): void {
    this.counts.powerCutCount++;
    this.#note(server, 'power cut');
    server.cutPower();
  }

  /** Picks the hosts on one side of a partition: at least one, but not all. */
  #someHosts(): string[] {
    const hosts = this.#servers.map(({ host }) => host);
    this.#prng.shuffle(hosts);
    return hosts.slice(0, 1 + this.#prng.below(Math.max(hosts.length - 1, 1)));
  }

  #partition(oneSide: readonly string[]): void {
    this.counts.partitionCount++;
    this.#trace.line('network', `partition of ${oneSide}`);
    const ways: [string, string][] = [];
    for (const near of oneSide) {
      for (const { host: far } of this.#servers) {
        if (!oneSide.includes(far)) ways.push([near, far], [far, near]);
      }
    }
    this.#blockForAWhile(ways);
  }

  #oneWay(from: string, to: string): void {
    this.counts.partitionCount++;
    this.#trace.line('network', `nothing passes from ${from} to ${to}`);
    this.#blockForAWhile([[from, to]]);
  }

  #blockForAWhile(ways: readonly [string, string][]): void {
    for (const [from, to] of ways) this.#net.block(from, to);
    this.#clock.after(this.#prng.below(this.#brokenUsMax) + 1, () => {
      for (const [from, to] of ways) this.#net.unblock(from, to);
    });
  }

  #clog(from: string, to: string): void {
    this.#trace.line('network', `slow from ${from} to ${to}`);
    this.#net.clog(from, to, this.#prng.below(CLOG_US_MAX) + 1);
    this.#clock.after(this.#prng.below(this.#brokenUsMax) + 1, () => this.#net.clog(from, to, 0));
  }

  #cutSome(): void {
    const oneIn = this.#prng.pick([1, 3, 10]);
    this.#trace.note('network', 'cut one in', oneIn);
    for (const connection of this.#net.connections) {
      if (!this.#prng.chance(1, oneIn)) continue;
      connection.cut(this.#prng.below(BROKEN_US_MAX / 10), this.#prng.below(BROKEN_US_MAX / 10));
    }
  }

  #darkenOne(): void {
    const connections = [...this.#net.connections];
    if (connections.length === 0) return;
    const connection = this.#prng.pick(connections);
    this.#trace.note('network', 'dark', connection.id);
    connection.darken();
  }

  /** Holds back a client's bytes until it has moved to another server, then delivers them. */
  #strandOne(): void {
    const isOfClient = ({ dialler }: Connection): boolean => Number.isNaN(sidOf(dialler.host));
    const connections = [...this.#net.connections].filter(isOfClient);
    if (connections.length === 0) return;
    const { dialler, acceptor } = this.#prng.pick(connections);
    this.#oneWay(dialler.host, acceptor.host);
  }

  #note(server: SimServer<M>, what: string): void {
    this.#trace.note(`server ${server.sid}`, what);
  }
}
