/**
 * Defines the episodes of a timing run. Each injects one fault into a healthy ensemble, and checks
 * what docs/reference/guarantees.md promises for that fault. The checkers of expired sessions and
 * of `sync` observe every episode.
 */

import { CreateRequest, ReconfigRequest } from '@zabra/client/session';
import { CreateMode, OPEN_ACL_UNSAFE, OpCode } from '@zabra/protocol';
import { expectThat } from '../checkers/violation.ts';
import {
  CLIENT_PORT,
  ELECTION_PORT,
  hostOf,
  OBSERVER_MASTER_PORT,
  QUORUM_PORT,
  QUORUM_PORTS,
} from '../world/member-config.ts';
import type { Resident } from './resident.ts';
import type { Stage } from './stage.ts';

const LEADER_STAYS = 'A stall that is shorter than syncLimit causes no election';
const CLIENTS_STAY = 'A stall that is shorter than a third of its timeout disconnects no client';
const LOCALS_STAY = 'A stall between the members disconnects no local session';
const REPLACED = 'A quorum replaces a lost leader within failureDetectionMs plus one second';
const CLIENTS_KEPT = 'The clients of a quorum stay connected while it replaces the leader';
const UNDISTURBED = 'A member that is alone in its suspicion disturbs nobody';
const ANY_INTERVAL = 'A client that pings within its timeout keeps its connection';
const RECONFIGURES = 'A healthy ensemble commits a reconfiguration';
const THREAD_ALONE = 'A stalled I/O thread disturbs only its own clients';
const STOPS = 'A planned stop ends';

/** How far the members' clocks may be ahead of the simulated time, as a factor. */
const DRIFT = 1.02;
/** A stall ends for a client a few round trips after it ends on the network. */
const ROUND_TRIPS_MS = 150;
const SLOW_BYTES_PER_SECOND = 10_000;
const FOREVER_MS = 120_000;

/** Remembers the state before a fault, to tell afterwards who was disturbed. */
class Witness {
  readonly #stage: Stage;
  readonly #electionCount: number;
  readonly #disconnectCounts: number[];
  readonly epoch: number;
  readonly sinceMs: number;

  constructor(stage: Stage) {
    this.#stage = stage;
    this.#electionCount = stage.ensemble.checkers.electionCount;
    this.#disconnectCounts = stage.residents.map(({ disconnectCount }) => disconnectCount);
    this.epoch = stage.status(1)?.currentEpoch ?? -1;
    this.sinceMs = stage.nowMs;
  }

  /** The time since the fault began, as the fastest clock measures it. */
  get stallMs(): number {
    return (this.#stage.nowMs - this.sinceMs) * DRIFT + ROUND_TRIPS_MS;
  }

  expectNoElection(property: string): void {
    const stage = this.#stage;
    const isSame = stage.ensemble.checkers.electionCount === this.#electionCount;
    expectThat(isSame, property, () => stage.describe());
  }

  /** Expects that the clients of these members stayed, if their timeout allows for the stall. */
  expectConnected(property: string, sids: readonly number[], stallMs: number): void {
    for (const [
      index,
      { id, sid, timeoutMs, disconnectCount },
    ] of this.#stage.residents.entries()) {
      if (!sids.includes(sid) || stallMs >= timeoutMs / 3) continue;
      const found = `client ${id} of server ${sid}, timeout ${timeoutMs} ms, stall ${stallMs} ms`;
      expectThat(disconnectCount === this.#disconnectCounts[index], property, found);
    }
  }

  /** An idle client's session stays local. No leader can expire it, so it needs no lease. */
  expectLocalsConnected(): void {
    const { residents, plan } = this.#stage;
    if (plan.localSessions === 'none') return;
    for (const [index, { id, isBusy, disconnectCount }] of residents.entries()) {
      const hasStayed = disconnectCount === this.#disconnectCounts[index];
      expectThat(isBusy || hasStayed, LOCALS_STAY, `client ${id}`);
    }
  }

  /** Expects that the pingers of these members stayed, unless they ping too rarely. */
  expectPingers(sids: readonly number[]): void {
    for (const { sid, isPunctual, lostAfterUs } of this.#stage.pingers) {
      if (!isPunctual || !sids.includes(sid)) continue;
      expectThat(lostAfterUs < this.sinceMs * 1000, ANY_INTERVAL, `server ${sid}`);
    }
  }
}

function othersThan(sids: readonly number[], ...excluded: number[]): number[] {
  return sids.filter((sid) => !excluded.includes(sid));
}

function isQuorum({ verifier }: Stage, sids: readonly number[]): boolean {
  return verifier.isQuorum((sid) => sids.includes(sid));
}

/** A learner's process, its links, or the whole network stalls for a while. */
function stall(stage: Stage): void {
  const { prng, sids, syncLimitMs } = stage;
  const learner = prng.pick(othersThan(sids, stage.leaderSid));
  const what = prng.pick(['process', 'links', 'network', 'network']);
  // TCP's backoff can double a stall of the network.
  const ms = 1 + prng.below(what === 'process' ? syncLimitMs : Math.floor(syncLimitMs / 1.5));
  stage.note(`the ${what} of server ${learner} stalls for ${ms} ms`);
  const before = new Witness(stage);
  if (what === 'process') stage.server(learner).pause(ms * 1000);
  else stage.separate(what === 'links' ? [learner] : sids, sids);
  stage.run(ms);
  stage.net.heal();
  stage.runUntil(() => !stage.net.isStalled, FOREVER_MS);
  const { stallMs } = before;
  stage.recover();
  if (stallMs >= syncLimitMs) return;
  before.expectNoElection(LEADER_STAYS);
  before.expectConnected(CLIENTS_STAY, sids, stallMs);
  if (what !== 'process') before.expectLocalsConnected();
}

/** The I/O thread of one member stalls with replies in its ring, often until sessions expire. */
function stalledThread(stage: Stage): void {
  const { prng, sids, clock } = stage;
  const { sid, timeoutMs } = prng.pick(stage.residents);
  const ms = 1 + prng.below(prng.pick([Math.floor(timeoutMs / 3), 3 * timeoutMs]));
  for (const resident of stage.residents) {
    if (resident.sid === sid) resident.work(1000, clock.nowUs + 100_000);
  }
  stage.run(prng.below(100));
  stage.note(`the I/O thread of server ${sid} stalls for ${ms} ms`);
  const before = new Witness(stage);
  stage.server(sid).stallIoThread(ms * 1000);
  stage.run(ms);
  const { stallMs } = before;
  stage.recover();
  before.expectNoElection(THREAD_ALONE);
  before.expectConnected(THREAD_ALONE, othersThan(sids, sid), 0);
  before.expectConnected(CLIENTS_STAY, [sid], stallMs);
}

/** Large writes cross slow links. A single one may take longer than syncLimit. */
function slowLinks(stage: Stage): void {
  const { prng, sids, leaderSid, net } = stage;
  const learners = othersThan(sids, leaderSid);
  const slow = prng.chance(1, 3) ? learners : [prng.pick(learners)];
  const bytes = prng.below((stage.syncLimitMs * SLOW_BYTES_PER_SECOND * 1.3) / 1000);
  const writer = prng.pick(stage.residents.filter(({ sid }) => sid === leaderSid));
  stage.note(`${bytes} bytes cross the slow links of ${slow}`);
  const before = new Witness(stage);
  for (const sid of slow) {
    for (const other of sids) net.throttle(hostOf(other), hostOf(sid), SLOW_BYTES_PER_SECOND);
  }
  writer.ask(largeWrite(bytes));
  stage.run(ROUND_TRIPS_MS);
  stage.runUntil(() => !net.isStalled, FOREVER_MS);
  net.heal();
  // An observer gets the write only after the followers have it.
  stage.run(ROUND_TRIPS_MS);
  const { stallMs } = before;
  stage.recover();
  before.expectNoElection(LEADER_STAYS);
  before.expectConnected(CLIENTS_STAY, sids, stallMs);
}

function largeWrite(bytes: number): CreateRequest {
  const mode = CreateMode.PERSISTENT_SEQUENTIAL;
  return new CreateRequest(OpCode.create, '/large-', new Uint8Array(bytes), OPEN_ACL_UNSAFE, mode);
}

const LOSSES: Readonly<Record<string, (stage: Stage, sid: number, ms: number) => void>> = {
  'is killed': (stage, sid) => stage.server(sid).kill(),
  'loses power': (stage, sid) => stage.server(sid).cutPower(),
  freezes: (stage, sid, ms) => stage.server(sid).pause(ms * 1000),
  'is cut off': (stage, sid) => stage.separate([sid], stage.sids),
  'cannot receive': (stage, sid) => stage.block(stage.sids, [sid]),
  'cannot send': (stage, sid) => stage.block([sid], stage.sids),
  'is cut off and runs in bursts': (stage, sid, ms) => {
    stage.separate([sid], stage.sids);
    runInBursts(stage, sid, ms);
  },
  'is cut off and then freezes': (stage, sid, ms) => {
    stage.separate([sid], stage.sids);
    const afterMs = stage.prng.below(ms);
    stage.clock.after(afterMs * 1000, () => stage.server(sid).pause((ms - afterMs) * 1000));
  },
};

function runInBursts(stage: Stage, sid: number, ms: number): void {
  const pauseMs = 200 + stage.prng.below(2000);
  for (let atMs = 0; atMs + pauseMs < ms; atMs += pauseMs + 1 + stage.prng.below(300)) {
    stage.clock.after(atMs * 1000, () => stage.server(sid).pause(pauseMs * 1000));
  }
}

/** Injects one of the `LOSSES`, and returns how long it must last: often until sessions expire. */
function lose(stage: Stage, sid: number, msMin: number): number {
  const [what, inject] = stage.prng.pick(Object.entries(LOSSES));
  const ms = msMin + stage.prng.below(8 * stage.plan.tickTimeMs);
  stage.note(`server ${sid} ${what} for ${ms} ms`);
  inject(stage, sid, ms);
  return ms;
}

/** The leader loses its links to these voters. The remaining voter may lose some links too. */
function split(stage: Stage, voters: readonly number[], msMin: number): number {
  const { prng, leaderSid, verifier } = stage;
  const others = othersThan(verifier.voters, leaderSid, ...voters);
  const kept = prng.pick(voters);
  stage.note(`server ${leaderSid} is cut off from ${voters}`);
  stage.separate([leaderSid], voters);
  if (prng.chance(1, 2) && !isQuorum(stage, [kept, ...others])) {
    stage.note(`server ${others} reaches only ${kept}`);
    stage.separate(others, [leaderSid, ...othersThan(voters, kept)]);
  }
  return msMin + prng.below(stage.syncLimitMs);
}

function lostLeader(stage: Stage): void {
  const { prng, leaderSid, verifier, plan } = stage;
  const followers = othersThan(verifier.voters, leaderSid);
  const far = othersThan(followers, prng.pick(followers));
  // One voter may have the weight of a quorum, but it would be alone in its suspicion.
  const isSplit = prng.chance(1, 3) && far.length > 1 && isQuorum(stage, far);
  const voters = isSplit ? far : followers;
  const limitMs = plan.failureDetectionMs + 1000;
  const behind = stage.behindSnapshots(voters);
  const before = new Witness(stage);
  const ms = isSplit ? split(stage, voters, limitMs) : lose(stage, leaderSid, limitMs);
  const untilMs = stage.nowMs + ms;
  const isServing = (sid: number): boolean => {
    const status = stage.status(sid);
    return status !== null && status.serving && status.currentEpoch > before.epoch;
  };
  const hasQuorum = isQuorum(stage, voters);
  if (hasQuorum) {
    const isReplaced = stage.runUntil(() => voters.every(isServing), limitMs);
    expectThat(isReplaced, REPLACED, () => stage.describe());
  }
  stage.run(Math.max(0, untilMs - stage.nowMs));
  stage.recover();
  const kept = othersThan(isSplit ? voters : stage.sids, leaderSid, ...behind);
  if (hasQuorum) before.expectConnected(CLIENTS_KEPT, kept, limitMs);
}

/** A learner is cut off, and freezes just before it would close a client's connection. */
function freezeLate(stage: Stage, sid: number): void {
  const { timeoutMs } = stage.prng.pick(stage.residents.filter((one) => one.sid === sid));
  stage.note(`server ${sid} is cut off, and freezes late for a timeout of ${timeoutMs} ms`);
  stage.separate([sid], stage.sids);
  stage.run(timeoutMs / 2);
  stage.server(sid).pause(timeoutMs * 1000);
  stage.run(timeoutMs);
}

/** One learner is lost, or only loses its contact with the leader. */
function lostLearner(stage: Stage): void {
  const { prng, sids, leaderSid, verifier, plan } = stage;
  const learner = prng.pick(othersThan(sids, leaderSid));
  const others = othersThan(plan.hasObserverMasters ? verifier.voters : sids, learner);
  const untilMs = isQuorum(stage, others) ? stage.killClients() : 0;
  const before = new Witness(stage);
  if (prng.chance(1, 3)) {
    stage.note(`server ${learner} loses contact with the leader`);
    stage.separate([learner], [leaderSid]);
    stage.run(prng.below(2 * stage.syncLimitMs));
  } else if (prng.chance(1, 6)) freezeLate(stage, learner);
  else stage.run(lose(stage, learner, 1));
  stage.recover();
  if (!isQuorum(stage, others)) return;
  stage.run(Math.max(0, untilMs - stage.nowMs));
  const isSameEpoch = stage.status(leaderSid)?.currentEpoch === before.epoch;
  expectThat(isSameEpoch, UNDISTURBED, () => stage.describe());
  before.expectConnected(UNDISTURBED, others, 0);
  before.expectPingers(others);
}

/** The learners' connections are reset on their side only, as by a proxy that lost its state. */
function reset(stage: Stage): void {
  stage.note('the connections to the leader are reset on one side');
  for (const connection of stage.net.connections) {
    if (connection.acceptor.port !== QUORUM_PORT) continue;
    connection.darken();
    connection.dialler.close('ECONNRESET');
  }
  hurry(stage, 1000);
  stage.run(1000);
  stage.recover();
}

/** Every client keeps requests in flight for a while. */
function hurry({ residents, clock, prng }: Stage, ms: number): void {
  const everyUs = prng.pick([20_000, 200_000]);
  for (const resident of residents) resident.work(everyUs, clock.nowUs + ms * 1000);
}

/** Some links between members break while requests are in flight. The leader stays. */
function brokenLinks(stage: Stage): void {
  const { prng } = stage;
  hurry(stage, 500);
  for (let count = 1 + prng.below(3); count > 0; count--) {
    stage.run(prng.below(150));
    const links = [...stage.net.connections].filter(({ acceptor }) => isReplication(acceptor.port));
    if (links.length === 0) continue;
    const link = prng.pick(links);
    stage.note(`the link from ${link.dialler.host} to ${link.acceptor.host} breaks`);
    link.cut(prng.below(50_000), prng.below(50_000));
  }
  stage.recover();
}

function isReplication(port: number): boolean {
  return port === OBSERVER_MASTER_PORT || QUORUM_PORTS.some((one) => one === port);
}

/** The leader is away for a few seconds, with writes in flight, and then rejoins. */
function absentLeader(stage: Stage): void {
  const { prng, leaderSid, sids } = stage;
  const what = prng.pick(['is paused', 'is paused', 'is cut off', 'is cut off', 'loses its links']);
  const ms = 500 + prng.below(stage.syncLimitMs * (what === 'is paused' ? 0.75 : 0.45));
  hurry(stage, prng.pick([300, 2500]));
  stage.run(prng.below(100));
  stage.note(`server ${leaderSid} ${what} for ${ms} ms`);
  const links = [...stage.net.connections].filter(({ acceptor }) => isReplication(acceptor.port));
  if (what === 'is paused') stage.server(leaderSid).pause(ms * 1000);
  else if (what === 'is cut off') stage.separate([leaderSid], sids);
  else for (const link of links) link.darken();
  stage.run(ms);
  // No link recovers from that. If the followers alone are no quorum, they wait for syncLimit.
  if (what === 'loses its links') {
    stage.runUntil(() => links.every(({ dialler }) => dialler.owner === null), FOREVER_MS);
  }
  stage.recover();
}

/** A reconfiguration removes the leader or moves its quorum port. Another one undoes that. */
function reconfigureLeader(stage: Stage): void {
  const { prng, leaderSid, plan } = stage;
  if (plan.changes.everyUs === 0) return absentLeader(stage);
  const host = hostOf(leaderSid);
  const lineWith = (port: number): string =>
    `server.${leaderSid}=${host}:${port}:${ELECTION_PORT}:participant;${host}:${CLIENT_PORT}`;
  const isRemoved = prng.chance(1, 2);
  stage.note(`server ${leaderSid} ${isRemoved ? 'is removed' : 'gets another quorum port'}`);
  if (isRemoved) stage.disconnections.leaving.add(leaderSid);
  const [joining, leaving] = isRemoved ? [null, `${leaderSid}`] : [lineWith(QUORUM_PORTS[1]), null];
  for (const request of [
    new ReconfigRequest(joining, leaving, null, -1),
    new ReconfigRequest(lineWith(QUORUM_PORT), null, null, -1),
  ]) {
    const { configurations } = stage.ensemble.checkers;
    const { latest } = configurations;
    hurry(stage, 300);
    stage.run(prng.below(100));
    prng.pick(stage.residents).ask(request);
    const isDone = stage.runUntil(() => configurations.latest !== latest, stage.syncLimitMs);
    expectThat(isDone, RECONFIGURES, () => stage.describe());
    stage.recover();
  }
}

/** A member is stopped on purpose while its clients are busy. */
function stop(stage: Stage): void {
  const { prng, clock } = stage;
  const { clientWire } = stage.ensemble.checkers;
  const sid = prng.chance(1, 2) ? stage.leaderSid : prng.pick(stage.sids);
  const isItsOwn = (resident: Resident): boolean => resident.sid === sid;
  for (const resident of stage.residents.filter(isItsOwn)) {
    resident.work(prng.pick([1000, 10_000]), clock.nowUs + 100_000);
  }
  stage.run(prng.below(50));
  stage.note(`server ${sid} is stopped`);
  const lines = clientWire.linesOf(sid);
  stage.disconnections.leaving.add(sid);
  stage.server(sid).stop();
  const hasEnded = stage.runUntil(() => !stage.server(sid).isRunning, stage.syncLimitMs);
  expectThat(hasEnded, STOPS, () => stage.describe());
  clientWire.expectAnswered(lines);
  stage.run(prng.below(2000));
  stage.recover();
}

export const EPISODES = {
  stall,
  slowLinks,
  lostLeader,
  absentLeader,
  reconfigureLeader,
  lostLearner,
  reset,
  brokenLinks,
  stop,
  stalledThread,
};

export type EpisodeName = keyof typeof EPISODES;
