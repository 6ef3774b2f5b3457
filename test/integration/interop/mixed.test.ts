/**
 * Tests mixed ensembles with Zabra and Apache in every role. All members accept writes, each is
 * killed and restarted in turn, one loses its disk, and all must have the same data at the end.
 * Members of 3.8.0 are stopped gracefully, because that version is known to misbehave if it is
 * killed while a session has writes in flight.
 */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { connect } from '@zabra/client';
import type { EnsembleOptions } from '../process/ensemble.ts';
import { oneIn } from '../process/sampled.ts';
import type { ServerProcess } from '../process/server-process.ts';
import { waitFor } from '../process/wait-for.ts';
import { Writer } from '../process/writer.ts';
import { MixedEnsemble } from './mixed-ensemble.ts';

interface Pairing extends EnsembleOptions {
  readonly name: string;
  readonly leader: number;
}

const PAIRINGS: readonly Pairing[] = [
  {
    name: 'Zabra leads 3.9.5 and 3.10.0',
    kinds: ['apache-3.9.5', 'apache-3.10.0', 'zabra'],
    leader: 3,
  },
  {
    name: 'Zabra follows 3.10.0 beside 3.9.5',
    kinds: ['zabra', 'apache-3.9.5', 'apache-3.10.0'],
    leader: 3,
  },
  {
    name: 'Zabra leads Zabra and 3.10.0',
    kinds: ['apache-3.10.0', 'zabra', 'zabra'],
    leader: 3,
  },
  {
    name: 'Zabra observes 3.9.5',
    kinds: ['apache-3.9.5', 'apache-3.9.5', 'apache-3.9.5', 'zabra'],
    observers: [4],
    leader: 3,
  },
  {
    name: '3.10.0 observes Zabra',
    kinds: ['zabra', 'zabra', 'zabra', 'apache-3.10.0'],
    observers: [4],
    leader: 3,
  },
  {
    name: 'in a group with weights, where 3.9.5 with the largest sid weighs nothing, Zabra leads',
    kinds: ['apache-3.9.5', 'zabra', 'zabra', 'apache-3.9.5'],
    extra: ['group.1=1:2:3:4', 'weight.1=1', 'weight.2=1', 'weight.3=1', 'weight.4=0'],
    leader: 3,
  },
];

/** Kills and restarts each member in turn, the leader last, while a client writes. */
async function killEachUnderLoad(ensemble: MixedEnsemble): Promise<void> {
  const zk = await connect(ensemble.connectString, { sessionTimeoutMs: 20_000 });
  const session = zk.sessionId;
  await zk.create('/writes');
  await zk.create('/held', null, { ephemeral: true });
  const writer = new Writer(zk, '/writes');
  writer.start(100);
  const leader = await ensemble.leader();
  const others = ensemble.servers.filter((server) => server !== leader);
  for (const server of [...others, leader]) {
    await progress(writer);
    await server.end('SIGKILL');
    await progress(writer);
    server.start();
    await server.waitUntilServing(60_000);
  }
  await progress(writer);
  await writer.stop();
  assert.equal(zk.sessionId, session);
  assert.equal((await zk.exists('/held'))?.ephemeralOwner, session);
  await zk.sync('/writes');
  const { children } = await zk.getChildren('/writes');
  const present = new Set(children);
  assert.deepEqual(
    writer.acknowledged.filter((n) => !present.has(`n-${n}`)),
    [],
  );
  await zk.close();
}

async function progress({ acknowledged }: Writer): Promise<void> {
  const wanted = acknowledged.length + 30;
  await waitFor('writes to be acknowledged', 60_000, () => acknowledged.length >= wanted);
}

/** Checks that a member with a wiped disk receives all data and rejoins the ensemble. */
async function joinEmpty(ensemble: MixedEnsemble, server: ServerProcess): Promise<void> {
  await server.end('SIGKILL');
  ensemble.wipe(server);
  await ensemble.rejoin(server, 'SNAP');
  await ensemble.writeThrough(server);
}

describe('ensembles of Zabra and Apache 3.9.5 and 3.10.0 under kills', { concurrency: 1 }, () => {
  for (const { name, ...options } of oneIn(PAIRINGS.length, PAIRINGS)) {
    it(name, async () => {
      await MixedEnsemble.run(options, async (ensemble) => {
        await ensemble.writeThroughAll();
        await killEachUnderLoad(ensemble);
        await ensemble.writeThroughAll();
        const leader = await ensemble.leader();
        const learners = ensemble.servers.filter((server) => server !== leader);
        for (const learner of learners) await joinEmpty(ensemble, learner);
        await ensemble.assertEqual();
      });
    });
  }
});

it('Zabra leads two servers of Apache 3.8.0, and follows one of them', async () => {
  const kinds = ['apache-3.8.0', 'apache-3.8.0', 'zabra'] as const;
  await MixedEnsemble.run({ kinds, leader: 3 }, async (ensemble) => {
    await ensemble.writeThroughAll();
    const [one, other, ours] = [1, 2, 3].map((sid) => ensemble.server(sid)) as [
      ServerProcess,
      ServerProcess,
      ServerProcess,
    ];
    await one.end('SIGTERM');
    await ensemble.writeThrough(ours);
    await ensemble.rejoin(one, 'DIFF');
    await joinEmpty(ensemble, other);
    await ours.end('SIGTERM');
    await ensemble.leader();
    await ensemble.writeThrough(one);
    await ensemble.start(3);
    await ensemble.writeThroughAll();
    await ensemble.assertEqual();
  });
});
