/**
 * Tests each keystore format that current Java and OpenSSL tools write. An ensemble uses it for TLS
 * between members and with the Java client, which uses the same file.
 */

import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { readKeyEntry } from '#server/io/tls/key-store.js';
import { TestEnsemble } from '../process/ensemble.ts';
import { classPathOf, SHORT_LIVED_JVM } from '../process/server-process.ts';

const PASSWORD = 'secret1';
const LEGACY = '-J-Dkeystore.pkcs12.legacy';
const NETTY = 'org.apache.zookeeper.ClientCnxnSocketNetty';

const directory = mkdtempSync(join(tmpdir(), 'zabra-keystores-'));
const at = (name: string): string => join(directory, name);
const passwords = (name: string): string[] => ['-storepass', PASSWORD, '-keystore', name];

function run(program: string, ...args: readonly string[]): void {
  execFileSync(program, args, { cwd: directory, stdio: 'pipe' });
}

/** Converts the keystore to another file with the same key. */
function convert(name: string, type: string, ...options: readonly string[]): void {
  const from = ['-srckeystore', 'keytool.p12', '-srcstorepass', PASSWORD];
  const to = ['-destkeystore', name, '-deststoretype', type, '-deststorepass', PASSWORD];
  run('keytool', ...options, '-importkeystore', ...from, ...to);
}

describe('a keystore', () => {
  before(() => {
    const names = ['-dname', 'CN=zookeeper', '-ext', 'san=dns:localhost,ip:127.0.0.1'];
    const key = ['-genkeypair', '-alias', 'own', '-keyalg', 'RSA', ...names];
    run('keytool', ...key, ...passwords('keytool.p12'));
    convert('keytool.jks', 'JKS');
    convert('keytool-legacy.p12', 'PKCS12', LEGACY);
    const secret = ['-passin', `pass:${PASSWORD}`, '-passout', `pass:${PASSWORD}`];
    run('openssl', 'pkcs12', '-in', 'keytool.p12', '-out', 'key.pem', ...secret);
    for (const [name, ...options] of [['openssl.p12'], ['openssl-legacy.p12', '-legacy']]) {
      const files = ['-in', 'key.pem', '-out', `${name}`];
      run('openssl', 'pkcs12', '-export', ...options, ...files, ...secret);
    }
    run('keytool', '-exportcert', '-alias', 'own', '-file', 'own.cer', ...passwords('keytool.p12'));
    for (const [name, type] of [
      ['trust.jks', 'JKS'],
      ['trust.p12', 'PKCS12'],
    ] as const) {
      const imported = ['-importcert', '-noprompt', '-file', 'own.cer', '-storetype', type];
      run('keytool', ...imported, ...passwords(name));
    }
    writeFileSync(at('password'), `${PASSWORD}\n`);
  });
  after(() => rmSync(directory, { recursive: true, force: true }));

  it("with last year's entry beside the new one yields the valid certificate", () => {
    for (const [name, type] of [
      ['two.p12', 'PKCS12'],
      ['two.jks', 'JKS'],
    ] as const) {
      // Put the valid entry between two expired ones, so that the file's order does not matter.
      for (const [alias, start] of [
        ['a', '-400d'],
        ['b', '-1d'],
        ['c', '-400d'],
      ] as const) {
        const entry = ['-alias', alias, '-dname', `CN=${alias}`, '-startdate', start];
        const key = ['-keyalg', 'EC', '-keypass', PASSWORD, '-storetype', type];
        run('keytool', '-genkeypair', ...entry, ...key, ...passwords(name));
      }
      const { cert } = readKeyEntry(readFileSync(at(name)), PASSWORD);
      assert.equal(new X509Certificate(cert).subject, 'CN=b');
    }
  });

  it('yields a certificate that is signed with RSA-PSS byte for byte', () => {
    const pss = ['-sigopt', 'rsa_padding_mode:pss', '-sigopt', 'rsa_pss_saltlen:20'];
    const files = ['-nodes', '-keyout', 'pss.key', '-out', 'pss.pem', '-subj', '/CN=pss'];
    run('openssl', 'req', '-x509', '-newkey', 'rsa:2048', ...pss, ...files);
    const store = ['-out', 'pss.p12', '-passout', `pass:${PASSWORD}`];
    run('openssl', 'pkcs12', '-export', '-inkey', 'pss.key', '-in', 'pss.pem', ...store);
    const { cert } = readKeyEntry(readFileSync(at('pss.p12')), PASSWORD);
    assert.equal(cert, readFileSync(at('pss.pem'), 'utf8'));
  });

  for (const [name, trust] of [
    ['keytool.jks', 'trust.jks'],
    ['keytool.p12', 'trust.p12'],
    ['keytool-legacy.p12', 'trust.jks'],
    ['openssl.p12', 'trust.p12'],
    ['openssl-legacy.p12', 'trust.p12'],
  ] as const) {
    it(`${name} works for an ensemble and the Java client`, async () => {
      const stores = [
        ['keyStore.location', at(name)],
        ['keyStore.passwordPath', at('password')],
        ['trustStore.location', at(trust)],
        ['trustStore.password', PASSWORD],
      ];
      const extra = [
        'sslQuorum=true',
        'client.portUnification=true',
        ...stores.flatMap(([key, value]) => [`ssl.${key}=${value}`, `ssl.quorum.${key}=${value}`]),
      ];
      const kinds = ['zabra', 'zabra', 'zabra'] as const;
      await TestEnsemble.run({ kinds, extra }, async (ensemble) => {
        await ensemble.start();
        const flags = [
          '-Dzookeeper.client.secure=true',
          `-Dzookeeper.clientCnxnSocket=${NETTY}`,
          ...stores.map(([key, value]) => `-Dzookeeper.ssl.${key}=${value}`),
        ];
        const server = `localhost:${ensemble.servers[0]?.clientPort}`;
        const main = ['org.apache.zookeeper.ZooKeeperMain', '-server', server];
        const command = ['create', '/a', 'x', 'x509:CN=zookeeper:cdrwa'];
        const classPath = ['-cp', classPathOf('apache-3.9.5')];
        const args = [...SHORT_LIVED_JVM, ...flags, ...classPath, ...main, ...command];
        const { stdout, stderr } = spawnSync('java', args, { encoding: 'utf8' });
        assert.match(stdout + stderr, /Created \/a/);
      });
    });
  }
});
