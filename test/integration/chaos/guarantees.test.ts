/** Checks those guarantees about time on real servers that need no network namespaces. */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect, ZooKeeperError } from '@zabra/client';
import { JuteWriter, OpCode, Xid } from '@zabra/protocol';
import { TestEnsemble } from '../process/ensemble.ts';
import { askSrvr } from '../process/four-letter-word.ts';
import { RawClient } from '../process/raw-client.ts';
import type { ServerKind, ServerProcess } from '../process/server-process.ts';
import { waitFor } from '../process/wait-for.ts';
import { ProxiedEnsemble } from './proxied-ensemble.ts';

const ZABRA: readonly ServerKind[] = ['zabra', 'zabra', 'zabra'];

const clientOf = ({ clientPort }: ServerProcess) => connect(`127.0.0.1:${clientPort}`);

describe('a sync', () => {
  it('and a read return no old value on a leader that was deposed unawares', async () => {
    const proxies = new ProxiedEnsemble();
    await TestEnsemble.run({ kinds: ZABRA }, async (ensemble) => {
      await proxies.interpose(ensemble);
      const [one, two, leader] = await ensemble.startLedByLast();
      const reader = await clientOf(leader);
      await reader.create('/value', 'old');
      proxies.reset(3);
      proxies.partition([3]);
      await waitFor('a new leader', 30_000, async () =>
        (await Promise.all([one.mode(), two.mode()])).includes('leader'),
      );
      const writer = await clientOf(two);
      await writer.setData('/value', 'new');
      const read = reader.sync('/value').then(() => reader.getData('/value'));
      await assert.rejects(read, { code: 'CONNECTIONLOSS' });
      for (const zk of [reader, writer]) zk.abandon();
    }).finally(() => proxies.close());
  });

  it('waits until followers have confirmed the leader, also if they run Apache', async () => {
    const kinds = ['apache-3.9.5', 'apache-3.8.0', 'zabra'] as const;
    await TestEnsemble.run({ kinds }, async (ensemble) => {
      const [one, two, leader] = await ensemble.startLedByLast();
      const zk = await clientOf(leader);
      for (const [frozen, thawed] of [
        [one, two],
        [two, one],
      ] as const) {
        for (const server of [frozen, thawed]) server.freeze(true);
        await sleep(100);
        const synced = zk.sync('/');
        assert.equal(await Promise.race([synced, sleep(500, 'waiting')]), 'waiting');
        thawed.freeze(false);
        await synced;
        frozen.freeze(false);
      }
      await zk.close();
    });
  });
});

function writeEmpty(path: string): Uint8Array {
  const w = new JuteWriter(64);
  w.string(path);
  w.int(0);
  w.int(-1);
  return w.toBytes();
}

/** Writes until the connection closes. Returns the number of replies. */
async function writeUntilClosed(client: RawClient, path: string): Promise<number> {
  for (let count = 0; ; count++) {
    client.request(count + 1, OpCode.setData, writeEmpty(path));
    if ((await client.error()) === null) return count;
  }
}

describe('a planned stop', () => {
  for (const role of ['leader', 'follower']) {
    it(`of a ${role} answers every write that takes effect, and nobody warns`, async () => {
      await TestEnsemble.run({ kinds: ZABRA }, async (ensemble) => {
        await ensemble.start();
        const leader = await ensemble.leader();
        const follower = ensemble.servers.find((server) => server !== leader) as ServerProcess;
        const [stopped, other] = role === 'leader' ? [leader, follower] : [follower, leader];
        const zk = await clientOf(other);
        const paths = Array.from({ length: 16 }, (_, index) => `/writer-${index}`);
        const counts = paths.map(async (path) => {
          await zk.create(path);
          return await writeUntilClosed(await RawClient.withSession(stopped.clientPort), path);
        });
        const versions = () =>
          Promise.all(paths.map(async (path) => (await zk.exists(path))?.version ?? 0));
        await waitFor('writes', 30_000, async () => Math.min(...(await versions())) > 3);
        const logged = ensemble.servers.map((server) => server.log().length);
        await stopped.end('SIGTERM');
        const answered = await Promise.all(counts);
        await zk.sync('/');
        assert.deepEqual(await versions(), answered);
        await zk.close();
        const lines = ensemble.servers.flatMap((one, n) => one.log().slice(logged[n]).split('\n'));
        assert.deepEqual(
          lines.filter((line) => / - (WARN|ERROR) /.test(line)),
          [],
        );
      });
    });
  }

  it('delivers its replies to a client that is still sending, and reads late', async () => {
    await TestEnsemble.run({ kinds: ['zabra'] }, async (ensemble) => {
      await ensemble.start();
      const server = ensemble.servers[0] as ServerProcess;
      const zk = await clientOf(server);
      const versionOf = async (reader: typeof zk) => (await reader.exists('/late'))?.version ?? 0;
      await zk.create('/late');
      const client = await RawClient.withSession(server.clientPort);
      client.setReading(false);
      let xid = 0;
      const write = () => client.request(++xid, OpCode.setData, writeEmpty('/late'));
      const sending = setInterval(write, 5).unref();
      await waitFor('writes', 30_000, async () => (await versionOf(zk)) > 20);
      zk.abandon();
      const stopped = server.end('SIGTERM');
      await server.waitForLog(/ - Stopping/);
      await sleep(200);
      clearInterval(sending);
      client.setReading(true);
      let answered = 0;
      while ((await client.error()) !== null) answered++;
      await stopped;
      await ensemble.start();
      const after = await clientOf(server);
      assert.equal(answered, await versionOf(after));
      await after.close();
    });
  });

  it('that costs the quorum leaves no leader behind', async () => {
    await TestEnsemble.run({ kinds: ZABRA }, async (ensemble) => {
      const [one, two] = ensemble.servers as [ServerProcess, ServerProcess];
      await ensemble.start();
      await ensemble.servers[2]?.end('SIGTERM');
      const leader = await ensemble.leader();
      const survivor = leader === one ? two : one;
      await survivor.waitUntilServing();
      const zk = await clientOf(survivor);
      await leader.end('SIGTERM');
      // The survivor holds the request until the client's lease runs out.
      await assert.rejects(zk.sync('/', { signal: AbortSignal.timeout(30_000) }), ZooKeeperError);
      assert.equal(await askSrvr(survivor.clientPort, 'Mode'), null);
      zk.abandon();
    });
  });
});

it('a client that pings after two thirds of its timeout keeps its connection', async () => {
  await TestEnsemble.run({ kinds: ZABRA }, async (ensemble) => {
    await ensemble.start();
    const pings = ensemble.servers.map(async ({ clientPort }) => {
      const client = await RawClient.withSession(clientPort, 6000);
      for (let count = 0; count < 3; count++) {
        await sleep(4000);
        client.request(Xid.PING, OpCode.ping, new Uint8Array(0));
        assert.equal(await client.error(), 0);
      }
      client.close();
    });
    await Promise.all(pings);
  });
});
