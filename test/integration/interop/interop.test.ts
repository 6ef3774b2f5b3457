/**
 * Runs unmodified clients (Apache's shell, kazoo and node-zookeeper-client) against a Zabra
 * ensemble through a leader failure, and moves data directories between Apache and Zabra in both
 * directions. `install-peers.sh` installs the dependencies; a missing one fails the test.
 * `ZABRA_INTEROP_KIND=apache-3.9.5` runs the client scenarios against Apache's server instead, to
 * validate the scenarios.
 */

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { promisify } from 'node:util';
import { TestEnsemble } from '../process/ensemble.ts';
import { askSrvr } from '../process/four-letter-word.ts';
import { classPathOf, ROOT, ServerProcess, SHORT_LIVED_JVM } from '../process/server-process.ts';
import { waitFor } from '../process/wait-for.ts';
import { runScript } from './client-script.ts';
import { CACHE, KIND, leaderKiller, withEnsemble } from './with-ensemble.ts';

const run = promisify(execFile);
const SCRIPT_TIMEOUT_MS = 180_000;
const NODE_CLIENT = join(CACHE, 'node-client-1.1.3');
const SOURCES = join(ROOT, 'test/integration/interop');

interface ShellResult {
  /** Both stdout and stderr, because the shell prints "Created" to stderr. */
  readonly text: string;
  readonly status: number;
}

/** Runs one command in Apache's shell from the Debian package. */
async function apacheShell(port: number, ...command: string[]): Promise<ShellResult> {
  const main = 'org.apache.zookeeper.ZooKeeperMain';
  const args = ['-cp', classPathOf('apache-3.8.0'), main, '-server', `127.0.0.1:${port}`];
  return await run('java', [...SHORT_LIVED_JVM, ...args, ...command], { timeout: 60_000 }).then(
    ({ stdout, stderr }) => ({ text: stdout + stderr, status: 0 }),
    (error: { stdout?: string; stderr?: string; code?: number }) => ({
      text: `${error.stdout ?? ''}${error.stderr ?? ''}`,
      status: error.code ?? -1,
    }),
  );
}

describe(`third-party clients against three ${KIND} servers`, { concurrency: 1 }, () => {
  it('kazoo works, and survives a leader failure', async () => {
    await withEnsemble(3, async (ensemble) => {
      const kazoo = join(CACHE, 'kazoo-2.10.0');
      const { facts } = await runScript(
        'python3',
        [join(SOURCES, 'kazoo_scenario.py'), ensemble.connectString],
        { PYTHONPATH: kazoo },
        leaderKiller(ensemble),
        SCRIPT_TIMEOUT_MS,
      );
      assert.equal(facts.length, 8);
    });
  });

  it('node-zookeeper-client works, and survives a leader failure', async () => {
    await withEnsemble(3, async (ensemble) => {
      const { facts } = await runScript(
        process.execPath,
        [join(SOURCES, 'node-client-scenario.cjs'), ensemble.connectString, NODE_CLIENT],
        {},
        leaderKiller(ensemble),
        SCRIPT_TIMEOUT_MS,
      );
      assert.equal(facts.length, 6);
    });
  });

  it('the Apache shell creates, reads and watches across a leader failure', async () => {
    await withEnsemble(3, async (ensemble) => {
      const [first, second] = ensemble.servers.map((server) => server.clientPort);
      const before = Number(await figureOf((await ensemble.leader()).clientPort, 'Zxid'));
      const created = await apacheShell(first as number, 'create', '/shell', 'world');
      assert.match(created.text, /Created \/shell/);
      const got = await apacheShell(second as number, 'get', '-s', '/shell');
      assert.match(got.text, /^world$/m);
      // Creating the shell's session used the first zxid.
      assert.match(got.text, new RegExp(`^cZxid = 0x${(before + 2).toString(16)}$`, 'm'));
      assert.match(got.text, /^numChildren = 0$/m);
      const sequence = await apacheShell(first as number, 'create', '-s', '/shell/n-', 'x');
      assert.match(sequence.text, /Created \/shell\/n-0000000000/);
      const leader = await ensemble.leader();
      await leader.end('SIGKILL');
      const rest = ensemble.servers.filter((server) => server !== leader);
      await ensemble.leader();
      const port = (rest[0] as ServerProcess).clientPort;
      await (rest[0] as ServerProcess).waitUntilServing();
      assert.match((await apacheShell(port, 'ls', '-R', '/shell')).text, /n-0000000000/);
      const set = await apacheShell(port, 'set', '-s', '/shell', 'after');
      assert.match(set.text, /^dataVersion = 1$/m);
      assert.match((await apacheShell(port, 'deleteall', '/shell')).text, /^/);
      const gone = await apacheShell(port, 'get', '/shell');
      assert.notEqual(gone.status, 0);
    });
  });
});

describe('data directories move between Apache and Zabra', { concurrency: 1 }, () => {
  for (const apache of ['apache-3.9.5', 'apache-3.10.0'] as const) {
    it(`Zabra serves the data that a ${apache} server wrote, and vice versa`, async () => {
      const ensemble = await TestEnsemble.create({
        kinds: [apache],
        extra: ['snapCount=40', 'preAllocSize=64'],
      });
      const [theirs] = ensemble.servers as [ServerProcess];
      const ours = new ServerProcess(
        'zabra',
        theirs.configFile,
        `${theirs.logFile}-zabra`,
        theirs.clientPort,
      );
      const port = theirs.clientPort;
      let failed = true;
      try {
        for (const [round, server] of [theirs, ours, theirs, ours].entries()) {
          server.start();
          await server.waitUntilServing();
          const before = await figureOf(port, 'Zxid');
          for (let index = 0; index < round; index++) {
            const { text } = await apacheShell(port, 'get', `/round-${index}`);
            assert.match(text, new RegExp(`^data of round ${index}$`, 'm'));
          }
          await fill(port, round);
          const after = await figureOf(port, 'Zxid');
          assert.notEqual(after, before);
          const nodes = await figureOf(port, 'Node count');
          await server.end('SIGKILL');
          const next = server === theirs ? ours : theirs;
          next.start();
          await next.waitUntilServing();
          assert.equal(await figureOf(port, 'Node count'), nodes);
          assert.equal(await figureOf(port, 'Zxid'), after);
          await next.end('SIGKILL');
        }
        failed = false;
      } finally {
        await ours.end('SIGKILL');
        if (failed) process.stderr.write(ours.log());
        await ensemble.end(failed);
      }
    });
  }
});

/** Waits until `srvr` reports this key, and returns its value. */
async function figureOf(port: number, key: string): Promise<string> {
  return await waitFor(`"${key}" of port ${port}`, 30_000, () => askSrvr(port, key));
}

/** Writes transactions of every kind, enough to roll the log and trigger snapshots. */
async function fill(port: number, round: number): Promise<void> {
  await run('python3', [join(SOURCES, 'fill.py'), `127.0.0.1:${port}`, String(round)], {
    env: { ...process.env, PYTHONPATH: join(CACHE, 'kazoo-2.10.0') },
    timeout: 60_000,
  });
}
