/**
 * Tests that Zabra is not affected by Apache ZooKeeper's security advisories about files and
 * commands (SECURITY.md), or by their variants.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { after, test } from 'node:test';
import { loadSettings } from '../config/zoo-cfg.ts';
import { makeDirectory, Program, ZABRA } from '../host/program.test-kit.ts';
import { FakeServer } from './shell/fake-client.test-kit.ts';
import { replay } from './shell/transcripts.test-kit.ts';

const directory = makeDirectory();
after(() => fs.rmSync(directory, { recursive: true }));

function fileOf(name: string, ...lines: readonly string[]): string {
  fs.writeFileSync(path.join(directory, name), lines.join('\n'));
  return path.join(directory, name);
}

test('CVE-2026-115448: a tree deeper than the call stack is saved, loaded and listed', async () => {
  // This stack allows only 1,300 recursive calls, so a small tree is deep enough.
  const [stack, depth] = ['--stack-size=120', 2000];
  const run = async (...args: readonly string[]): Promise<string> => {
    const program = new Program(process.execPath, [stack, ...args]);
    assert.equal((await program.ended).code, 0, program.err);
    return program.out;
  };
  const kit = new URL('../offline/history.test-kit.js', import.meta.url);
  const script = `
    import { writeHistory } from '${kit}';
    const chain = Array.from({ length: ${depth} }, (_, at) => '/d'.repeat(at + 1));
    const creations = chain.map((path, at) => ({ zxid: at + 1, path }));
    await writeHistory(process.argv[1], creations, { takesSnapshot: true });
  `;
  await run('--input-type=module', '-e', script, directory);
  const file = path.join(directory, `snapshot.${depth.toString(16)}`);
  const json = await run(ZABRA, 'tool', 'snapshot', '-json', file);
  assert.equal(JSON.stringify(JSON.parse(json)).match(/"name":"d"/g)?.length, depth);
  const summary = await run(ZABRA, 'tool', 'snapshot-summary', file, '/d', '1');
  assert.match(summary, new RegExp(`^ /d\n {3}children: ${depth - 1}\n`));
  const sides = ['-l', file, '-r', file, '-b', '0', '-n', '0'];
  const comparison = await run(ZABRA, 'tool', 'snapshot-comparer', ...sides);
  assert.match(comparison, new RegExp(`^Max depth: ${depth + 1}$`, 'm'));
});

test('CVE-2026-24308: neither the shell nor the server shows a configured secret', async () => {
  const secrets = [
    'ssl.keyStore.password=hunter2',
    'ssl.quorum.trustStore.password=hunter2',
    'DigestAuthenticationProvider.superDigest=super:hunter2',
    'ssl.keystore.Password=hunter2',
  ];
  const module = 'org.apache.zookeeper.server.auth.DigestLoginModule required';
  const jaas = fileOf('jaas.conf', `Client { ${module} username="bob" password="hunter2"; };`);
  const client = secrets.map((line) => `zookeeper.${line}`);
  const missingStore = ['zookeeper.client.secure=true', 'zookeeper.ssl.keyStore.location=none.jks'];
  const cases = [
    [[`java.security.auth.login.config=${jaas}`], 0],
    [missingStore, 2],
  ] as const;
  for (const [lines, exitCode] of cases) {
    const args = ['-client-configuration', fileOf('client.cfg', ...client, ...lines), 'ls', '/'];
    const outcome = await replay(new FakeServer(), args);
    assert.equal(outcome.exitCode, exitCode);
    assert.doesNotMatch(outcome.stdout + outcome.stderr, /hunter2/);
  }
  const file = fileOf('zoo.cfg', `dataDir=${directory}`, 'clientPort=2181', ...secrets);
  const { notes, peer, edge } = loadSettings(['-Dapp.password=hunter2', file], {}, '');
  // The log at startup, `envi`, and the commands `system_properties` and `initial_configuration`.
  const shown = JSON.stringify([notes, peer.environment(), [...edge.properties], edge.configText]);
  assert.match(shown, /app\.password/);
  assert.doesNotMatch(shown, /hunter2/);
});

test('CVE-2017-5637: four-letter words that list watches are disabled by default', () => {
  const { peer } = loadSettings(['2181', directory], {}, '');
  assert.deepEqual([...peer.fourLetterWords], ['srvr']);
});

test('CVE-2016-5017: the shell runs a command of any length as it was given', async () => {
  const server = new FakeServer();
  const data = 'x'.repeat(100_000);
  assert.equal((await replay(server, ['create', '/a', data])).exitCode, 0);
  await replay(server, [], `create /b ${data}\n`);
  for (const znode of ['/a', '/b']) {
    assert.equal(Buffer.from(server.node('getData', znode).data ?? []).toString(), data);
  }
});
