/**
 * Runs typical logging configurations on Zabra and on Apache ZooKeeper 3.9.5. After the same
 * operations, the same audit lines must be in the same files.
 */

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import { join } from 'node:path';
import { it } from 'node:test';
import { connect } from '@zabra/client';
import { freePort } from '#server/host/free-ports.test-kit.js';
import { configurationOf, filesBelow } from '#server/io/logging/log-fixture.test-kit.js';
import { askSrvr } from '../process/four-letter-word.ts';
import { classPathOf, ROOT, SHORT_LIVED_JVM } from '../process/server-process.ts';
import { waitFor } from '../process/wait-for.ts';
import {
  configurationsIn,
  ENVIRONMENT,
  FIXTURES,
  LOGBACK_JARS,
  PROPERTIES,
  RELOAD4J_JARS,
} from './logging/fixtures.ts';

type Kind = 'zabra' | 'apache-3.9.5';
/** Audit lines by the name of their file. */
type AuditLines = Record<string, string[]>;

const AUDIT_LINE = /(?:session|user)=\S+\t.*result=\w+/;
/** Enough creates for their audit lines to fill a 2 KB file several times. */
const CREATE_COUNT = 50;
/** The files that must have audit lines, so that two silent servers do not pass. */
const EXPECTED_FILES: Readonly<Record<string, readonly string[]>> = {
  'additive.xml': ['logs/audit.log', 'logs/audit-refused.log', 'logs/server.log'],
  'async.xml': ['volume/audit.log'],
  'bitnami.xml': ['stdout', 'volume/zookeeper.log'],
  'cloudera.properties': ['logs/zookeeper-audit.log.1', 'logs/zookeeper-audit.log.3'],
  'daily.xml': ['logs/audit.log'],
  'debian.properties': ['logs/zookeeper.log'],
  'docker.xml': ['stdout'],
  'kafka.properties': ['logs/zookeeper-audit.log'],
  'size-and-time.xml': ['logs/audit.DATE.0.log', 'logs/audit.DATE.2.log'],
  'split.properties': ['logs/audit-done.log', 'logs/audit-refused.log', 'stderr'],
  'stock.xml': ['zookeeper_audit.log'],
  'window.xml': ['logs/audit.log', 'logs/audit.1.log.gz', 'logs/audit.2.log.gz'],
};

for (const name of configurationsIn('deployed')) {
  it(`${name} puts the same audit lines into the same files as on Apache`, async () => {
    const file = join(FIXTURES, name);
    const zone = zoneWithoutRollover();
    const runs = [auditLines('apache-3.9.5', file, zone), auditLines('zabra', file, zone)];
    // Wait for both servers to exit before a failure ends the test.
    await Promise.allSettled(runs);
    const [expected = {}, actual] = await Promise.all(runs);
    for (const log of EXPECTED_FILES[name.replace('deployed/', '')] ?? assert.fail(name)) {
      assert.ok(log in expected, `Apache wrote ${Object.keys(expected).join(', ')}, not ${log}`);
    }
    assert.deepEqual(actual, expected);
  });
}

/** A zone in which no hour and no day ends within the next ten minutes. */
function zoneWithoutRollover(): string {
  return new Date().getUTCMinutes() < 50 ? 'UTC' : 'Asia/Kolkata';
}

async function auditLines(kind: Kind, configuration: string, zone: string): Promise<AuditLines> {
  const port = await freePort();
  const home = fs.mkdtempSync(join(os.tmpdir(), 'zabra-logging-'));
  const cwd = join(home, 'logged');
  fs.mkdirSync(cwd);
  const settings = [`dataDir=${home}/data`, `clientPort=${port}`, 'clientPortAddress=127.0.0.1'];
  const zooCfg = join(home, 'zoo.cfg');
  fs.writeFileSync(
    zooCfg,
    [...settings, 'audit.enable=true', 'admin.enableServer=false', ''].join('\n'),
  );
  const [command = '', ...args] = commandOf(kind, configuration, zooCfg);
  const streams = ['stdout', 'stderr'].map((name) => fs.openSync(join(cwd, name), 'a'));
  const env = { ...process.env, ...ENVIRONMENT, TZ: zone };
  const child = spawn('nice', ['-n', '1', command, ...args], {
    cwd,
    env,
    stdio: ['ignore', ...streams],
  });
  for (const fd of streams) fs.closeSync(fd);
  const ended = new Promise((done) => child.once('close', done));
  try {
    await waitFor(`${kind} to serve`, 60_000, () => askSrvr(port, 'Mode'));
    await waitForLine(cwd, 'operation=serverStart');
    await change(port);
    await waitForLine(cwd, 'operation=ephemeralZNodeDeletion');
    child.kill('SIGTERM');
    await ended;
    return linesIn(cwd);
  } catch (error) {
    const output = ['stdout', 'stderr'].map((name) => fs.readFileSync(join(cwd, name), 'utf8'));
    throw new Error(`${kind} failed; it printed:\n${output.join('').slice(-4000)}`, {
      cause: error,
    });
  } finally {
    child.kill('SIGKILL');
    await ended;
    fs.rmSync(home, { recursive: true });
  }
}

function commandOf(kind: Kind, configuration: string, zooCfg: string): string[] {
  const properties = [configurationOf(configuration), ...Object.entries(PROPERTIES)];
  const flags = properties.map(([name, value]) => `-D${name}=${value}`);
  if (kind === 'zabra') {
    const program = join(ROOT, 'packages/server/dist/bin/zabra.js');
    return [process.execPath, program, 'server', ...flags, zooCfg];
  }
  const jars = configuration.endsWith('.xml') ? LOGBACK_JARS : RELOAD4J_JARS;
  const jvm = [...SHORT_LIVED_JVM, '-Xmx256m', '-Dzookeeper.jmx.log4j.disable=true'];
  const main = 'org.apache.zookeeper.server.quorum.QuorumPeerMain';
  return ['java', ...jvm, ...flags, '-cp', `${classPathOf(kind)}:${jars}`, main, zooCfg];
}

async function change(port: number): Promise<void> {
  const client = await connect(`127.0.0.1:${port}`, { sessionTimeoutMs: 20_000 });
  try {
    await client.create('/app', 'x');
    await client.create('/app/owner', 'x', { ephemeral: true });
    for (let count = 0; count < CREATE_COUNT; count++) {
      await client.create('/app/item-', 'x', { sequential: true });
    }
    await assert.rejects(client.create('/app', 'x'));
    await client.setData('/app', 'y');
    await assert.rejects(client.delete('/none'));
  } finally {
    await client.close();
  }
}

async function waitForLine(directory: string, part: string): Promise<void> {
  await waitFor(`an audit line with ${part}`, 20_000, async () => {
    try {
      return Object.values(filesBelow(directory)).some((text) => text.includes(part)) || null;
    } catch {
      // A rollover is in progress.
      return null;
    }
  });
}

/**
 * Files with "audit" in their name are compared by whole lines. The patterns of the others contain
 * threads and source lines, which differ. The line of the stop is left out: Apache writes it in a
 * shutdown hook, which an asynchronous appender may not outlive.
 */
function linesIn(directory: string): AuditLines {
  const entries = Object.entries(filesBelow(directory)).map(([name, text]) => {
    const lines = text
      .split('\n')
      .filter((line) => AUDIT_LINE.test(line) && !line.includes('operation=serverStop'))
      .map((line) => (name.includes('audit') ? line : (AUDIT_LINE.exec(line)?.[0] ?? '')));
    return [masked(name), lines.map(masked)] as const;
  });
  return Object.fromEntries(entries.filter(([, lines]) => lines.length > 0));
}

function masked(text: string): string {
  return text
    .replace(/\d{4}-\d\d-\d\d/, 'DATE')
    .replace(/\d\d:\d\d:\d\d([,.])\d{3}/, 'TIME$1MS')
    .replace(/session=0x[0-9a-f]+/, 'session=ID');
}
