/** Tests that a standalone server loses nothing if a snapshot fails or its open log is replaced. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { copyFileSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '@zabra/client';
import { TestEnsemble } from './ensemble.ts';
import { askWord } from './four-letter-word.ts';
import { dataOf } from './recover-command.ts';
import type { ServerProcess } from './server-process.ts';
import { waitFor } from './wait-for.ts';

const COUNT = 100;

function limitFileSize({ pid }: ServerProcess, bytes: number | 'unlimited'): void {
  execFileSync('prlimit', ['--pid', String(pid), `--fsize=${bytes}:unlimited`]);
}

async function waitForGauges(server: ServerProcess, value: 0 | 1): Promise<void> {
  await waitFor(`both gauges at ${value}`, 30_000, async () => {
    const text = await askWord(server.clientPort, 'mntr');
    const names = ['zabra_damaged', 'zabra_snapshot_failing'];
    return names.every((name) => text.includes(`zk_${name}\t${value}\n`));
  });
}

// The first limit fails the creation of the file, the second one a later write.
for (const limitBytes of [100_000, 600_000]) {
  it(`repairs later when files may only have ${limitBytes} bytes`, async (context) => {
    const extra = ['preAllocSize=64', 'zabra.scrubIntervalMs=100', 'zabra.scrubBytesPerSecond=64m'];
    await TestEnsemble.run({ kinds: ['zabra'], extra }, async (ensemble) => {
      const [server] = ensemble.servers as [ServerProcess];
      await ensemble.start();
      const client = await connect(ensemble.connectString);
      context.after(() => client.abandon());
      for (let index = 0; index < COUNT; index++) {
        await client.create(`/n${index}`, `<${index}>`.padEnd(10_000));
      }
      limitFileSize(server, limitBytes);
      const log = join(dataOf(server), 'log.1');
      const bytes = readFileSync(log);
      bytes.write('#', bytes.indexOf('<50>'));
      writeFileSync(log, bytes, { flag: 'r+' });

      await waitForGauges(server, 1);
      assert.equal((await client.getData('/n50')).data?.length, 10_000);
      await server.waitForLog(/EFBIG.*The snapshot will be tried again/);
      limitFileSize(server, 'unlimited');
      await client.create('/meanwhile', '');
      await client.close();
      await waitForGauges(server, 0);

      await server.end('SIGKILL');
      assert.ok(readdirSync(dataOf(server)).includes('zabra.damaged.1.log.1'));
      await ensemble.start();
      const reader = await connect(ensemble.connectString);
      assert.equal((await reader.getChildren('/')).children.length, COUNT + 2);
      await reader.close();
    });
  });
}

it('writes to a copy that has replaced the open log file', async (context) => {
  await TestEnsemble.run({ kinds: ['zabra'], extra: ['preAllocSize=64'] }, async (ensemble) => {
    const [server] = ensemble.servers as [ServerProcess];
    await ensemble.start();
    const client = await connect(ensemble.connectString);
    context.after(() => client.abandon());
    await client.create('/before', '');
    const log = join(dataOf(server), 'log.1');
    copyFileSync(log, join(ensemble.directory, 'copy'));
    renameSync(join(ensemble.directory, 'copy'), log);
    // The server checks the file once a second.
    await sleep(1100);
    await client.create('/after', '');
    await server.end('SIGKILL');
    await ensemble.start();
    const reader = await connect(ensemble.connectString);
    context.after(() => reader.abandon());
    assert.notEqual(await reader.exists('/after'), null);
  });
});
