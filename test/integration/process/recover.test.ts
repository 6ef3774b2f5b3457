/**
 * Runs `zabra recover` on the last of three real servers after two are permanently lost. It
 * continues alone or with empty members. If a lost server returns with its old data, it is refused
 * or its data is replaced.
 */

import assert from 'node:assert/strict';
import { appendFileSync, cpSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, it } from 'node:test';
import { connect, isZooKeeperError, type ZooKeeperClient } from '@zabra/client';
import { TestEnsemble } from './ensemble.ts';
import { askSrvr } from './four-letter-word.ts';
import { readQuorum } from './health.ts';
import { dataOf, recover, zabra } from './recover-command.ts';
import type { ServerProcess } from './server-process.ts';
import { waitFor } from './wait-for.ts';

const SESSION_TIMEOUT_MS = 20_000;

async function withClient<T>(
  servers: readonly ServerProcess[],
  use: (client: ZooKeeperClient) => Promise<T>,
): Promise<T> {
  const hosts = servers.map(({ clientPort }) => `127.0.0.1:${clientPort}`).join(',');
  const client = await connect(hosts, { sessionTimeoutMs: SESSION_TIMEOUT_MS });
  try {
    return await use(client);
  } finally {
    await client.close();
  }
}

type Three = readonly [ServerProcess, ServerProcess, ServerProcess];

async function withThree(
  use: (ensemble: TestEnsemble, all: Three) => Promise<void>,
): Promise<void> {
  await TestEnsemble.run({ kinds: ['zabra', 'zabra', 'zabra'] }, async (ensemble) => {
    await ensemble.start();
    await use(ensemble, ensemble.servers as unknown as Three);
  });
}

async function waitUntilEqual(ports: readonly number[]): Promise<void> {
  await waitFor('equal trees on all members', 30_000, async () => {
    const views = await Promise.all(ports.map(readQuorum));
    return views.every(({ serving, zxid, digest }) => {
      return serving && zxid === views[0]?.zxid && digest === views[0]?.digest;
    });
  });
}

/** True if the znode was created, including by an earlier attempt whose reply was lost. */
async function write(client: ZooKeeperClient, path: string): Promise<boolean> {
  try {
    await client.create(path, 'lost');
    return true;
  } catch (error) {
    return isZooKeeperError(error) && error.code === 'NODEEXISTS';
  }
}

/** The server's log after offset `length`, for asserting that something did not happen. */
function logSince(server: ServerProcess, length: number): string {
  return server.log().slice(length);
}

describe('a server whose two peers are permanently lost', { concurrency: 1 }, () => {
  it('runs as the only member, closes sessions, and an old member serves no clients', async () => {
    await withThree(async (ensemble, [first, second, third]) => {
      const client = await connect(ensemble.connectString, {
        sessionTimeoutMs: SESSION_TIMEOUT_MS,
        renew: true,
      });
      await client.create('/kept', 'kept');
      await client.create('/mine', '', { ephemeral: true });
      const { sessionId } = client;
      await waitUntilEqual(ensemble.healthPorts);
      const refused = await zabra('recover', '--yes', 'anything', first.configFile);
      assert.equal(refused.code, 1);
      assert.match(refused.text, new RegExp(`process ${first.pid} runs on ".*"; stop it first`));

      for (const server of [second, third, first]) await server.end('SIGKILL');
      const before = readdirSync(dataOf(first));
      const text = await recover(first);
      assert.match(text, /^abandoned +2, 3$/m);
      const copies = readdirSync(dirname(dataOf(first))).filter((name) => /recovery/.test(name));
      const [copy = '', record = ''] = copies.sort();
      const copied = readdirSync(join(dirname(dataOf(first)), copy, 'version-2'));
      const files = before.filter((name) => !/^zabra\.(?:lock|holder)$/.test(name));
      assert.deepEqual(copied.sort(), files.sort());
      const told = JSON.parse(readFileSync(join(dirname(dataOf(first)), record), 'utf8')) as {
        givenUp: number[];
      };
      assert.deepEqual(told.givenUp, [2, 3]);

      first.start();
      assert.equal(await first.waitUntilServing(), 'standalone');
      await waitFor('a new session', 20_000, () => client.exists('/kept').catch(() => null));
      assert.notEqual(client.sessionId, sessionId);
      assert.equal(await client.exists('/mine'), null);
      await client.create('/after', 'after');

      const start = second.log().length;
      second.start();
      await waitFor('the old member to ask around', 20_000, () =>
        logSince(second, start).includes('LOOKING'),
      );
      for (let index = 0; index < 50; index++) await client.create(`/n-${index}`);
      assert.equal(await askSrvr(second.clientPort, 'Mode'), null);
      assert.doesNotMatch(logSince(second, start), /FOLLOWING|LEADING/);
      assert.equal(await askSrvr(first.clientPort, 'Mode'), 'standalone');
      await client.close();
    });
  });

  it('syncs empty members by snapshot, and replaces the data of a returning member', async () => {
    await withThree(async (ensemble, [first, second, third]) => {
      const lasting = await connect(ensemble.connectString, {
        sessionTimeoutMs: SESSION_TIMEOUT_MS,
      });
      await lasting.create('/kept', 'kept');
      await waitUntilEqual(ensemble.healthPorts);
      await first.end('SIGKILL');
      // Writes that the survivor missed are lost, and must not reappear.
      for (let index = 0; index < 20; index++) {
        await waitFor('a write without the survivor', 20_000, () =>
          write(lasting, `/lost-${index}`),
        );
      }
      for (const server of [second, third]) await server.end('SIGKILL');
      const oldDisk = `${dataOf(second)}-old`;
      renameSync(dataOf(second), oldDisk);
      rmSync(dataOf(third), { recursive: true });
      const text = await recover(first, '--keep', '1,2,3');
      assert.match(text, /Then start 2, 3, each with the new server list/);
      for (const server of [second, third]) {
        appendFileSync(server.configFile, 'zabra.emptyNeedsAllVoters=true\n');
      }

      // The two empty members are a majority, but still wait for the one that has the data.
      const start = second.log().length;
      second.start();
      third.start();
      await waitFor('empty members to ask around', 20_000, () =>
        logSince(second, start).includes('LOOKING'),
      );
      first.start();
      for (const server of [first, second, third]) await server.waitUntilServing(60_000);
      assert.equal(await first.mode(), 'leader');
      assert.match(logSince(second, start), /Up to date in epoch \d+ by SNAP/);
      // A client that has seen writes that the survivor missed finds its session expired.
      await waitFor('the expiry', 20_000, () => lasting.state === 'EXPIRED');
      await lasting.close();
      await withClient([second], async (client) => {
        const { data } = await client.getData('/kept');
        assert.equal(Buffer.from(data ?? []).toString(), 'kept');
        assert.equal(await client.exists('/lost-0'), null);
        await client.create('/after', 'after');
      });
      await waitUntilEqual(ensemble.healthPorts);

      await second.end('SIGKILL');
      rmSync(dataOf(second), { recursive: true });
      cpSync(oldDisk, dataOf(second), {
        recursive: true,
        filter: (name) => !name.endsWith('zabra.lock'),
      });
      const again = second.log().length;
      second.start();
      await second.waitUntilServing();
      assert.match(logSince(second, again), /Up to date in epoch \d+ by SNAP/);
      await waitUntilEqual(ensemble.healthPorts);
      await withClient([second], async (client) => {
        assert.equal(await client.exists('/lost-19'), null);
        assert.ok((await client.exists('/after')) !== null);
      });
      assert.equal(await first.mode(), 'leader');
    });
  });
});
