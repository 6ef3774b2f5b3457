/**
 * Tests observers that connect to followers (`observerMasterPort`), in every combination of Zabra
 * and Apache: writes and syncs through an observer, a session that moves between an observer and
 * its master, failover to another master, and an observer that rejoins. Every member has its own
 * address, because all masters listen on the same port.
 */

import assert from 'node:assert/strict';
import { before, describe, it } from 'node:test';
import { connect } from '@zabra/client';
import { freePorts } from '#server/host/free-ports.test-kit.js';
import { figure } from '../process/observer-masters.test-kit.ts';
import { runningMs } from '../process/running-clock.ts';
import { sampled } from '../process/sampled.ts';
import type { ServerKind, ServerProcess } from '../process/server-process.ts';
import { waitFor } from '../process/wait-for.ts';
import { MixedEnsemble } from './mixed-ensemble.ts';

const DEADLINE_MS = 60_000;
const LEADER = 3;
/** The timeout of the idle session, which stays idle for twice as long. */
const IDLE_MS = 16_000;

interface MasterCase {
  readonly name: string;
  readonly kinds: readonly ServerKind[];
  readonly observers: readonly number[];
}

const CASES: readonly MasterCase[] = [
  {
    name: 'Apache observes at followers of ours',
    kinds: ['zabra', 'zabra', 'zabra', 'apache-3.10.0'],
    observers: [4],
  },
  {
    name: "we observe at Apache's followers",
    kinds: ['apache-3.9.5', 'apache-3.9.5', 'apache-3.9.5', 'zabra'],
    observers: [4],
  },
  {
    name: 'both observe at followers of ours, which Apache leads',
    kinds: ['zabra', 'zabra', 'apache-3.10.0', 'apache-3.10.0', 'zabra'],
    observers: [4, 5],
  },
  {
    name: 'we observe at followers of both kinds, which one of ours leads',
    kinds: ['apache-3.9.5', 'zabra', 'zabra', 'zabra'],
    observers: [4],
  },
];

/** The masters relay session activity to a leader of the other implementation. */
const IDLE_CASES: readonly MasterCase[] = [
  {
    name: 'of both kinds, at followers of ours, which Apache leads',
    kinds: ['zabra', 'zabra', 'apache-3.9.5', 'apache-3.9.5', 'zabra'],
    observers: [4, 5],
  },
  {
    name: "of both kinds, at Apache's followers, which one of ours leads",
    kinds: ['apache-3.10.0', 'apache-3.10.0', 'zabra', 'apache-3.10.0', 'zabra'],
    observers: [4, 5],
  },
];

/** Waits until the observer serves with a master other than `notSid`, and returns that sid. */
async function masterOf(observer: ServerProcess, notSid: number): Promise<number> {
  return await waitFor('a master', DEADLINE_MS, async () => {
    if ((await observer.mode()) !== 'observer') return null;
    const sid = await figure(observer, 'observer_master_id');
    return sid === null || sid < 1 || sid === notSid ? null : sid;
  });
}

/** Moves a session with an ephemeral between an observer and its master by killing each in turn. */
async function moveSession(ensemble: MixedEnsemble, observer: ServerProcess): Promise<void> {
  const master = ensemble.server(await masterOf(observer, LEADER));
  const ports = [observer, master].map(({ clientPort }) => `127.0.0.1:${clientPort}`);
  const zk = await connect(ports.join(','), { sessionTimeoutMs: 20_000 });
  const session = zk.sessionId;
  const path = `/moves-${observer.clientPort}`;
  await zk.create(path, null, { ephemeral: true });
  for (const server of [observer, master]) {
    await server.end('SIGKILL');
    await waitFor('the session at the other server', DEADLINE_MS, () =>
      zk.setData(path, 'moved').then(
        () => true,
        () => false,
      ),
    );
    await zk.sync(path);
    assert.equal((await zk.getData(path)).stat.ephemeralOwner, session);
    server.start();
    await server.waitUntilServing(DEADLINE_MS);
  }
  assert.equal(zk.sessionId, session);
  await zk.close();
}

async function assertMasters(ensemble: MixedEnsemble, observers: readonly number[]): Promise<void> {
  for (const sid of observers) {
    const master = await masterOf(ensemble.server(sid), -1);
    assert.notEqual(master, LEADER, `observer ${sid} is at the leader`);
    await waitFor('the master to count its observers', DEADLINE_MS, async () => {
      return ((await figure(ensemble.server(master), 'synced_observers')) ?? 0) >= 1;
    });
  }
  assert.equal(await figure(ensemble.server(LEADER), 'synced_observers'), 0);
}

/**
 * Checks that an idle session on an observer stays alive, although its touches take two hops to
 * reach the leader. The timeout allows for the machine stalling for a few seconds.
 */
async function idleThrough(observer: ServerProcess): Promise<void> {
  const zk = await connect(`127.0.0.1:${observer.clientPort}`, { sessionTimeoutMs: IDLE_MS });
  const path = `/idle-${observer.clientPort}`;
  await zk.create(path, null, { ephemeral: true });
  const untilMs = runningMs() + 2 * IDLE_MS + 1000;
  await waitFor('twice the timeout to pass', DEADLINE_MS, () => runningMs() > untilMs);
  assert.notEqual(await zk.exists(path), null);
  await zk.close();
}

async function runCase(
  { kinds, observers }: MasterCase,
  port: number,
  drill: (ensemble: MixedEnsemble) => Promise<void>,
): Promise<void> {
  const options = {
    kinds,
    observers,
    leader: LEADER,
    hostsOf: (sid: number) => [`127.0.0.${sid}`],
    extra: [`observerMasterPort=${port}`],
  };
  await MixedEnsemble.run(options, async (ensemble) => {
    await assertMasters(ensemble, observers);
    await drill(ensemble);
  });
}

// The idle session tests mostly wait, so they run concurrently with the other tests.
describe('observers connected to followers', { concurrency: 2 }, () => {
  let ports: number[] = [];
  before(async () => {
    ports = await freePorts(2);
  });

  describe('keep the idle sessions of their clients', { concurrency: 1 }, () => {
    for (const idle of sampled(IDLE_CASES)) {
      it(idle.name, async () => {
        await runCase(idle, ports[0] ?? 0, async (ensemble) => {
          await Promise.all(idle.observers.map((sid) => idleThrough(ensemble.server(sid))));
        });
      });
    }
  });

  describe('behave like other members', { concurrency: 1 }, () => {
    for (const drilled of sampled(CASES)) {
      const { name, observers } = drilled;
      it(name, async () => {
        await runCase(drilled, ports[1] ?? 0, async (ensemble) => {
          await ensemble.writeThroughAll();
          const first = ensemble.server(observers[0] ?? 0);
          const master = await masterOf(first, -1);
          await ensemble.server(master).end('SIGKILL');
          await masterOf(first, master);
          await ensemble.writeThroughAll();
          await ensemble.start(master);
          await first.end('SIGKILL');
          await ensemble.writeOften(ensemble.server(LEADER), 100);
          await ensemble.rejoin(first, 'DIFF');
          await ensemble.writeThrough(first);
          await moveSession(ensemble, first);
          await ensemble.writeThroughAll();
          await ensemble.assertEqual();
          await assertMasters(ensemble, observers);
        });
      });
    }
  });
});
