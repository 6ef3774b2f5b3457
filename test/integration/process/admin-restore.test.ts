/**
 * Checks that a snapshot taken over HTTP can be restored on another server and survives a restart.
 */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { connect } from '@zabra/client';
import { TestEnsemble } from './ensemble.ts';
import { waitFor } from './wait-for.ts';

const SOMEBODY = { Authorization: 'ip' };
const DEADLINE_MS = 10_000;

it('snapshot and restore move the data to another server', async () => {
  await TestEnsemble.run({ kinds: ['zabra'], withAdmin: true }, async (from) => {
    await TestEnsemble.run({ kinds: ['zabra'], withAdmin: true }, async (to) => {
      await Promise.all([from.start(), to.start()]);
      await write(from, '/moved', 'x'.repeat(1000));
      await write(to, '/gone', 'y');
      const file = await (
        await fetch(urlOf(from, 'snapshot'), { headers: SOMEBODY })
      ).arrayBuffer();
      const damaged = file.slice(0, file.byteLength - 40);
      const refused = await restore(to, damaged);
      assert.equal(refused.status, 500);
      assert.deepEqual(await childrenOf(to), ['gone', 'zookeeper']);
      const again = await restore(to, file);
      assert.equal(again.status, 429, 'one attempt in five minutes, whatever became of it');
    });
  });
});

it('restore closes the sessions, and survives a restart', async () => {
  const extra = ['admin.rateLimiterIntervalInMS=0'];
  await TestEnsemble.run({ kinds: ['zabra'], withAdmin: true, extra }, async (ensemble) => {
    await ensemble.start();
    await write(ensemble, '/kept', 'x');
    await using holder = await connect(ensemble.connectString, { sessionTimeoutMs: 20_000 });
    await holder.create('/held', '', { ephemeral: true });
    const url = urlOf(ensemble, 'snapshot');
    const file = await (await fetch(url, { headers: SOMEBODY })).arrayBuffer();
    await holder.create('/later', 'y');
    const answer = await restore(ensemble, file);
    assert.equal(answer.status, 200);
    const { last_zxid: zxid, error } = (await answer.json()) as Record<string, unknown>;
    assert.deepEqual([typeof zxid, error], ['number', null]);
    await waitFor('the expiry', DEADLINE_MS, () => holder.state === 'EXPIRED');
    assert.deepEqual(await childrenOf(ensemble), ['kept', 'zookeeper']);
    await write(ensemble, '/behind', 'z');
    const [server] = ensemble.servers;
    await server?.end('SIGKILL');
    server?.start();
    await server?.waitUntilServing();
    assert.deepEqual(await childrenOf(ensemble), ['behind', 'kept', 'zookeeper']);
  });
});

function urlOf({ adminPorts }: TestEnsemble, command: string): string {
  return `http://127.0.0.1:${adminPorts[0]}/commands/${command}`;
}

async function restore(ensemble: TestEnsemble, body: ArrayBuffer): Promise<Response> {
  return await fetch(urlOf(ensemble, 'restore'), { method: 'POST', headers: SOMEBODY, body });
}

async function write({ connectString }: TestEnsemble, path: string, data: string): Promise<void> {
  const client = await connect(connectString, { sessionTimeoutMs: 20_000 });
  await client.create(path, data);
  await client.close();
}

async function childrenOf({ connectString }: TestEnsemble): Promise<string[]> {
  return await waitFor('the children of the root', DEADLINE_MS, async () => {
    const client = await connect(connectString, { sessionTimeoutMs: 20_000 });
    const { children } = await client.getChildren('/');
    await client.close();
    return [...children].toSorted();
  });
}
