/** The console's client certificate grants a visitor nothing, even if it is a super user's. */

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { it } from 'node:test';
import { connect, Perms } from '@zabra/client';
import { freePort } from '#server/host/free-ports.test-kit.js';
import { Authority, CN, writePem } from '#server/io/tls/certificates.test-kit.js';
import { TestEnsemble } from '../process/ensemble.ts';
import { ConsoleProcess } from './console-process.ts';

const MODULE = 'org.apache.zookeeper.server.auth.DigestLoginModule';

for (const superUser of ['CN=console', 'CN=other']) {
  it(`grants only what a SASL login allows, where the super user is ${superUser}`, async (test) => {
    const home = mkdtempSync(join(tmpdir(), 'zabra-console-'));
    test.after(() => rmSync(home, { recursive: true }));
    const authority = new Authority();
    const keyOf = (name: string) =>
      writePem(home, `${name}.pem`, authority.issue({ subject: [[CN, name]], ips: ['127.0.0.1'] }));
    const trust = writePem(home, 'ca.pem', authority.pem);
    const jaas = writePem(
      home,
      'jaas.conf',
      `Server { ${MODULE} required user_bob="pw" user_eve="pw"; };
      Client { ${MODULE} required username="bob" password="pw"; };`,
    );
    const port = await freePort();
    const extra = [
      `secureClientPort=${port}`,
      'secureClientPortAddress=127.0.0.1',
      `ssl.keyStore.location=${keyOf('server')}`,
      `ssl.trustStore.location=${trust}`,
      'authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider',
      `X509AuthenticationProvider.superUser=${superUser}`,
    ];
    const login = `-Djava.security.auth.login.config=${jaas}`;
    await TestEnsemble.run(
      { kinds: ['zabra'], extra, environment: { SERVER_JVMFLAGS: login } },
      async (ensemble) => {
        await ensemble.start();
        const zk = await connect(ensemble.connectString);
        await zk.create('/bob', 'secret', {
          acl: [{ scheme: 'sasl', id: 'bob', perms: Perms.READ }],
        });
        await zk.create('/x509', 'secret', {
          acl: [{ scheme: 'x509', id: 'CN=console', perms: Perms.ALL }],
        });
        await zk.create('/mine', '', { ephemeral: true });
        const stores = [`keyStore.location=${keyOf('console')}`, `trustStore.location=${trust}`];
        const CLIENT_JVMFLAGS = [login, ...stores].join(' -Dzookeeper.ssl.');
        const running = await ConsoleProcess.start(['--secure', `127.0.0.1:${port}`], {
          environment: { CLIENT_JVMFLAGS },
        });
        try {
          for (const args of [[], ['eve', 'pw', 'sasl'], ['bob', 'pw', 'digest']]) {
            const visitor = await running.visitor(...args);
            for (const path of ['/bob', '/x509']) {
              await assert.rejects(visitor.call('value', { path }), { kind: 'forbidden' });
            }
            assert.equal((await visitor.call('head', { path: '/mine' })).stat.owner?.id, null);
          }
          await assert.rejects(running.visitor('bob', 'wrong', 'sasl'), { kind: 'forbidden' });
          const bob = await running.visitor('bob', 'pw', 'sasl');
          assert.equal((await bob.call('value', { path: '/bob' })).value.text, 'secret');
        } finally {
          zk.abandon();
          await running.stop();
        }
      },
    );
  });
}
