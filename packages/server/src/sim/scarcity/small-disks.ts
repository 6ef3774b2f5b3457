/**
 * A scarcity run without floods: steady updates pass through small disks, so that purges follow
 * each other, and another program may fill the disk of one member. Members also restart. None of
 * this may cause a refusal, or disturb the clients of the other members (guarantees 11 and 12).
 */

import { ErrorCode, errorName, type Prng } from '@zabra/protocol';
import { expectThat } from '../checkers/violation.ts';
import type { TimingEnsemble } from '../timing/timing-ensemble.ts';
import type { Plan } from '../world/plan.ts';
import * as m from './messages.ts';
import { type Message, RawClient } from './raw-client.ts';
import { Resources } from './resources.ts';
import { drawScarcityPlan, type Scarcity } from './scarcity-plan.ts';
import { NO_NEEDLESS_REFUSAL, Shortages } from './shortages.ts';

const UNDISTURBED = 'A healthy quorum is enough';
const KIB = 1024;
const MIB = 1024 * KIB;
const HOST = '10.0.2.2';
const ZNODE_BYTES = 16 * KIB;
/** The tree takes this part of a disk. With the largest, the disk is low all the time. */
const TREE_PARTS = [1 / 100, 1 / 12, 1 / 6, 1 / 3];
const PHASE_MS = 3000;
const PROBE_MS = 100;
/** Several syncs of a transfer of leadership, at up to 20 ms each, and the wait for joiners. */
const STALL_MS_MAX = 700;

export function drawSmallDiskPlan(prng: Prng): [Plan, Scarcity] {
  const [drawn, scarcity] = drawScarcityPlan(prng);
  const voterCount = prng.pick([1, 3, 3, 3, 3, 5]);
  const observerCount = voterCount === 3 && prng.chance(1, 3) ? 1 : 0;
  const autopurgeIntervalMs = prng.pick([0, 3_600_000, 3_600_000]);
  const each = (value: number): number[] => Array(voterCount + observerCount).fill(value);
  const memoryBytes = 64 * MIB;
  return [
    { ...drawn, voterCount, observerCount, autopurgeIntervalMs },
    {
      ...scarcity,
      memoryBytes,
      ceilingBytes: each(memoryBytes),
      diskBytes: each(3 * MIB + prng.below(MIB)),
      otherBytes: each(0),
      slowSyncMs: 0,
      abuses: [],
    },
  ];
}

export class SmallDisks {
  readonly #fixture: TimingEnsemble;
  readonly #diskBytes: number;
  readonly #resources: Resources;
  readonly #shortages: Shortages;
  /** The member whose disk another program has filled; 0 for none. */
  #fullSid = 0;
  /** When the last restart was over; the future during one. */
  #calmSinceMs = 0;
  #isOver = false;
  #probeCount = 0;

  constructor(fixture: TimingEnsemble, scarcity: Scarcity) {
    this.#fixture = fixture;
    this.#diskBytes = scarcity.diskBytes[0] as number;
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
      onEvent: ({ sid }, { message }) => shortages.onEvent(sid, message),
    };
  }

  run(): void {
    const fixture = this.#fixture;
    const { prng, plan, sids } = fixture;
    fixture.recover(0);
    const sickSid = prng.chance(1, 3) ? fixture.leaderSid : prng.pick(sids);
    const healthy = sids.filter((sid) => sid !== sickSid);
    this.#update(healthy.length > 0 ? prng.pick(healthy) : 1);
    for (const sid of sids) this.#repeat(sid, PROBE_MS, () => this.#nextProbe());
    fixture.run(PHASE_MS + prng.below(PHASE_MS));
    if (plan.voterCount > 1 && prng.chance(3, 4)) this.#fill(sickSid);
    fixture.run(PHASE_MS);
    if (prng.chance(1, 2)) this.#restart(healthy.length > 0 ? prng.pick(healthy) : 1);
    fixture.run(PHASE_MS);
    if (this.#fullSid !== 0) this.#resources.setOtherBytes(fixture.server(this.#fullSid), 0);
    this.#isOver = true;
    fixture.recover(0);
    const zxids = () => new Set(sids.map((sid) => fixture.status(sid)?.lastProcessedZxid));
    const hasCaughtUp = fixture.runUntil(() => zxids().size === 1, 30_000);
    expectThat(hasCaughtUp, UNDISTURBED, () => `a member stays behind: ${fixture.describe()}`);
  }

  /** Builds the tree, and then rewrites it. Without autopurge, the log must not fill the disks. */
  #update(sid: number): void {
    const { prng, plan } = this.#fixture;
    const isPurged = plan.autopurgeIntervalMs > 0;
    const treeBytes = this.#diskBytes * (isPurged ? prng.pick(TREE_PARTS) : 1 / 100);
    const znodeCount = Math.ceil(treeBytes / ZNODE_BYTES);
    let count = 0;
    this.#repeat(sid, isPurged ? 40 : 250, () => {
      const path = `/znode-${count % znodeCount}`;
      return count++ < znodeCount ? m.create(path, ZNODE_BYTES) : m.setData(path, ZNODE_BYTES);
    });
  }

  #nextProbe(): Message {
    return m.create(`/probe-${this.#probeCount++}`, 0);
  }

  /** Sends a write, and the next one some time after the reply. Reconnects if necessary. */
  #repeat(sid: number, pauseMs: number, next: () => Message): void {
    const fixture = this.#fixture;
    const client = new RawClient(fixture, HOST, sid);
    client.observer = this.#shortages;
    const later = (go: () => void): void => {
      fixture.clock.after(pauseMs * 1000, () => this.#isOver || go());
    };
    let sentMs = fixture.nowMs;
    const send = (): void => {
      if (client.isClosed) return;
      sentMs = fixture.nowMs;
      client.ask(next(), (code) => {
        this.#onOutcome(sid, sentMs, code);
        later(send);
      });
    };
    client.onSession = send;
    client.onEnded = () => {
      this.#onOutcome(sid, sentMs, ErrorCode.CONNECTIONLOSS);
      later(() => this.#repeat(sid, pauseMs, next));
    };
  }

  #onOutcome(sid: number, sentMs: number, code: number): void {
    const describe = (): string => `a write on server ${sid}: ${errorName(code)}`;
    const mayBeRefused = this.#fullSid !== 0;
    expectThat(code !== ErrorCode.SYSTEMERROR || mayBeRefused, NO_NEEDLESS_REFUSAL, describe);
    const { voterCount, hasObserverMasters } = this.#fixture.plan;
    // An observer depends on the follower that it is connected to.
    const mayFollowFull = sid > voterCount && hasObserverMasters && this.#fullSid !== 0;
    if (sid === this.#fullSid || mayFollowFull || sentMs < this.#calmSinceMs) return;
    // A restart may have lost the create of a znode.
    expectThat(code === ErrorCode.OK || code === ErrorCode.NONODE, UNDISTURBED, describe);
    const tookMs = this.#fixture.nowMs - sentMs;
    expectThat(tookMs <= STALL_MS_MAX, UNDISTURBED, `a write on server ${sid} took ${tookMs} ms`);
  }

  /** Leaves what the member is writing already, and less than its reserve. */
  #fill(sid: number): void {
    const server = this.#fixture.server(sid);
    const { snapshotBytes = 0 } = server.machine?.state.database ?? {};
    const isWriting =
      Number.isFinite(server.machine?.diskReportDelayMs) || this.#fixture.plan.snapCount < 10_000;
    const busyBytes = 2 * ZNODE_BYTES + (isWriting ? snapshotBytes : 0);
    const leftBytes = busyBytes + this.#fixture.prng.below(Math.floor(this.#diskBytes / 20));
    const otherBytes = Math.max(0, this.#resources.freeBytesOf(server) - leftBytes);
    this.#fullSid = sid;
    this.#fixture.note(`another program fills the disk of server ${sid}`);
    this.#resources.setOtherBytes(server, otherBytes);
  }

  #restart(sid: number): void {
    const fixture = this.#fixture;
    const server = fixture.server(sid);
    this.#calmSinceMs = Number.POSITIVE_INFINITY;
    if (fixture.prng.chance(1, 2)) server.kill();
    else server.stop();
    fixture.runUntil(() => !server.isRunning, 15_000);
    fixture.run(fixture.prng.pick([50, 1500]));
    server.start();
    const serves = (one: number) => one === this.#fullSid || fixture.status(one)?.serving === true;
    const isBack = fixture.runUntil(() => fixture.sids.every(serves), 15_000);
    expectThat(isBack, UNDISTURBED, () => fixture.describe());
    this.#calmSinceMs = fixture.nowMs + 1000;
  }
}
