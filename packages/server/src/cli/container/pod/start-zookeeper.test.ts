/** Tests `bin/start-zookeeper` as a process: startup, shutdown and errors. */

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { waitForWord } from '../../../host/program.test-kit.ts';
import { childOf, PodFixture } from './pod.test-kit.ts';

let fixture: PodFixture;
beforeEach(async () => {
  fixture = await PodFixture.open();
});
afterEach(() => fixture.close());

/** The log line format that the tutorial shows for `kubectl logs`. */
const LINE = new RegExp(
  '^\\d{4}-\\d\\d-\\d\\d \\d\\d:\\d\\d:\\d\\d,\\d{3} \\[myid:\\d*\\] - ' +
    '(TRACE|DEBUG|INFO |WARN |ERROR|FATAL) \\[.+:[A-Za-z$]+@\\d+\\] - .*$',
);

describe('start-zookeeper', () => {
  it('runs a server with the process name java, logs each probe, and exits with 143', async () => {
    const program = fixture.run('start-zookeeper', fixture.flags());
    await waitForWord(fixture.port, 'ruok', /^imok$/);
    assert.equal(childOf(program.process.pid).name, 'java');
    const probe = ['Accepted socket connection', 'Processing ruok command', 'Closed socket connec'];
    for (const words of probe) await program.until(new RegExp(words));
    assert.match(await waitForWord(fixture.port, 'conf', /maxClientCnxns=60/), /tickTime=2000/);
    program.process.kill('SIGTERM');
    assert.deepEqual(await program.ended, { code: 143, signal: null });
    for (const line of program.out.trimEnd().split('\n')) assert.match(line, LINE);
    assert.ok(program.err.startsWith(fixture.text('conf/zoo.cfg')), program.err);
    assert.equal(fs.existsSync(fixture.at('data/myid')), false, 'a server alone has no id');
  });

  it('forwards SIGINT, and returns the exit code of a killed server', async () => {
    const endings = [
      ['SIGINT', false, 130],
      ['SIGTERM', true, 143],
      ['SIGKILL', true, 137],
    ] as const;
    for (const [signal, isForServer, code] of endings) {
      const program = fixture.run('start-zookeeper', fixture.flags());
      await waitForWord(fixture.port, 'srvr', /Mode: standalone/);
      const { pid } = childOf(program.process.pid);
      process.kill(isForServer ? pid : (program.process.pid ?? 0), signal);
      assert.equal((await program.ended).code, code, signal);
    }
  });

  it('keeps running while its server is suspended and resumed', async () => {
    const program = fixture.run('start-zookeeper', fixture.flags());
    await waitForWord(fixture.port, 'ruok', /^imok$/);
    const { pid } = childOf(program.process.pid);
    process.kill(pid, 'SIGSTOP');
    // Give the script time to notice: wait until a second shell has seen its own child stop.
    const other = spawn('bash', ['-c', 'set -m; sleep 60 & kill -STOP $!; wait $!']);
    assert.deepEqual(await once(other, 'exit'), [147, null]);
    process.kill(pid, 'SIGCONT');
    await waitForWord(fixture.port, 'ruok', /^imok$/);
    program.process.kill('SIGTERM');
    assert.equal((await program.ended).code, 143);
  });

  it('exits with 143 if it is terminated before its server starts', async () => {
    const program = fixture.run('start-zookeeper', fixture.flags('--servers=3'));
    await new Promise((resolve) => program.process.once('spawn', resolve));
    while (childOf(program.process.pid).name === '') assert.equal(program.process.exitCode, null);
    program.process.kill('SIGTERM');
    assert.equal((await program.ended).code, 143);
  });

  it('takes the log level and format from its flags', async () => {
    const quiet = fixture.run('start-zookeeper', fixture.flags('--log_level=ERROR'));
    await waitForWord(fixture.port, 'srvr', /Mode/);
    quiet.process.kill('SIGTERM');
    await quiet.ended;
    assert.equal(quiet.out, '');
    const json = fixture.run('start-zookeeper', fixture.flags('--log_format=json'));
    await waitForWord(fixture.port, 'srvr', /Mode/);
    json.process.kill('SIGTERM');
    await json.ended;
    for (const line of json.out.trimEnd().split('\n')) {
      assert.equal(typeof (JSON.parse(line) as { message: unknown }).message, 'string');
    }
  });

  it('writes myid once, and all other files at each start', async () => {
    fixture.callMachine('zk-1');
    const start = async (...flags: string[]) => {
      const program = fixture.run('start-zookeeper', fixture.flags('--servers=3', ...flags));
      await program.until(/Starting quorum peer, myid=2/);
      program.process.kill('SIGTERM');
      assert.equal((await program.ended).code, 143);
    };
    await start();
    assert.equal(fixture.text('data/myid'), '2\n');
    const { ino } = fs.statSync(fixture.at('data/myid'));
    assert.match(fixture.text('conf/zoo.cfg'), /^server\.3=zk-2\.zk\.test\.invalid:2888:3888\n$/m);
    await start('--tick_time=1000');
    assert.match(fixture.text('conf/zoo.cfg'), /^tickTime=1000$/m);
    assert.equal(fs.statSync(fixture.at('data/myid')).ino, ino);
    assert.deepEqual(fs.readdirSync(fixture.at('conf')).toSorted(), [
      'java.env',
      'log4j.properties',
      'zoo.cfg',
    ]);
  });

  it('prints its usage', async () => {
    const [code, out, err] = await fixture.outcome('start-zookeeper', ['-h']);
    assert.equal(code, 0);
    assert.match(out, /^Usage: start-zookeeper \[OPTIONS\]\n/);
    assert.equal(err, '');
  });
});

/** The names and contents of all files below the fixture's directory. */
function contents(): string {
  const names = fs.readdirSync(fixture.root, { recursive: true }).map(String).toSorted();
  const files = names.filter((name) => fs.statSync(fixture.at(name)).isFile());
  return [...names, ...files.map((name) => fixture.text(name))].join('\n');
}

interface Refusal {
  readonly why: string;
  readonly flags?: readonly string[];
  readonly variables?: NodeJS.ProcessEnv;
  readonly hostName?: string;
  readonly prepare?: () => void;
  readonly message: RegExp;
}

const REFUSALS: readonly Refusal[] = [
  { why: 'an unknown flag', flags: ['--replicas=3'], message: /^Unknown option --replicas=3: see/ },
  { why: 'a host name without an ordinal', hostName: 'web', message: /the host name is "web", ex/ },
  { why: 'a bad number', flags: ['--tick_time=2s'], message: /^Cannot read "--tick_time=2s": exp/ },
  {
    why: 'a conf directory that cannot be written',
    flags: ['--conf_dir=/proc/conf'],
    message: /^Cannot create "\/proc\/conf": ENOENT/,
  },
  {
    why: 'a conf directory that is none',
    prepare: () => fs.writeFileSync(fixture.at('conf'), 'mine'),
    message: /^Cannot create ".*\/conf": EEXIST/,
  },
  {
    why: 'a data directory that cannot be written',
    flags: ['--data_dir=/proc/data'],
    message: /^Cannot create "\/proc\/data": ENOENT/,
  },
  {
    why: 'the id of another server',
    prepare: () => {
      fs.mkdirSync(fixture.at('data'));
      fs.writeFileSync(fixture.at('data/myid'), '2\n');
    },
    message: /^Cannot start: ".*\/data\/myid" has the ID "2", but the host name implies 1$/m,
  },
  {
    why: 'more memory than there is',
    flags: ['--heap=999999G'],
    message: /^Cannot use "--heap=999999G": the memory limit is \d+M$/m,
  },
  {
    why: 'more memory than there is, from a variable',
    variables: { SERVER_JVMFLAGS: '-Xmx999999G' },
    message: /^Cannot use "-Xmx999999G" of SERVER_JVMFLAGS: the memory limit is \d+M$/m,
  },
];

describe('start-zookeeper refuses', () => {
  for (const { why, flags = [], variables = {}, hostName = 'zk-0', prepare, message } of REFUSALS) {
    it(`${why}, with a one-line error, and changes nothing`, async () => {
      fixture.callMachine(hostName);
      fs.mkdirSync(fixture.at('logs'));
      for (const name of ['zoo.cfg', 'java.env', 'log4j.properties']) {
        if (prepare === undefined) break;
        if (name === 'zoo.cfg') prepare();
        if (!fs.existsSync(fixture.at('conf'))) fs.mkdirSync(fixture.at('conf'));
        if (fs.statSync(fixture.at('conf')).isDirectory())
          fs.writeFileSync(fixture.at(`conf/${name}`), 'x');
      }
      const before = contents();
      const args = fixture.flags('--servers=3', ...flags);
      const [code, out, err] = await fixture.outcome('start-zookeeper', args, variables);
      assert.equal(code, 1);
      assert.equal(out, '');
      assert.match(err, message);
      assert.equal(err.trimEnd().split('\n').length, 1, err);
      if (!/proc/.test(flags.join())) assert.equal(contents(), before);
    });
  }
});
