/** Tests quotas, sequence counter overflow and `zabra top` against Apache's server. */

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { it } from 'node:test';
import { promisify } from 'node:util';
import { connect, type ZooKeeperClient } from '@zabra/client';
import { writeHistory } from '#server/offline/history.test-kit.js';
import type { EnsembleActivity } from '#server/remote/ensemble-activity.js';
import { TestEnsemble } from '../process/ensemble.ts';
import { askWord } from '../process/four-letter-word.ts';
import { programIn } from '../process/releases.ts';
import { ROOT, type ServerKind, type ServerProcess } from '../process/server-process.ts';
import { waitFor } from '../process/wait-for.ts';

const DEADLINE_MS = 30_000;
const QUOTAS = {
  '/soft': 'count=3,bytes=-1',
  '/app/count': 'count=-1,bytes=-1=;countHardLimit=3',
  '/app/bytes': 'count=100,bytes=-1=;byteHardLimit=5',
};

async function withClient<T>(
  { clientPort }: ServerProcess,
  use: (client: ZooKeeperClient) => Promise<T>,
): Promise<T> {
  const client = await connect(`127.0.0.1:${clientPort}`, { sessionTimeoutMs: 20_000 });
  try {
    return await use(client);
  } finally {
    await client.close();
  }
}

const outcome = (created: Promise<string>): Promise<string> =>
  created.catch((error: { code: string }) => error.code);

/** The answers, the metrics and the first warning of each limit. */
async function exceedQuotas(kind: ServerKind): Promise<string[]> {
  const seen: string[] = [];
  const options = { kinds: [kind], extra: ['enforceQuota=true'] };
  await TestEnsemble.run(options, async (ensemble) => {
    await ensemble.start();
    const server = ensemble.servers[0] as ServerProcess;
    await withClient(server, async (client) => {
      for (const path of ['/app', ...Object.keys(QUOTAS)]) {
        for (const root of ['', '/zookeeper/quota']) await client.create(root + path, '');
      }
      for (const [path, limits] of Object.entries(QUOTAS)) {
        await client.create(`/zookeeper/quota${path}/zookeeper_limits`, limits);
        await client.create(`/zookeeper/quota${path}/zookeeper_stats`, 'count=0,bytes=0');
        for (const name of 'abcd') seen.push(await outcome(client.create(`${path}/${name}`, 'xx')));
      }
    });
    const lines = (await askWord(server.clientPort, 'mntr')).split('\n');
    seen.push(...lines.filter((line) => /^zk_\w+_quota_\w+_per_namespace/.test(line)).sort());
    const warnings = await waitFor('three warnings', DEADLINE_MS, () => {
      const found = server.log().match(/Quota exceeded: \S+ \[.*?\]/g) ?? [];
      const firsts = Object.keys(QUOTAS).map((path) => found.find((one) => one.includes(path)));
      return firsts.includes(undefined) ? null : firsts;
    });
    seen.push(...warnings.map(String));
  });
  return seen;
}

it('L4: quotas give the same replies, metrics and warnings as in Apache 3.9.5', async () => {
  const [theirs, ours] = await Promise.all([exceedQuotas('apache-3.9.5'), exceedQuotas('zabra')]);
  assert.ok(theirs.includes('zk_app_quota_exceeded_error_per_namespace\t4'), theirs.join('\n'));
  assert.deepEqual(ours, theirs);
});

async function zabra(command: string, { clientPort }: ServerProcess): Promise<string> {
  const args = [programIn(ROOT), command, '--json', `127.0.0.1:${clientPort}`];
  // The exit code of `zabra status` is 1 here.
  return (await promisify(execFile)(process.execPath, args).catch((error) => error)).stdout;
}

it('L8: a mixed ensemble survives a full sequence counter, and top identifies Apache', async () => {
  const kinds = ['zabra', 'zabra', 'apache-3.9.5'] as const;
  await TestEnsemble.run({ kinds, extra: ['4lw.commands.whitelist=*,topp'] }, async (ensemble) => {
    const [one, two, apache] = ensemble.servers as [ServerProcess, ServerProcess, ServerProcess];
    const history = [
      { zxid: 0x1_0000_0001, path: '/s' },
      { zxid: 0x1_0000_0002, path: '/s/first', parentCversion: 0x7ffffffe },
    ];
    for (const sid of [1, 2, 3]) {
      const directory = join(ensemble.directory, `s${sid}/data/version-2`);
      await writeHistory(directory, history, { isEnsemble: true, acceptedEpoch: 1 });
    }
    const next = (server: ServerProcess, name: string): Promise<string> =>
      withClient(server, (client) =>
        outcome(client.create(`/s/${name}`, '', { sequential: true })),
      );
    for (const server of [apache, one]) server.start();
    assert.equal(await apache.waitUntilServing(), 'leader');
    two.start();
    for (const server of [one, two]) await server.waitUntilServing();
    await waitFor('a warning', DEADLINE_MS, () =>
      one.log().includes('Approaching a limit: the sequence counter of "/s"'),
    );
    // An Apache leader repeats the last number, and our members apply what it decides.
    assert.deepEqual(
      [await next(one, 'a'), await next(two, 'b'), await next(one, 'c')],
      ['/s/a2147483646', '/s/b2147483647', '/s/c2147483647'],
    );
    assert.match(await zabra('status', one), /A sequence counter is at 100%/);

    const { members } = await waitFor('the creates in top', DEADLINE_MS, async () => {
      await withClient(two, (client) => outcome(client.create('/s/first', '')));
      const text = await zabra('top', one);
      assert.match(text, /"operation":"create2?","path":"\/s\/\*"/, text);
      return JSON.parse(text) as EnsembleActivity;
    });
    assert.deepEqual(
      members.map(({ reason }) => reason),
      [null, null, 'it is Apache ZooKeeper 3.9.5, which does not report its activity'],
    );

    await apache.end('SIGKILL');
    await ensemble.leader();
    apache.start();
    for (const server of ensemble.servers) await server.waitUntilServing();
    for (const server of ensemble.servers) assert.equal(await next(server, 'd'), 'BADARGUMENTS');
    const mismatches = async (): Promise<string | undefined> =>
      /^zk_digest_mismatches_count\t.*/m.exec(await askWord(apache.clientPort, 'mntr'))?.[0];
    const before = await mismatches();
    await withClient(apache, (client) => client.create('/s/plain', ''));
    assert.equal(await mismatches(), before);
    for (const server of [one, two]) {
      assert.match(await askWord(server.clientPort, 'mntr'), /^zk_zabra_diverged\t0$/m);
    }
  });
});
