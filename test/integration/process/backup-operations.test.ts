/** Tests that backups survive what happens to them in operation, or say that they do not. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { join } from 'node:path';
import { it } from 'node:test';
import { connect, type ZooKeeperClient } from '@zabra/client';
import { freePort } from '#server/host/free-ports.test-kit.js';
import { readManifest } from '#server/offline/archive/manifest.js';
import { DEADLINE_MS, expect, SESSION, schedule, stop, withServer } from './backup-fixture.ts';
import { ChangingEnsemble } from './changing-ensemble.ts';
import { waitFor } from './wait-for.ts';

const THREE = ['zabra', 'zabra', 'zabra'] as const;

function isArchived(backup: string, client: ZooKeeperClient): boolean {
  return (readManifest(join(backup, 'archive')).at(-1)?.lastZxid ?? 0) >= Number(client.lastZxid);
}

it('O3: a schedule reports a stall, and follows an ensemble whose members were replaced', () =>
  ChangingEnsemble.run(THREE, async (ensemble) => {
    await ensemble.startFirst();
    const [to, port] = [join(ensemble.directory, 'log'), await freePort()];
    const flags = ['--metrics', `127.0.0.1:${port}`, '--timeout', '40'];
    const backup = await schedule(ensemble.connectString(1), to, ...flags);
    const untilStalled = (value: number) =>
      waitFor(`zabra_backup_stalled ${value}`, DEADLINE_MS, async () => {
        const text = await (await fetch(`http://127.0.0.1:${port}/metrics`)).text();
        return text.includes(`\nzabra_backup_stalled ${value}\n`);
      });
    const recordsWriteTo = async (sid: number): Promise<void> => {
      await using client = await connect(ensemble.connectString(sid), SESSION);
      await client.create('/write', null, { sequential: true });
      await waitFor('the write in the archive', DEADLINE_MS, () => isArchived(to, client));
    };
    await untilStalled(0);
    // A restart with a longer list, as without reconfiguration. The backup never saw server 3.
    await ensemble.startJoiners([1], [2, 3]);
    await Promise.all([1, 2, 3].map((sid) => ensemble.server(sid).end('SIGTERM')));
    await untilStalled(1);
    await backup.until(/^Warning: /m);
    // No client port that the backup knows opens again, so only its observer learns the new list.
    const lines = [1, 2, 3].map((sid) => ensemble.line(sid, { movesClients: sid === 1 }));
    for (const sid of [3, 2]) ensemble.start(sid, lines);
    await ensemble.leader(2, 3);
    ensemble.start(1, lines);
    await recordsWriteTo(3);
    await untilStalled(0);
    await ensemble.server(1).end('SIGKILL');
    await recordsWriteTo(2);
    // Only a session with a member can confirm a time after the last transaction.
    const isComplete = () =>
      readManifest(join(to, 'archive')).some(({ untilMs, lastMs }) => untilMs > lastMs);
    await waitFor('a complete archive of an idle ensemble', DEADLINE_MS, isComplete);
    await stop(backup);
    assert.equal(readManifest(join(to, 'archive')).length, 1, 'there is no gap');
  }));

it('a schedule follows members that list themselves as 0.0.0.0, without its given address', () =>
  ChangingEnsemble.run(THREE, async (ensemble) => {
    const startAll = (sids: readonly number[], movesQuorum: boolean) => {
      const line = (sid: number, host: string) =>
        ensemble.line(sid, { movesQuorum }).replace('=127.0.0.1', `=${host}`);
      const linesOf = (own: number) =>
        sids.map((sid) => line(sid, sid === own ? '0.0.0.0' : 'localhost'));
      const servers = sids.map((sid) =>
        ensemble.start(sid, linesOf(sid), ['reconfigEnabled=false']),
      );
      return Promise.all(servers.map((server) => server.waitUntilServing(DEADLINE_MS)));
    };
    await startAll([1, 2, 3], false);
    const to = join(ensemble.directory, 'log');
    const backup = await schedule(ensemble.connectString(1), to);
    const observerConfig = () => fs.readFileSync(join(to, 'conf/zoo.cfg'), 'utf8');
    assert.doesNotMatch(observerConfig(), /=0\.0\.0\.0/);
    await Promise.all([1, 2, 3].map((sid) => ensemble.server(sid).end('SIGTERM')));
    // The observer knows none of the new ports, so the backup must replace it.
    await startAll([2, 3], true);
    await using client = await connect(ensemble.connectString(2, 3), SESSION);
    await client.create('/write');
    await waitFor('the write in the archive', DEADLINE_MS, () => isArchived(to, client));
    await stop(backup);
    assert.doesNotMatch(observerConfig(), /=0\.0\.0\.0/);
    assert.equal(`${backup.out}${backup.err}`.match(/The members have changed/g)?.length, 1);
  }));

it('a schedule frees its working files, and continues from the rest after a restart', () =>
  withServer(
    () => [],
    async (ensemble, client) => {
      const to = join(ensemble.directory, 'log');
      const start = () => schedule(ensemble.connectString(1), to, '--schedule', '1s');
      const files = () =>
        fs.readdirSync(join(to, 'version-2')).filter((name) => /^(?:log|snapshot)\./.test(name));
      const write = async () => {
        await client.create('/write', null, { sequential: true });
        await waitFor('the write in the archive', DEADLINE_MS, () => isArchived(to, client));
      };
      const first = await start();
      for (let round = 0; round < 2; round++) {
        await write();
        const old = files();
        await waitFor('the deletion of the old files', DEADLINE_MS, async () => {
          await write();
          return !files().some((name) => old.includes(name));
        });
      }
      await stop(first);
      const second = await start();
      await write();
      await stop(second);
      assert.equal(readManifest(join(to, 'archive')).length, 1, 'there is no gap');
      await expect(0, /is intact/, 'snapshot', 'verify', to);
    },
  ));

it('O7: a member that was restored alone says why it cannot join, and the remedy works', () =>
  ChangingEnsemble.run(THREE, async (ensemble) => {
    const lines = [1, 2, 3].map((sid) => ensemble.line(sid));
    const servers = [1, 2, 3].map((sid) => ensemble.start(sid, lines));
    await Promise.all(servers.map((server) => server.waitUntilServing(DEADLINE_MS)));
    await using client = await connect(ensemble.connectString(2, 3), SESSION);
    await client.create('/before');
    await ensemble.server(1).end('SIGTERM');
    const [data, aside] = [join(ensemble.directory, 's1/data'), join(ensemble.directory, 'aside')];
    fs.mkdirSync(aside);
    fs.renameSync(join(data, 'version-2'), join(aside, 'version-2'));
    await expect(0, /--epoch 2048/, 'snapshot', 'restore', aside, data);
    await client.create('/after');
    const restored = ensemble.start(1, lines);
    const errors = () =>
      restored
        .log()
        .split('\n')
        .filter((line) => / ERROR /.test(line));
    await waitFor('an error', DEADLINE_MS, () => errors().length > 0);
    // Each attempt logs several lines, and there used to be one every second.
    const count = restored.log().split('\n').length;
    await new Promise((resolve) => setTimeout(resolve, 3000));
    assert.ok(restored.log().split('\n').length - count < 10, restored.log());
    assert.equal(errors().length, 1);
    assert.match(String(errors()[0]), /epoch 2048.*"version-2".*"zabra snapshot restore"/);
    await restored.end('SIGTERM');
    fs.rmSync(join(data, 'version-2'), { recursive: true });
    await ensemble.start(1, lines).waitUntilServing(DEADLINE_MS);
    await ensemble.waitUntilEqual(1, 2, 3);
    assert.notEqual(await client.exists('/after'), null);
  }));
