/** Follows the guide to Kerberos: three members and a user log in with its files and commands. */

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { it } from 'node:test';
import { ManualPage } from '../../system/manual/manual-page.ts';
import { TestEnsemble } from '../process/ensemble.ts';
import { ROOT } from '../process/server-process.ts';
import { Kdc, REALM } from './kdc.ts';

const PASSWORD = 'secret';
const DEADLINE_MS = 60_000;

it('admits the user of the guide, and nobody without a ticket', async (t) => {
  const page = new ManualPage('docs/guides/kerberos.md');
  const kdc = await Kdc.start(['zookeeper/localhost', 'zkquorum/localhost']);
  t.after(() => kdc.end());
  kdc.addUser('alice', PASSWORD);
  const section = (name: string, principal: string): string =>
    page.block('storeKey', {
      Server: name,
      '/etc/zookeeper/zookeeper.keytab': kdc.keytabOf(principal),
      'zookeeper/zk1.example.com@EXAMPLE.COM': `${principal}@${REALM}`,
    });
  const jaas = join(kdc.directory, 'server.conf');
  const ofMembers = ['QuorumServer', 'QuorumLearner'].map((n) => section(n, 'zkquorum/localhost'));
  writeFileSync(jaas, [section('Server', 'zookeeper/localhost'), ...ofMembers].join('\n'));
  const ofUser = join(kdc.directory, 'jaas.conf');
  writeFileSync(ofUser, page.block('useTicketCache'));
  const flags = page.block('SERVER_JVMFLAGS=', { '/etc/zookeeper/jaas.conf': jaas });
  const options = {
    kinds: ['zabra', 'zabra', 'zabra'] as const,
    hostsOf: () => ['localhost'],
    extra: [page.block('authProvider.1='), page.block('quorum.auth.enableSasl=')],
    environment: { ...kdc.environment, SERVER_JVMFLAGS: flags.slice('SERVER_JVMFLAGS='.length) },
  };
  await TestEnsemble.run(options, async (ensemble) => {
    await ensemble.start();
    const address = `localhost:${ensemble.servers[0]?.clientPort}`;
    const commands = page.block('kinit alice', { 'zk1.example.com': address, 'jaas.conf': ofUser });
    const run = (password: string) =>
      spawnSync('bash', ['-c', commands], {
        cwd: ROOT,
        env: { ...process.env, ...kdc.environment, KRB5CCNAME: join(kdc.directory, 'cache') },
        input: `${password}\n`,
        encoding: 'utf8',
        timeout: DEADLINE_MS,
      });
    assert.equal(run('wrong').status, 1);
    const { status, stdout, stderr } = run(PASSWORD);
    assert.equal(status, 0, stderr);
    assert.ok(stdout.includes(`sasl: alice@${REALM}`), stdout);
  });
  assert.deepEqual(page.notTaken, []);
});
