/** Tests that members which were not restored alike never serve different data (ADR 68). */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, it } from 'node:test';
import { connect } from '@zabra/client';
import { DEADLINE_MS, expect } from './backup-fixture.ts';
import { PATIENT, TestEnsemble } from './ensemble.ts';
import { askWord } from './four-letter-word.ts';
import { ProxyProcess } from './proxy-process.ts';
import type { ServerProcess } from './server-process.ts';
import { waitFor } from './wait-for.ts';

interface Fixture {
  readonly ensemble: TestEnsemble;
  readonly one: ServerProcess;
  readonly two: ServerProcess;
  readonly three: ServerProcess;
  /** Backups from before and after the creation of /late. */
  readonly early: string;
  readonly late: string;
}

const addressOf = ({ clientPort }: ServerProcess): string => `127.0.0.1:${clientPort}`;
const filesOf = ({ configFile }: ServerProcess): string =>
  join(dirname(configFile), 'data', 'version-2');

/** Leaves the ensemble running with the znodes /early, /late and /unsaved. */
async function withBackups(use: (fixture: Fixture) => Promise<void>): Promise<void> {
  const kinds = ['zabra', 'zabra', 'zabra'] as const;
  await TestEnsemble.run({ kinds, extra: PATIENT }, async (ensemble) => {
    await ensemble.start();
    const [one, two, three] = ensemble.servers as [ServerProcess, ServerProcess, ServerProcess];
    const backupAt = (name: string): string => join(ensemble.directory, `${name}.snapshot`);
    for (const name of ['early', 'late']) {
      await create(one, `/${name}`);
      await expect(0, /./, 'snapshot', 'save', addressOf(one), backupAt(name));
    }
    await create(one, '/unsaved');
    await use({ ensemble, one, two, three, early: backupAt('early'), late: backupAt('late') });
  });
}

async function create(server: ServerProcess, path: string): Promise<void> {
  await using zk = await connect(addressOf(server));
  await zk.create(path);
}

async function namesAt(address: string): Promise<string> {
  await using zk = await connect(address);
  const { children } = await zk.getChildren('/');
  return children
    .filter((name) => name !== 'zookeeper')
    .sort()
    .join();
}

async function stop(...servers: ServerProcess[]): Promise<void> {
  await Promise.all(servers.map((server) => server.end('SIGKILL')));
}

async function restore(server: ServerProcess, backup: string, epoch: number): Promise<void> {
  fs.rmSync(filesOf(server), { recursive: true });
  const args = [backup, server.configFile, `--epoch=${epoch}`];
  await expect(0, /^Restored into/m, 'snapshot', 'restore', ...args);
}

async function start(...servers: ServerProcess[]): Promise<void> {
  for (const server of servers) server.start();
  await Promise.all(servers.map((server) => server.waitUntilServing(DEADLINE_MS)));
}

async function startToRefuse(...servers: ServerProcess[]): Promise<void> {
  for (const server of servers) server.start();
  await waitFor('the cause in srvr', DEADLINE_MS, async () => {
    const ask = ({ clientPort }: ServerProcess) => askWord(clientPort, 'srvr').catch(() => '');
    const answers = await Promise.all(servers.map(ask));
    assert.doesNotMatch(answers.join(), /^Mode:/m);
    return /^Waiting: .* were not restored alike/m.test(answers.join('\n'));
  });
}

function hasKeptFiles(server: ServerProcess): boolean {
  return fs.readdirSync(filesOf(server)).some((name) => name.startsWith('zabra.kept.'));
}

describe('restores', { concurrency: 1 }, () => {
  it('from different backups elect no leader until a quorum has the same one', async () => {
    await withBackups(async ({ one, two, three, early, late }) => {
      await stop(one, two, three);
      await restore(one, late, 4096);
      await restore(two, late, 4096);
      await restore(three, early, 4096);
      await startToRefuse(two, three);
      await start(one);
      await three.waitUntilServing(DEADLINE_MS);
      assert.equal(await namesAt(addressOf(three)), 'early,late');
      assert.deepEqual([one, two, three].map(hasKeptFiles), [false, false, true]);
    });
  });

  it('with a higher epoch erase no later write', async () => {
    await withBackups(async ({ one, two, three, late }) => {
      await stop(one, two, three);
      await restore(one, late, 4096);
      await restore(two, late, 4096);
      await restore(three, late, 8192);
      await start(one, two);
      await create(one, '/since');
      await stop(one, two);
      await startToRefuse(two, three);
      await start(one);
      assert.equal(await namesAt(addressOf(one)), 'early,late,since');
    });
  });

  it('on one member do not replace the data of the others at their next election', async () => {
    await withBackups(async ({ one, two, three, early }) => {
      await stop(one, two, three);
      await restore(three, early, 4096);
      await startToRefuse(two, three);
      await start(one);
      assert.equal(await namesAt(addressOf(one)), 'early,late,unsaved');
    });
  });

  it('on a quorum survive a restart, and reach a proxy and the last member', async () => {
    await withBackups(async ({ one, two, three, early }) => {
      await using proxy = await ProxyProcess.start(addressOf(one));
      await proxy.waitForMembers(3);
      await stop(one, two, three);
      for (const server of [two, three]) await restore(server, early, 4096);
      await start(two, three);
      await stop(two);
      await start(two);
      await proxy.waitForMembers(2);
      assert.equal(await namesAt(proxy.connectString), 'early');
      await start(one);
      await proxy.waitForMembers(3);
      assert.equal(await namesAt(addressOf(one)), 'early');
      assert.deepEqual([one, two, three].map(hasKeptFiles), [true, false, false]);
    });
  });
});
