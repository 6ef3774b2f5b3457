/**
 * Compares our logging with the real logback and reload4j, without servers. The same configuration,
 * events, simulated times and restarts must produce the same files.
 */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import { basename, dirname, join } from 'node:path';
import { after, before, it } from 'node:test';
import { Prng } from '@zabra/protocol';
import { loggerNameOf } from '#server/config/logger-names.js';
import { filesBelow, LogFixture } from '#server/io/logging/log-fixture.test-kit.js';
import type { LogEvent } from '#server/peer/api/ready.js';
import { CACHE, classPathOf, SHORT_LIVED_JVM } from '../process/server-process.ts';
import {
  configurationsIn,
  ENVIRONMENT,
  FIXTURES,
  LOGBACK_JARS,
  PROPERTIES,
  RELOAD4J_JARS,
} from './logging/fixtures.ts';

/** One run of a server, from start to exit. */
interface Run {
  readonly startMs: number;
  readonly events: readonly (LogEvent & { readonly ms: number })[];
}

const MINUTE_MS = 60_000;
const DAY_MS = 24 * 60 * MINUTE_MS;
const AUDIT = 'Slf4jAuditLogger';
/** Our logger names that are also Apache ZooKeeper classes, except the audit logger. */
const SOURCES = `AuthenticationHelper Commands ContainerManager DataTree Environment
  EnsembleAuthenticationProvider FastLeaderElection FileTxnLog FileTxnSnapLog JettyAdminServer
  Leader Learner LearnerHandler NIOServerCnxn NIOServerCnxnFactory ObserverMaster
  PrepRequestProcessor QuorumCnxManager QuorumPeer QuorumPeerConfig QuorumPeerMain QuorumX509Util
  ReadOnlyZooKeeperServer SaslQuorumAuthLearner SaslQuorumAuthServer UpgradeableSessionTracker
  X509Util ZKDatabase ZooKeeperServer`.split(/\s+/);
const LEVELS = ['debug', 'info', 'info', 'warn', 'error'] as const;

/** Start dates for runs that cross the end of DST, the new year, and the start of DST. */
const FIRST_DAYS = ['2031-10-23', '2031-12-19', '2032-03-25'];
/** Days of downtime before each run. */
const PAUSES = [0, 0, 2, 9];
const SYSTEM = {
  ...PROPERTIES,
  features: join(FIXTURES, 'features'),
  hidden: 'system',
  given: 'system',
  BOTH: 'system',
};
/** Files that no pattern produces, although their names are close. */
const FOREIGN = ['day.2031-10-01.log.bak', 'day.notes.log', 'both.2031-10-24.old.log'];
/** Log4j takes the period of a new file from the real clock, so these exist beforehand. */
const DATED = [
  ...['day', 'half', 'hour', 'week', 'month'].map((name) => `${name}.log`),
  'logs/server.log',
  'logs/zookeeper-audit.log',
];

Object.assign(process.env, ENVIRONMENT, { BOTH: 'environment', TZ: 'Europe/Berlin' });
const home = fs.mkdtempSync(join(os.tmpdir(), 'zabra-logging-'));
const cases = [...configurationsIn('deployed'), ...configurationsIn('features')].flatMap((name) => {
  const days = name.startsWith('features/') ? FIRST_DAYS : FIRST_DAYS.slice(0, 1);
  return days.map((day) => {
    const id = `${basename(name)}-${day}`;
    return { name, day, file: join(FIXTURES, name), runs: runsFrom(day), id };
  });
});

before(() => {
  const classes = directory('classes');
  const slf4j = join(CACHE, 'apache-3.9.5/lib/*');
  const classPath = [classes, slf4j, LOGBACK_JARS, RELOAD4J_JARS].join(':');
  execFileSync('javac', ['-cp', classPath, '-d', classes, join(FIXTURES, 'LoggingDriver.java')]);
  const commands = [
    ...Object.entries(SYSTEM).map((entry) => ['property', ...entry]),
    ...cases.flatMap(({ file, runs, id, day }) => [
      ...[...FOREIGN, ...DATED].map((name) => ['seed', name, Date.parse(day), 'earlier']),
      ...runs.flatMap((run) => commandsOf(file, run)),
      ['collect', directory(`java/${id}`)],
    ]),
  ];
  const flags = ['-Dfile.encoding=UTF-8', '-Duser.language=en', '-Duser.country=US'];
  execFileSync('java', [...SHORT_LIVED_JVM, ...flags, '-cp', classPath, 'LoggingDriver'], {
    cwd: directory('current'),
    input: commands.map((words) => `${words.join('\t')}\n`).join(''),
  });
});

after(() => fs.rmSync(home, { recursive: true }));

for (const { name, day, file, runs, id } of cases) {
  it(`${name} from ${day} leaves the same files as the Java library`, async () => {
    const expected = filesBelow(join(home, 'java', id));
    assert.ok(Object.values(expected).join('').length > 2000, 'the library logged nothing');
    process.chdir(directory(`ours/${id}`));
    for (const seed of [...FOREIGN, ...DATED]) {
      fs.mkdirSync(dirname(seed), { recursive: true });
      fs.writeFileSync(seed, 'earlier\n');
    }
    touchAll(Date.parse(day));
    for (const run of runs) await play(file, run);
    const actual = filesBelow('.');
    assert.deepEqual(Object.keys(actual), Object.keys(expected));
    for (const [log, text] of Object.entries(expected)) {
      assert.deepEqual([log, ...(actual[log] ?? '').split('\n')], [log, ...text.split('\n')]);
    }
  });
}

it('the names of loggers are classes of Apache ZooKeeper', () => {
  const jars = classPathOf('apache-3.9.5').split(':');
  const jar = jars.find((one) => one.endsWith('/zookeeper-3.9.5.jar')) ?? '';
  const entries = new Set(execFileSync('jar', ['tf', jar], { encoding: 'utf8' }).split('\n'));
  const files = SOURCES.map((source) => `${loggerNameOf(source).replaceAll('.', '/')}.class`);
  assert.deepEqual(
    files.filter((one) => !entries.has(one)),
    [],
  );
});

it("Java's zip reader accepts our archives", async () => {
  process.chdir(directory('zip'));
  const [first] = runsFrom('2031-10-23');
  await play(join(FIXTURES, 'features/by-size.xml'), first ?? assert.fail());
  execFileSync('jar', ['xf', 'old/zip.0.log.zip']);
  const files = filesBelow('.');
  assert.equal(files['zip.0.log'], files['old/zip.0.log.zip'] ?? assert.fail('no archive'));
});

function directory(name: string): string {
  fs.mkdirSync(join(home, name), { recursive: true });
  return join(home, name);
}

/** Events are a minute or more apart, since logback checks a size only that often. */
function runsFrom(day: string): Run[] {
  const random = new Prng(Date.parse(day) / DAY_MS);
  let ms = Date.parse(day) + 30 * MINUTE_MS;
  return PAUSES.map((pause) => {
    ms += pause * DAY_MS + MINUTE_MS;
    const startMs = ms;
    const events = Array.from({ length: 90 }, (_, index) => {
      ms += MINUTE_MS + random.below(random.below(3) === 0 ? 400 * MINUTE_MS : 5 * MINUTE_MS);
      const isAudit = random.below(3) === 0;
      return {
        ms,
        level: LEVELS[random.below(LEVELS.length)] ?? 'info',
        thread: index % 2 === 0 ? 'main' : 'QuorumPeer[myid=3](plain=0.0.0.0:2181)',
        source: isAudit ? AUDIT : (SOURCES[random.below(SOURCES.length)] ?? ''),
        message: isAudit ? `user=bob\tznode=/n${index}\tresult=success` : `Event ${index} is 5% $1`,
      };
    });
    return { startMs, events };
  });
}

function commandsOf(file: string, { startMs, events }: Run): (string | number)[][] {
  const logged = events.map(({ ms, level, source, thread, message }) => {
    const logger = source === AUDIT ? `org.apache.zookeeper.audit.${AUDIT}` : loggerNameOf(source);
    return ['event', ms, level, logger, thread, message];
  });
  return [['start', file, startMs], ...logged, ['stop']];
}

async function play(file: string, { startMs, events }: Run): Promise<void> {
  const fixture = new LogFixture(file, SYSTEM, startMs);
  for (const event of events) await fixture.log([event], event.ms);
  await fixture.close();
  for (const [stream, text] of Object.entries(fixture.console)) fs.appendFileSync(stream, text);
  touchAll(events.at(-1)?.ms ?? startMs);
}

function touchAll(ms: number): void {
  for (const name of fs.readdirSync('.', { recursive: true, encoding: 'utf8' })) {
    fs.utimesSync(name, new Date(ms), new Date(ms));
  }
}
