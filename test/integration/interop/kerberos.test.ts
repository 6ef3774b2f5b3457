/**
 * Tests Kerberos compatibility with Apache: the Java client logs in and ACLs recognize its
 * identity, and Zabra and Apache members authenticate each other.
 */

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { connect } from '@zabra/client';
import { KerberosAdapter } from '#server/io/kerberos/kerberos-adapter.js';
import { TestEnsemble } from '../process/ensemble.ts';
import { classPathOf, type ServerKind } from '../process/server-process.ts';
import { waitFor } from '../process/wait-for.ts';
import { Kdc, REALM } from './kdc.ts';

const PROVIDER = 'org.apache.zookeeper.server.auth.SASLAuthenticationProvider';
const MEMBERS = [
  'quorum.auth.enableSasl=true',
  'quorum.auth.learnerRequireSasl=true',
  'quorum.auth.serverRequireSasl=true',
  'quorum.auth.kerberos.servicePrincipal=zkquorum/_HOST',
  'quorum.cnxn.threads.size=20',
];
/** Looks like a member's principal once the escape is lost. */
const ONE_COMPONENT = 'zkquorum\\/localhost';
const WORDS = `whoami
create /mine x sasl:alice@TEST.LOCAL:cdrwa
get /mine
quit
`;

describe('Kerberos', () => {
  let kdc: Kdc;
  let jaas = '';

  before(async () => {
    const principals = ['zookeeper/localhost', 'zkquorum/localhost', 'alice', 'mallory'];
    kdc = await Kdc.start([...principals, ONE_COMPONENT]);
    jaas = join(kdc.directory, 'jaas.conf');
    const server = kdc.login('Server', 'zookeeper/localhost');
    const clients = kdc.login('Client', 'alice') + kdc.login('Other', 'mallory');
    const members = ['QuorumServer', 'QuorumLearner'].map((section) => {
      return kdc.login(section, 'zkquorum/localhost');
    });
    writeFileSync(jaas, server + clients + members.join(''));
  });
  after(() => kdc.end());

  function shell(port: number, section: string, words: string): string {
    const options = [
      '-XX:TieredStopAtLevel=1',
      `-Djava.security.auth.login.config=${jaas}`,
      `-Djava.security.krb5.conf=${kdc.directory}/krb5.conf`,
      `-Dzookeeper.sasl.clientconfig=${section}`,
    ];
    const main = ['org.apache.zookeeper.ZooKeeperMain', '-server', `localhost:${port}`];
    const args = [...options, '-cp', classPathOf('apache-3.9.5'), ...main];
    const { stdout, stderr } = spawnSync('java', args, { input: words, encoding: 'utf8' });
    return stdout + stderr;
  }

  function environment(): Readonly<Record<string, string>> {
    return {
      // Names the KDC in system properties instead of a file. Only Zabra accepts a port there.
      JVMFLAGS:
        `-Djava.security.auth.login.config=${jaas} -Djava.security.krb5.realm=${REALM} ` +
        `-Djava.security.krb5.kdc=127.0.0.1:${kdc.port}`,
      JAVA_TOOL_OPTIONS:
        `-Djava.security.auth.login.config=${jaas} ` +
        `-Djava.security.krb5.conf=${kdc.directory}/krb5.conf`,
    };
  }

  async function withServer(kind: ServerKind, use: (port: number) => void): Promise<void> {
    const extra = [`authProvider.1=${PROVIDER}`];
    await TestEnsemble.run(
      { kinds: [kind], extra, environment: environment() },
      async (ensemble) => {
        await ensemble.start();
        use(ensemble.servers[0]?.clientPort ?? 0);
      },
    );
  }

  for (const kind of ['apache-3.9.5', 'zabra'] as const) {
    it(`admits a Java client at ${kind}, and denies others access to its znodes`, async () => {
      await withServer(kind, (port) => {
        const said = shell(port, 'Client', WORDS);
        assert.match(said, /state:SaslAuthenticated/);
        assert.match(said, /sasl: alice@TEST\.LOCAL/);
        assert.match(said, /^x$/m);
        assert.match(shell(port, 'Other', 'get /mine\nquit\n'), /Insufficient permission/);
      });
    });
  }

  it('completes a thousand logins that begin at once', async () => {
    const count = 1000;
    const target = `zkquorum/localhost@${REALM}`;
    const login = { principal: target, keytab: kdc.keytabOf('zkquorum/localhost') };
    const krb5 = { files: [kdc.configFile], isDefault: false, overrides: '', defaultRealm: REALM };
    const logins = {
      krb5,
      clients: login,
      members: { accepting: login, dialing: login, mustDial: true },
    };
    const results: string[] = [];
    // Each dialed link talks to the client connection with the same number.
    const door = await KerberosAdapter.open(logins, ({ lane, connectionId, token, ...answer }) => {
      if (token === null) results.push(answer.failure ?? answer.userName ?? '');
      else
        door.submit({
          lane: lane === 'link' ? 'client' : 'link',
          connectionId,
          target: null,
          token,
        });
    });
    for (let connectionId = 0; connectionId < count; connectionId++) {
      door.submit({ lane: 'link', connectionId, target, token: new Uint8Array(0) });
    }
    await waitFor('all logins', 60_000, () => results.length === count);
    assert.deepEqual(new Set(results), new Set([target]));
  });

  for (const [principal, reason] of [
    ['alice', /"alice@TEST\.LOCAL" is not of the form service\/host@REALM/],
    [ONE_COMPONENT, /has escaped or invalid characters/],
  ] as const) {
    it(`a server with only the key of ${principal} does not join`, async () => {
      const hostsOf = (): string[] => ['localhost'];
      const kinds = ['zabra', 'zabra', 'zabra'] as const;
      const options = { kinds, extra: MEMBERS, environment: environment(), hostsOf };
      await TestEnsemble.run(options, async ({ directory, servers }) => {
        const [first, second, intruder] = servers;
        assert.ok(first !== undefined && second !== undefined && intruder !== undefined);
        const file = join(directory, 'intruder.conf');
        const sections = ['QuorumServer', 'QuorumLearner'].map((name) =>
          kdc.login(name, principal),
        );
        writeFileSync(file, sections.join('').replaceAll('\\', '\\\\'));
        // The intruder finds the KDC through the Kerberos library's default lookup.
        Object.assign(intruder.environment, kdc.environment, {
          JVMFLAGS: `-Djava.security.auth.login.config=${file}`,
        });
        for (const server of servers) server.start();
        for (const member of [first, second]) {
          await member.waitUntilServing();
          await waitFor('the refusal', 30_000, () => reason.test(member.log()));
        }
        assert.equal(await intruder.mode(), null);
      });
    });
  }

  for (const kinds of [
    ['zabra', 'zabra', 'zabra'],
    ['apache-3.9.5', 'zabra', 'apache-3.9.5'],
    ['zabra', 'apache-3.9.5', 'zabra'],
  ] as const) {
    it(`members authenticate each other: ${kinds.join(', ')}`, async () => {
      const hostsOf = (): string[] => ['localhost'];
      const options = { kinds, extra: MEMBERS, environment: environment(), hostsOf };
      await TestEnsemble.run(options, async (ensemble) => {
        await ensemble.start();
        for (const { clientPort } of ensemble.servers) {
          const client = await connect(`127.0.0.1:${clientPort}`, { sessionTimeoutMs: 20_000 });
          await client.create(`/by-${clientPort}`, 'x');
          await client.close();
        }
        const ours = ensemble.servers.filter(({ kind }) => kind === 'zabra');
        const wanted = 'authenticated as zkquorum/localhost@TEST.LOCAL';
        assert.ok(ours.some((server) => server.log().includes(wanted)));
      });
    });
  }
});
