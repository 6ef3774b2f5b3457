/**
 * Kills the leader of three servers while Curator and kazoo pipeline writes through the followers,
 * and reports what the clients noticed. It throws if a write was lost, doubled or reordered.
 *
 * In each round, a client program reads `HOSTS PATH`, starts to write, and prints `ready`. After
 * one more line, it waits for further writes and prints six numbers: connection losses, latch
 * losses, acknowledged writes, failed writes, writes out of order, and the version of its znode.
 */

import assert from 'node:assert/strict';
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { TestEnsemble } from '../process/ensemble.ts';
import { CACHE, ROOT, type ServerKind } from '../process/server-process.ts';
import { waitFor } from '../process/wait-for.ts';

const SOURCES = join(ROOT, 'test/integration/interop');
const JARS = join(CACHE, 'curator-5.9.0/lib/*');
const DEADLINE_MS = 60_000;

export interface CrashRound {
  readonly curatorLosses: number;
  readonly latchLosses: number;
  readonly kazooLosses: number;
  readonly acknowledged: number;
  readonly failed: number;
}

class Program {
  readonly name: string;
  readonly #child: ChildProcess;
  readonly #lines: string[] = [];

  constructor(name: string, command: string, args: readonly string[]) {
    const env = { ...process.env, PYTHONPATH: join(CACHE, 'kazoo-2.10.0') };
    const child = spawn(command, args, { env, stdio: ['pipe', 'pipe', 'ignore'] });
    createInterface(child.stdout).on('line', (line) => {
      // Curator's logger writes here too.
      if (/^(ready|[\d ]+)$/.test(line)) this.#lines.push(line);
    });
    this.name = name;
    this.#child = child;
  }

  async ask(line: string): Promise<string> {
    this.#child.stdin?.write(`${line}\n`);
    return await waitFor(
      `an answer of ${this.name}`,
      DEADLINE_MS,
      () => this.#lines.shift() ?? null,
    );
  }

  async finish() {
    const line = await this.ask('stop');
    const [losses = 0, latchLosses = 0, acknowledged = 0, failed = 0, disordered, version = -1] =
      line.split(' ').map(Number);
    assert.equal(disordered, 0, `${this.name} saw writes out of order`);
    const isComplete = version >= acknowledged && version <= acknowledged + failed;
    assert.ok(isComplete, `Writes of ${this.name} were lost or doubled: ${line}`);
    return { losses, latchLosses, acknowledged, failed };
  }

  end(): void {
    this.#child.kill('SIGKILL');
  }
}

export async function crashLeaders(
  kind: ServerKind,
  count: number,
  onRound: (round: CrashRound) => void,
): Promise<void> {
  await TestEnsemble.run({ kinds: [kind, kind, kind] }, async (ensemble) => {
    const { directory } = ensemble;
    execFileSync('javac', ['-d', directory, '-cp', JARS, join(SOURCES, 'CrashCurator.java')]);
    await ensemble.start();
    const curator = new Program('Curator', 'java', ['-cp', `${directory}:${JARS}`, 'CrashCurator']);
    const kazoo = new Program('kazoo', 'python3', [join(SOURCES, 'crash_kazoo.py')]);
    try {
      for (let round = 0; round < count; round++) {
        onRound(await crashLeader(ensemble, curator, kazoo, round));
      }
    } finally {
      curator.end();
      kazoo.end();
    }
  });
}

async function crashLeader(
  ensemble: TestEnsemble,
  curator: Program,
  kazoo: Program,
  round: number,
): Promise<CrashRound> {
  const leader = await ensemble.leader(DEADLINE_MS);
  const followers = ensemble.servers.filter((server) => server !== leader);
  const hosts = followers.map(({ clientPort }) => `127.0.0.1:${clientPort}`).join();
  await Promise.all([curator, kazoo].map((one) => one.ask(`${hosts} /${one.name}-${round}`)));
  await leader.end('SIGKILL');
  await ensemble.leader(DEADLINE_MS);
  const [ofCurator, ofKazoo] = await Promise.all([curator.finish(), kazoo.finish()]);
  leader.start();
  await leader.waitUntilServing(DEADLINE_MS);
  return {
    curatorLosses: ofCurator.losses,
    latchLosses: ofCurator.latchLosses,
    kazooLosses: ofKazoo.losses,
    acknowledged: ofCurator.acknowledged + ofKazoo.acknowledged,
    failed: ofCurator.failed + ofKazoo.failed,
  };
}

export function isUnnoticed({
  curatorLosses,
  latchLosses,
  kazooLosses,
  failed,
}: CrashRound): boolean {
  return curatorLosses + latchLosses + kazooLosses + failed === 0;
}
