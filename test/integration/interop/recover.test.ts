/**
 * Runs `zabra recover` on the files of an Apache server whose peers are lost, and starts an Apache
 * server from the result. Also recovers what a standalone Apache server wrote on a member's data.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, it } from 'node:test';
import { connect } from '@zabra/client';
import { TestEnsemble } from '../process/ensemble.ts';
import { askSrvr } from '../process/four-letter-word.ts';
import { recover, zabra } from '../process/recover-command.ts';
import { ServerProcess } from '../process/server-process.ts';
import { isLogged } from '../process/transaction-logs.ts';
import { waitFor } from '../process/wait-for.ts';

async function withClient(port: number, use: (path: string) => string): Promise<string[]> {
  const client = await connect(`127.0.0.1:${port}`, { sessionTimeoutMs: 10_000 });
  try {
    await client.create(use('/by'), String(port));
    const { children } = await client.getChildren('/');
    return [...children].sort();
  } finally {
    await client.close();
  }
}

describe('a survivor of three Apache servers', () => {
  it('is recovered, and Apache and Zabra servers then run on its data in turn', async () => {
    const kind = 'apache-3.10.0';
    const ensemble = await TestEnsemble.create({ kinds: [kind, kind, kind] });
    const [survivor] = ensemble.servers as [ServerProcess];
    const { configFile, clientPort } = survivor;
    const ours = new ServerProcess('zabra', configFile, `${survivor.logFile}-zabra`, clientPort);
    let failed = true;
    try {
      await ensemble.start();
      await withClient(clientPort, (path) => `${path}-three`);
      // An Apache follower may answer from the commit before its own log has the write.
      await waitFor('the write in the log of the survivor', 30_000, () =>
        isLogged(survivor, '/by-three'),
      );
      await Promise.all(ensemble.servers.map((server) => server.end('SIGKILL')));
      const text = await recover(survivor);
      assert.match(text, /^acknowledged +not known: Apache wrote the log$/m);
      const rounds = [survivor, ours, survivor, ours];
      for (const [round, server] of rounds.entries()) {
        server.start();
        assert.equal(await server.waitUntilServing(), 'standalone');
        const names = await withClient(clientPort, (path) => `${path}-${round}`);
        const made = Array.from({ length: round + 1 }, (_, index) => `by-${index}`);
        assert.deepEqual(names, [...made, 'by-three', 'zookeeper']);
        // The last zxid must be in the new epoch, not the old one.
        assert.match((await askSrvr(clientPort, 'Zxid')) ?? '', /^0x401[0-9a-f]{8}$/);
        await server.end('SIGKILL');
      }
      failed = false;
    } finally {
      await ours.end('SIGKILL');
      if (failed) process.stderr.write(ours.log());
      await ensemble.end(failed);
    }
  });
});

describe('a member whose data a standalone Apache server has continued', () => {
  it('keeps the standalone writes when the ensemble has gone on without them', async () => {
    await TestEnsemble.run({ kinds: ['zabra', 'zabra', 'zabra'] }, async (ensemble) => {
      const [member, ...others] = ensemble.servers as [ServerProcess, ServerProcess];
      const { configFile, clientPort } = member;
      await ensemble.start();
      await withClient(clientPort, (path) => `${path}-three`);
      await member.end('SIGTERM');
      await Promise.all(others.map((server) => server.end('SIGKILL')));

      const home = dirname(configFile);
      const alone = join(home, 'alone.cfg');
      const lines = [
        `dataDir=${home}/data`,
        `clientPort=${clientPort}`,
        'admin.enableServer=false',
      ];
      fs.writeFileSync(alone, `${lines.join('\n')}\n`);
      const apache = new ServerProcess('apache-3.9.5', alone, `${alone}.log`, clientPort);
      apache.start();
      try {
        assert.equal(await apache.waitUntilServing(), 'standalone');
        await withClient(clientPort, (path) => `${path}-alone`);
      } finally {
        await apache.end('SIGKILL');
      }

      for (const server of others) server.start();
      for (const server of others) await server.waitUntilServing();
      member.start();
      await member.waitUntilServing();
      const names = await withClient(clientPort, (path) => `${path}-again`);
      assert.deepEqual(names, ['by-again', 'by-three', 'zookeeper']);
      assert.match(member.log(), /a standalone server may have acknowledged/);
      await member.end('SIGTERM');
      const kept = join(home, 'kept');
      const extracted = await zabra('recover', '--kept', kept, configFile);
      assert.equal(extracted.code, 0, extracted.text);
      const [copy = ''] = fs.readdirSync(kept);
      const { text } = await zabra('tree', 'ls', `${join(kept, copy)}:/`);
      assert.match(text, /by-alone/);
    });
  });
});
