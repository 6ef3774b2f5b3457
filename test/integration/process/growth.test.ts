/**
 * Grows a standalone server into an ensemble of three in a common order: the new servers start
 * first and elect a leader, and then the server with the data joins with the list of three.
 */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, it } from 'node:test';
import { connect } from '@zabra/client';
import { freePorts } from '#server/host/free-ports.test-kit.js';
import { TestEnsemble } from './ensemble.ts';
import { dataOf, recover } from './recover-command.ts';
import { oneIn } from './sampled.ts';
import { ServerProcess } from './server-process.ts';
import { waitFor } from './wait-for.ts';

const DEADLINE_MS = 60_000;
const OPTIONS = { kinds: ['zabra', 'zabra', 'zabra'] as const, tickTimeMs: 500, initLimit: 20 };

describe('one server with data and two new ones', { concurrency: 1 }, () => {
  const orders: readonly (readonly number[][])[] = [[[2, 3], [1]], [[1], [2, 3]], [[1, 2, 3]]];
  for (const order of oneIn(orders.length, orders)) {
    it(`serve the data when they start as ${order.join(', then ')}`, async () => {
      await TestEnsemble.run(OPTIONS, async ({ servers }) => {
        await writeAlone(servers[0] as ServerProcess, '/old');
        for (const sids of order) {
          const next = servers.filter((_, index) => sids.includes(index + 1));
          for (const server of next) server.start();
          // A single server has no quorum and will not serve, so do not wait for it.
          if (next.length > 1) await Promise.all(next.map((one) => one.waitUntilServing()));
        }
        await Promise.all(servers.map((server) => waitForData(server, '/old')));
      });
    });
  }

  it('preserve the old files if clients have already written to the new servers', async () => {
    await TestEnsemble.run(OPTIONS, async (ensemble) => {
      const [old, ...others] = ensemble.servers as [ServerProcess, ServerProcess, ServerProcess];
      await writeAlone(old, '/old');
      for (const server of others) server.start();
      await Promise.all(others.map((server) => server.waitUntilServing(DEADLINE_MS)));
      await write(others[0] as ServerProcess, '/new');
      old.start();
      await waitForData(old, '/new');
      await old.waitForLog(/old files are kept as "zabra\.kept\.[0-9a-f]+\.\*"/);

      const copies = join(ensemble.directory, 'kept');
      const program = join(process.cwd(), 'bin/zabra');
      const arguments_ = ['recover', '--kept', copies, old.configFile];
      const told = execFileSync(program, arguments_, { encoding: 'utf8' });
      const [, dataDir = ''] = /server 21810 (\S+)/.exec(told) ?? assert.fail(told);
      const [port = 0] = await freePorts(1);
      const configFile = join(ensemble.directory, 'kept.cfg');
      writeFileSync(configFile, `dataDir=${dataDir}\nclientPort=${port}\n`);
      const kept = new ServerProcess('zabra', configFile, join(ensemble.directory, 'log'), port);
      ensemble.servers.push(kept);
      kept.start();
      await waitForData(kept, '/old');
    });
  });
});

describe('volumes that come back empty', { concurrency: 1 }, () => {
  it('are refilled by the others; if most are lost, zabra recover is required', async () => {
    await TestEnsemble.run(OPTIONS, async (ensemble) => {
      const { servers } = ensemble;
      const [first, second, third] = servers as [ServerProcess, ServerProcess, ServerProcess];
      await ensemble.start();
      await write(first, '/kept');
      await Promise.all(servers.map((server) => waitForData(server, '/kept')));
      await loseVolume(second);
      second.start();
      await waitForData(second, '/kept');

      await first.end('SIGTERM');
      for (const server of [second, third]) await loseVolume(server);
      // The survivor can only count the empty members that are running (ADR 25).
      for (const server of [second, third]) server.start();
      await Promise.all([second, third].map((server) => server.waitUntilServing(DEADLINE_MS)));
      first.start();
      await waitFor('the refusal to lead', DEADLINE_MS, () => {
        return /Cannot lead: most of the members .* "zabra recover"/.test(first.log());
      });
      for (const server of servers) assert.equal(await server.mode(), null);

      for (const server of servers) await server.end('SIGTERM');
      for (const server of [second, third]) rmSync(dataOf(server), { recursive: true });
      await recover(first, '--keep', '1,2,3');
      for (const server of servers) server.start();
      await Promise.all(servers.map((server) => waitForData(server, '/kept')));
    });
  });
});

async function loseVolume(server: ServerProcess): Promise<void> {
  await server.end('SIGKILL');
  rmSync(dataOf(server), { recursive: true });
}

/** Runs the server standalone, with its own directory and port, and writes `path`. */
async function writeAlone(server: ServerProcess, path: string): Promise<void> {
  const { configFile, logFile, clientPort } = server;
  const lines = readFileSync(configFile, 'utf8')
    .split('\n')
    .filter((line) => !line.startsWith('server.'));
  const aloneFile = join(dirname(configFile), 'alone.cfg');
  writeFileSync(aloneFile, [...lines, `clientPort=${clientPort}`, ''].join('\n'));
  const alone = new ServerProcess('zabra', aloneFile, `${logFile}-alone`, clientPort);
  alone.start();
  try {
    await alone.waitUntilServing(DEADLINE_MS);
    await write(alone, path);
  } finally {
    await alone.end('SIGTERM');
  }
}

async function write({ clientPort }: ServerProcess, path: string): Promise<void> {
  const client = await connect(`127.0.0.1:${clientPort}`);
  await client.create(path, 'data');
  await client.close();
}

async function waitForData({ clientPort }: ServerProcess, path: string): Promise<void> {
  await waitFor(`${path} at port ${clientPort}`, DEADLINE_MS, async () => {
    const client = await connect(`127.0.0.1:${clientPort}`).catch(() => null);
    try {
      return (await client?.exists(path).catch(() => null)) ?? null;
    } finally {
      await client?.close().catch(() => undefined);
    }
  });
}
