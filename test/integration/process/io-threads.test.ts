/**
 * Tests what only a server with `zabra.ioThreads` does. With ZABRA_IO_THREADS, all other tests of
 * real processes run in that mode too.
 */

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { it, type TestContext } from 'node:test';
import { connect } from '@zabra/client';
import { OpCode, Xid } from '@zabra/protocol';
import { TestEnsemble } from './ensemble.ts';
import { askWord } from './four-letter-word.ts';
import { RawClient } from './raw-client.ts';
import type { ServerProcess } from './server-process.ts';
import { waitFor } from './wait-for.ts';

const MIB = 1 << 20;

/** Loaded into the server. SIGWINCH ends the I/O thread, which has a smaller heap than a log's. */
const THREAD_KILLER = `
  const workers = [];
  process.on('worker', (worker) => workers.push(worker));
  const youngMib = (worker) => worker.resourceLimits.maxYoungGenerationSizeMb;
  process.on('SIGWINCH', () => workers.sort((a, b) => youngMib(a) - youngMib(b))[0].terminate());`;

async function create(t: TestContext, ...extra: string[]): Promise<[ServerProcess, TestEnsemble]> {
  const ensemble = await TestEnsemble.create({ kinds: ['zabra'], extra });
  t.after(() => ensemble.end());
  const server = ensemble.servers[0] as ServerProcess;
  server.environment['ZABRA_IO_THREADS'] = '';
  return [server, ensemble];
}

async function gaugeOf({ clientPort }: ServerProcess, name: string): Promise<number> {
  return Number(new RegExp(`^zk_${name}\t(.*)$`, 'm').exec(await askWord(clientPort, 'mntr'))?.[1]);
}

it('charges its threads to the capacity, and reports their load', async (t) => {
  const capacities: number[] = [];
  for (const count of [0, 3]) {
    const [server, ensemble] = await create(t, `zabra.ioThreads=${count}`, 'zabra.memoryLimit=1g');
    await ensemble.start();
    assert.equal(await gaugeOf(server, 'zabra_io_threads'), count);
    assert.ok((await gaugeOf(server, 'zabra_cores')) > 0);
    capacities.push(await gaugeOf(server, 'zabra_memory_capacity_bytes'));
    if (count === 0) continue;
    await waitFor(
      'a load',
      60_000,
      async () => (await gaugeOf(server, 'io_zabra_load_ratio')) >= 0,
    );
  }
  assert.equal(capacities[0], (capacities[1] as number) + 3 * 20 * MIB);
});

it('refuses to start with more threads than its memory limit allows', async (t) => {
  const [server] = await create(t, 'zabra.ioThreads=3', 'zabra.memoryLimit=192m');
  server.start();
  assert.equal(await server.waitForExit(), 1);
  assert.match(
    server.log(),
    /Cannot use zabra.ioThreads=3: .* of 192 MiB .* has room for 2\. Raise/,
  );
});

it('limits the connections of an address across its threads', async (t) => {
  const [server, ensemble] = await create(t, 'zabra.ioThreads=3', 'maxClientCnxns=4');
  await ensemble.start();
  const isServed = async (): Promise<boolean> => {
    const client = await RawClient.withSession(server.clientPort, 40_000);
    t.after(() => client.close());
    client.request(Xid.PING, OpCode.ping, new Uint8Array(0));
    return (await client.error()) === 0;
  };
  // The connection that saw the server start may still be counted at first.
  for (let count = 0; count < 4; count++) await waitFor('a session', 30_000, isServed);
  assert.equal(await isServed(), false);
});

it('stops when a thread dies', async (t) => {
  const [server, ensemble] = await create(t, 'zabra.ioThreads=1');
  const killer = join(ensemble.directory, 'thread-killer.cjs');
  writeFileSync(killer, THREAD_KILLER);
  server.environment['NODE_OPTIONS'] = `--require ${killer}`;
  await ensemble.start();
  const client = await connect(ensemble.connectString);
  await client.create('/served');
  await client.close();
  process.kill(server.pid, 'SIGWINCH');
  assert.equal(await server.waitForExit(), 1);
  assert.match(server.log(), /Cannot serve the clients of I\/O thread 1: .* Restart the server/);
});
