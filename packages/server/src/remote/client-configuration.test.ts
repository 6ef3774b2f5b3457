/** Tests reading the shell's TLS and SASL settings from Java client properties. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { ConfigError } from '../config/config-error.ts';
import { readTrustedEntries } from '../io/tls/key-store.ts';
import { clientSecurity } from './client-configuration.ts';

/** A Java truststore and its PEM equivalent. */
const TRUST = fileURLToPath(
  new URL('../../../../test/golden/keystores/RSA-trust.jks', import.meta.url),
);
const AUTHORITIES = readTrustedEntries(fs.readFileSync(TRUST), 'secret1');

let directory = '';
beforeEach(() => {
  directory = fs.mkdtempSync(path.join(os.tmpdir(), 'zabra-shell-'));
});
afterEach(() => fs.rmSync(directory, { recursive: true }));

function write(name: string, text: string): string {
  const file = path.join(directory, name);
  fs.writeFileSync(file, text);
  return file;
}

function fromFile(...lines: readonly string[]): ReturnType<typeof clientSecurity>['tls'] {
  return clientSecurity(write('client.cfg', lines.join('\n')), {}).tls;
}

const SECURE = 'zookeeper.client.secure=true';

test('clientSecurity uses no TLS unless the client is configured as secure', () => {
  assert.deepEqual(clientSecurity('', {}), { tls: null, sasl: null });
  assert.equal(fromFile('zookeeper.ssl.keyStore.location=/nowhere.pem'), null);
  assert.equal(fromFile('zookeeper.client.secure=yes'), null);
  const flags = { JVMFLAGS: '-Dzookeeper.client.secure=false' };
  assert.equal(clientSecurity('', flags).tls, null);
});

test('clientSecurity reads the configured PEM files', () => {
  const key = write('key.pem', 'the key');
  const ca = write('ca.pem', AUTHORITIES);
  const password = write('password', 'sesame\n');
  const tls = fromFile(
    SECURE,
    `zookeeper.ssl.keyStore.location=${key}`,
    `zookeeper.ssl.keyStore.passwordPath=${password}`,
    `zookeeper.ssl.trustStore.location=${ca}`,
    'zookeeper.ssl.hostnameVerification=false',
    'zookeeper.ssl.protocol=TLSv1.3',
    'zookeeper.ssl.ciphersuites=TLS_AES_128_GCM_SHA256',
  );
  assert.deepEqual(tls, {
    minVersion: 'TLSv1.3',
    maxVersion: 'TLSv1.3',
    verifyHostname: false,
    ciphers: 'TLS_AES_128_GCM_SHA256',
    key: 'the key',
    cert: 'the key',
    passphrase: 'sesame',
    allowPartialTrustChain: true,
    ca: AUTHORITIES,
  });
});

test('clientSecurity rejects revocation checks, which the shell does not support', () => {
  assert.throws(() => fromFile(SECURE, 'zookeeper.ssl.crl=true'), /certificate revocation/);
});

test('clientSecurity reads a Java truststore', () => {
  const lines = [SECURE, `zookeeper.ssl.trustStore.location=${TRUST}`];
  const tls = fromFile(...lines, 'zookeeper.ssl.trustStore.password=secret1');
  assert.equal(Object(tls).ca, AUTHORITIES);
  assert.throws(() => fromFile(...lines, 'zookeeper.ssl.trustStore.password=wrong'), {
    name: 'ConfigError',
    message: new RegExp(`^Cannot use "${TRUST}" \\(ssl\\.trustStore\\.location\\): the password`),
  });
});

test('clientSecurity also reads JVM flags, and the file overrides them', () => {
  const flags = '-Dzookeeper.client.secure=true -Dzookeeper.ssl.protocol=TLSv1.2 -Xmx256m';
  const defaults = { minVersion: 'TLSv1.2', maxVersion: 'TLSv1.2', verifyHostname: true };
  assert.deepEqual(clientSecurity('', { CLIENT_JVMFLAGS: flags }).tls, defaults);
  const file = write('client.cfg', 'zookeeper.ssl.protocol=TLSv1.3');
  const { tls } = clientSecurity(file, { CLIENT_JVMFLAGS: flags });
  assert.deepEqual(tls, { ...defaults, minVersion: 'TLSv1.3', maxVersion: 'TLSv1.3' });
});

test('clientSecurity rejects unusable settings with exit code 2', () => {
  const rows: readonly (readonly [readonly string[], RegExp])[] = [
    [
      [SECURE, 'zookeeper.ssl.keyStore.location=/nowhere/k.pem'],
      /k.pem" \(ssl.keyStore.location\): ENOENT/,
    ],
    [[SECURE, 'zookeeper.ssl.trustStore.location=/t.bcfks'], /BCFKS is not supported; use PEM/],
    [[SECURE, 'zookeeper.ssl.protocol=TLSv1'], /"TLSv1": expected/],
  ];
  for (const [lines, says] of rows) {
    assert.throws(
      () => fromFile(...lines),
      (error) => error instanceof ConfigError && error.exitCode === 2 && says.test(error.message),
    );
  }
  assert.throws(() => clientSecurity('/nowhere/client.cfg', {}), /client configuration: ENOENT/);
});

const MODULE = 'org.apache.zookeeper.server.auth.DigestLoginModule';

function jaas(text: string): string {
  return `-Djava.security.auth.login.config=${write('jaas.conf', text)}`;
}

function saslOf(flags: string): ReturnType<typeof clientSecurity>['sasl'] {
  return clientSecurity('', { CLIENT_JVMFLAGS: flags }).sasl;
}

test('clientSecurity logs in with the JAAS file, unless that is disabled', () => {
  const file = jaas(`
    Client { ${MODULE} required username="bob" password="bob secret"; };
    Other { ${MODULE} required username=eve password=planted; };
    Server { ${MODULE} required user_bob="bobsecret"; };`);
  assert.deepEqual(saslOf(file), { username: 'bob', password: 'bob secret' });
  assert.deepEqual(saslOf(`${file} -Dzookeeper.sasl.clientconfig=Other`), {
    username: 'eve',
    password: 'planted',
  });
  assert.equal(saslOf(`${file} -Dzookeeper.sasl.client=false`), null);
  assert.equal(saslOf(jaas(`Server { ${MODULE} required user_bob="bobsecret"; };`)), null);
});

test('an unusable JAAS file is only a warning if only java.env names it', () => {
  const JVMFLAGS = jaas('Client { com.sun.security.auth.module.Krb5LoginModule required; };');
  const warnings: string[] = [];
  const { sasl } = clientSecurity('', { JVMFLAGS, ZABRA_CALLER_JVMFLAGS: ' ' }, (warning) =>
    warnings.push(warning),
  );
  assert.equal(sasl, null);
  assert.match(warnings.join(), /expected useTicketCache=true.*Connecting without SASL$/);
  assert.throws(
    () => clientSecurity('', { JVMFLAGS, ZABRA_CALLER_JVMFLAGS: JVMFLAGS }),
    /expected useTicketCache=true/,
  );
});

test('clientSecurity rejects an unusable login, and shows no password', () => {
  const file = jaas(`
    Client { ${MODULE} required password="planted"; };
    Kerberos { com.sun.security.auth.module.Krb5LoginModule required; };`);
  const rows: readonly (readonly [string, RegExp])[] = [
    [
      file,
      /"Client" of ".*jaas.conf": expected a username and a password\. To connect without SASL/,
    ],
    [
      `${file} -Dzookeeper.sasl.clientconfig=Kerberos`,
      /expected useTicketCache=true, or useKeyTab/,
    ],
    [
      `${file} -Dzookeeper.sasl.clientconfig=No`,
      /"No" \(zookeeper.*\): ".*" has no such section\./,
    ],
    ['-Dzookeeper.sasl.clientconfig=No', /there is no JAAS file\./],
    ['-Djava.security.auth.login.config=/nowhere', /Cannot use the JAAS file "\/nowhere": ENOENT/],
  ];
  for (const [flags, says] of rows) {
    assert.throws(
      () => saslOf(flags),
      (error) =>
        error instanceof ConfigError && says.test(error.message) && !/planted/.test(error.message),
    );
  }
});

function kerberos(options: string, flags = '') {
  const file = jaas(
    `Client { com.sun.security.auth.module.Krb5LoginModule required ${options}; };`,
  );
  const warnings: string[] = [];
  const environment = { CLIENT_JVMFLAGS: `${file} ${flags}` };
  const { sasl } = clientSecurity('', environment, (warning) => warnings.push(warning));
  assert.ok(sasl !== null && 'krb5' in sasl);
  return { ...sasl, warnings: warnings.join('\n') };
}

test('clientSecurity reads a Kerberos login with a keytab or a ticket cache', () => {
  const keytab = write('a.keytab', '');
  const usual = 'storeKey=true doNotPrompt=true useTicketCache=false debug=false';
  const first = kerberos(`useKeyTab=true keyTab="${keytab}" principal=alice ${usual}`);
  assert.deepEqual([first.keytab, first.ticketCache, first.warnings], [keytab, null, '']);
  const second = kerberos('useTicketCache=true ticketCache="file:/c"');
  assert.deepEqual([second.keytab, second.ticketCache, second.principal], [null, 'FILE:/c', null]);
});

test('clientSecurity warns of each Kerberos setting that has no effect', () => {
  const principal = '-Dzookeeper.server.principal=zk/a@B';
  const rows: readonly (readonly [string, string, RegExp])[] = [
    ['renewTGT=true', '', /^Ignoring the option "renewTGT"/],
    ['useKeyTab=false keyTab="/k" principal=a', '', /^Ignoring the keytab/],
    ['useKeyTab=true', '', /^Ignoring the keytab/],
    ['', `${principal} -Dzookeeper.server.realm=C`, /^Ignoring zookeeper.server.realm/],
    ['', `${principal} -Dzookeeper.sasl.client.username=c`, /^Ignoring zookeeper.sasl.client.user/],
    ['', '-Dzookeeper.sasl.client.canonicalize.hostname=yes', /="yes" as false/],
  ];
  for (const [options, flags, says] of rows) {
    assert.match(kerberos(`useTicketCache=true ${options}`, flags).warnings, says);
  }
  const warnings: string[] = [];
  clientSecurity('', { JVMFLAGS: principal }, (warning) => warnings.push(warning));
  assert.match(warnings.join(), /^Ignoring zookeeper.server.principal: no JAAS section/);
});

test('clientSecurity refuses a Kerberos login that cannot work', () => {
  const rows: readonly (readonly [string, RegExp])[] = [
    ['ticketCache="/c"', /ticketCache needs useTicketCache=true/],
    ['useTicketCache=true isInitiator=false', /isInitiator is false/],
    ['useTicketCache=true principal="*"', /expected the name of one principal/],
    ['useKeyTab=true keyTab="/nowhere" principal=a', /keytab "\/nowhere" of .*ENOENT/],
  ];
  for (const [options, says] of rows) assert.throws(() => kerberos(options), says);
});
