/**
 * Tests a running server's security warnings: a certificate that is about to expire, and an
 * AdminServer that is open to anyone.
 */

import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { appendFileSync } from 'node:fs';
import { it } from 'node:test';
import { connect } from '@zabra/client';
import { Authority, CN, writePem } from '#server/io/tls/certificates.test-kit.js';
import { TestEnsemble } from './ensemble.ts';
import { waitFor } from './wait-for.ts';

const DEADLINE_MS = 20_000;

it('an expiring quorum certificate shows in the log and a metric until it is renewed', async () => {
  await TestEnsemble.run({ kinds: ['zabra', 'zabra'] }, async (ensemble) => {
    const root = new Authority();
    const issue = (lastDay: number): number => {
      const pem = root.issue({ subject: [[CN, 'zk']], ips: ['127.0.0.1'], days: [-1, lastDay] });
      writePem(ensemble.directory, 'own.pem', pem);
      return Date.parse(new X509Certificate(pem).validTo) / 1000;
    };
    const lines = [
      'sslQuorum=true',
      'sslQuorumReloadCertFiles=true',
      `ssl.quorum.keyStore.location=${ensemble.directory}/own.pem`,
      `ssl.quorum.trustStore.location=${writePem(ensemble.directory, 'ca.pem', root.pem)}`,
    ];
    for (const { configFile } of ensemble.servers) appendFileSync(configFile, lines.join('\n'));
    const metric = async (): Promise<number> => {
      const text = await (
        await fetch(`http://127.0.0.1:${ensemble.healthPorts[0]}/metrics`)
      ).text();
      return Number(/^zabra_certificate_expiry_timestamp_seconds (\S+)$/m.exec(text)?.[1]);
    };
    const soon = issue(12.5);
    await ensemble.start();
    assert.match(
      ensemble.servers[0]?.log() ?? '',
      /WARN .*"CN=zk" expires in 12 days.*ssl\.quorum/,
    );
    assert.equal(await metric(), soon);
    const later = issue(90);
    await waitFor('the new expiry', DEADLINE_MS, async () => (await metric()) === later);
  });
});

it('an AdminServer on all addresses warns only if the root ACL is open', async () => {
  await TestEnsemble.run({ kinds: ['zabra'], withAdmin: true }, async (ensemble) => {
    const [server] = ensemble.servers;
    const warnings = (): number => server?.log().split('Anyone who reaches the Admin').length ?? 0;
    await ensemble.start();
    await waitFor('the warning', DEADLINE_MS, () => warnings() === 2);
    const malformed = await fetch(`http://127.0.0.1:${ensemble.adminPorts[0]}/commands/%zz`);
    assert.equal(malformed.status, 400);
    const client = await connect(ensemble.connectString);
    const login = 'admin:a long pässword';
    await client.addAuth('digest', login);
    const everyone = { scheme: 'world', id: 'anyone', perms: 15 };
    await client.setACL('/', [everyone, { scheme: 'auth', id: '', perms: 31 }]);
    await client.close();
    const headers = { Authorization: `digest ${Buffer.from(login).toString('latin1')}` };
    const url = `http://127.0.0.1:${ensemble.adminPorts[0]}/commands/snapshot?streaming=false`;
    assert.equal((await fetch(url, { headers })).status, 200);
    await server?.end('SIGTERM');
    await ensemble.start();
    await waitFor('two checks of the AdminServer', DEADLINE_MS, async () => {
      const monitor = await fetch(`http://127.0.0.1:${ensemble.adminPorts[0]}/commands/monitor`);
      return ((await monitor.json()) as { uptime: number }).uptime > 2000;
    });
    assert.equal(warnings(), 2);
  });
});
