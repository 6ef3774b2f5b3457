/**
 * Tests Kerberos logins of the shell and the tools against a real KDC and against Zabra and Apache
 * servers. To save time, cases that do not depend on the server run only against Zabra.
 */

import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { TestEnsemble } from '../process/ensemble.ts';
import { ROOT, type ServerKind } from '../process/server-process.ts';
import { waitFor } from '../process/wait-for.ts';
import { Kdc, OTHER_REALM, REALM } from './kdc.ts';

const PROVIDER = 'authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider';
const SHELL = [join(ROOT, 'bin/zkCli.sh')];
const ZABRA = [process.execPath, join(ROOT, 'packages/server/dist/bin/zabra.js')];
const KINDS = ['zabra', 'apache-3.9.5'] as const;
const ALICE = /sasl: alice@TEST\.LOCAL/;
const BOB = `bob@${OTHER_REALM}`;
const DEADLINE_MS = 30_000;

type Environment = Readonly<Record<string, string>>;

let kdc: Kdc;
const ensembles = new Map<string, TestEnsemble>();

function portOf(name: string): number {
  return ensembles.get(name)?.servers[0]?.clientPort ?? 0;
}

/** Writes a file into a directory of its own. */
function write(name: string, text: string): string {
  const file = join(mkdtempSync(join(kdc.directory, 'case-')), name);
  writeFileSync(file, text);
  return file;
}

function jaas(options: string): string {
  const text = `Client { com.sun.security.auth.module.Krb5LoginModule required ${options}; };`;
  return `-Djava.security.auth.login.config=${write('jaas.conf', text)}`;
}

function login(options: string, flags = ''): Environment {
  return { CLIENT_JVMFLAGS: `${jaas(options)} ${flags}` };
}

/** The JAAS file is named only in `java.env`. */
function sharedLogin(options: string, flags = ''): Environment {
  return { ZOOCFGDIR: join(write('java.env', `JVMFLAGS="${jaas(options)} ${flags}"\n`), '..') };
}

function keytab(principal = 'alice', file = kdc.keytabOf(principal)): string {
  return `useKeyTab=true keyTab="${file}" principal="${principal}"`;
}

function kdcAt(port: number): string {
  return `-Djava.security.krb5.realm=${REALM} -Djava.security.krb5.kdc=127.0.0.1:${port}`;
}

function kinit(cache = write('cache', '')): string {
  const env = { ...process.env, ...kdc.environment };
  execFileSync('kinit', ['-k', '-t', kdc.keytabOf('alice'), '-c', cache, 'alice'], { env });
  return cache;
}

function start([program = '', ...args]: readonly string[], environment: Environment) {
  const noCache = { KRB5CCNAME: join(kdc.directory, 'no-cache') };
  const env = { ...process.env, ...kdc.environment, ...noCache, ...environment };
  const child = spawn(program, args, { env, timeout: DEADLINE_MS });
  let text = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (text += chunk));
  const code = new Promise<number | null>((resolve) => {
    child.on('close', resolve);
  });
  return {
    type: (line: string) => child.stdin.write(`${line}\n`),
    /** Waits for the output, and forgets all output so far. */
    async says(wanted: RegExp): Promise<void> {
      await waitFor(String(wanted), DEADLINE_MS, () => wanted.test(text));
      text = '';
    },
    async ends(wantedCode: number, wanted: RegExp): Promise<void> {
      child.stdin.end();
      assert.equal(await code, wantedCode, text);
      assert.match(text, wanted);
    },
  };
}

function shell(port: number, environment: Environment, ...words: readonly string[]) {
  return start([...SHELL, '-server', `127.0.0.1:${port}`, ...words], environment);
}

function treeGet(port: number, environment: Environment, path: string) {
  return start([...ZABRA, 'tree', 'get', `localhost:${port}${path}`], environment);
}

function listen(server: Server): Promise<number> {
  return new Promise((resolve) => {
    server.listen(0, '127.0.0.1', () => resolve((server.address() as AddressInfo).port));
  });
}

/** Forwards connections to a port, until they are cut. */
async function relayTo(target: number) {
  const sockets = new Set<Socket>();
  const server = createServer((near) => {
    const far = connect(target, '127.0.0.1');
    for (const socket of [near, far]) sockets.add(socket.on('error', () => {}).unref());
    near.pipe(far).pipe(near);
  }).unref();
  const cut = (): void => {
    for (const socket of sockets) socket.destroy();
  };
  return { port: await listen(server), cut, close: () => server.close() };
}

async function serve(name: string, kind: ServerKind, hasSasl: boolean): Promise<void> {
  const file = write('server.conf', kdc.login('Server', 'zookeeper/localhost'));
  const krb5 = `-Djava.security.krb5.conf=${kdc.configFile}`;
  const flags = `-Djava.security.auth.login.config=${file} ${krb5}`;
  const secured = { extra: [PROVIDER], environment: { JVMFLAGS: flags, JAVA_TOOL_OPTIONS: flags } };
  const ensemble = await TestEnsemble.create({ kinds: [kind], ...(hasSasl ? secured : {}) });
  ensembles.set(name, ensemble);
  await ensemble.start();
}

describe('Kerberos in the shell and the tools', () => {
  before(async () => {
    kdc = await Kdc.start(['zookeeper/localhost', 'other/localhost', 'alice', BOB]);
    for (const kind of KINDS) {
      await Promise.all([serve(kind, kind, true), serve(`plain ${kind}`, kind, false)]);
    }
  });
  after(async () => {
    for (const ensemble of ensembles.values()) await ensemble.end(false);
    kdc.end();
  });

  for (const kind of KINDS) {
    it(`${kind}: a keytab and a ticket cache give access to a protected znode`, async () => {
      const port = portOf(kind);
      const create = ['create', '/mine', 'secret', `sasl:alice@${REALM}:cdrwa`];
      await shell(port, login(keytab()), ...create).ends(0, /SaslAuthenticated/);
      const cached = login(`useTicketCache=true ticketCache="${kinit()}"`);
      await treeGet(port, cached, '/mine').ends(0, /^secret\n?$/);
    });

    it(`${kind}: a session logs in again, and waits while it has no ticket`, async () => {
      const relay = await relayTo(portOf(kind));
      const cache = kinit();
      const session = shell(relay.port, { ...login('useTicketCache=true'), KRB5CCNAME: cache });
      session.type('create -e /held x');
      await session.says(/Created \/held/);
      rmSync(cache);
      relay.cut();
      await session.says(/Disconnected/);
      session.type('whoami');
      await session.says(/no valid Kerberos ticket in the default cache: .*Run "kinit"/);
      kinit(cache);
      await session.says(/SaslAuthenticated/);
      session.type('whoami\ndelete /held');
      await session.ends(0, ALICE);
    });

    it(`${kind}: a ticket for another service is refused`, async () => {
      const other = login(keytab(), '-Dzookeeper.sasl.client.username=other');
      const says = /refused the SASL login.*principal is "other\/localhost@TEST\.LOCAL"/;
      await shell(portOf(kind), other, 'ls', '/').ends(1, says);
    });

    it(`${kind}: a server without SASL is refused`, async () => {
      const says = /the server offers no SASL.*Check in the server's log/;
      await treeGet(portOf(`plain ${kind}`), login(keytab()), '/').ends(1, says);
    });
  }

  it('a reconnection with a keytab needs no KDC while its ticket is valid', async () => {
    const [toKdc, relay] = [await relayTo(kdc.port), await relayTo(portOf('zabra'))];
    const flags = kdcAt(toKdc.port);
    const session = shell(relay.port, login(keytab(), flags));
    await session.says(/SaslAuthenticated/);
    toKdc.close();
    relay.cut();
    await session.says(/SaslAuthenticated/);
    session.type('whoami');
    await session.ends(0, ALICE);
    const says = /Cannot contact any KDC.*Check that the KDC runs/;
    await shell(relay.port, login(keytab(), flags), 'whoami').ends(1, says);
  });

  const cases: readonly (readonly [string, () => Environment, number, RegExp])[] = [
    [
      'an empty cache falls back to the keytab',
      () => login(`useTicketCache=true ${keytab()}`),
      0,
      ALICE,
    ],
    [
      'zookeeper.server.realm names the realm of the server',
      () => login(keytab(BOB), `-Dzookeeper.server.realm=${REALM}`),
      0,
      /sasl: bob@OTHER\.LOCAL/,
    ],
    [
      'an unknown service is refused',
      () => login(keytab(), '-Dzookeeper.server.principal=no/body'),
      1,
      /get a Kerberos ticket for "no\/body@TEST\.LOCAL": .*not found.*Specify the server's/,
    ],
    [
      'no ticket is refused',
      () => login('useTicketCache=true'),
      1,
      /no valid Kerberos ticket.*Run "kinit"/,
    ],
    [
      "another principal's cache is refused",
      () => login(`useTicketCache=true ticketCache="${kinit()}" principal=carol`),
      1,
      /no valid Kerberos ticket of "carol"/,
    ],
    [
      'a missing keytab is refused',
      () => login(keytab('alice', join(kdc.directory, 'none'))),
      2,
      /Cannot read the keytab .*ENOENT/,
    ],
    [
      "another principal's keytab is refused",
      () => login(keytab('carol', kdc.keytabOf('alice'))),
      1,
      /"carol" cannot get a Kerberos ticket with the keytab .*klist -k/,
    ],
    ['a login of java.env is used', () => sharedLogin(keytab()), 0, ALICE],
    [
      'a login of java.env without a ticket is a warning',
      () => sharedLogin('useTicketCache=true'),
      0,
      /Run "kinit"\. Connecting without SASL/,
    ],
  ];
  for (const [name, environment, code, says] of cases) {
    it(name, () => shell(portOf('zabra'), environment(), 'whoami').ends(code, says));
  }

  it('a silent KDC blocks neither a login from java.env nor the exit of the shell', async () => {
    const silent = createServer((socket) => socket.on('error', () => {}).unref()).unref();
    const environment = sharedLogin(keytab(), kdcAt(await listen(silent)));
    const session = shell(portOf('zabra'), environment, '-timeout', '4000', 'ls', '/');
    await session.ends(0, /no ticket within 2000 ms\. Connecting without SASL/);
  });

  it('a login from java.env to a server without SASL causes a warning', async () => {
    const words = ['-waitforconnection', 'ls', '/'];
    const session = shell(portOf('plain zabra'), sharedLogin(keytab()), ...words);
    await session.ends(0, /offers no SASL.*Connecting without SASL/);
  });
});
