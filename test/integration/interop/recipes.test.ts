/**
 * Runs our recipes together with Curator's and kazoo's on the same znodes, while the leader is
 * killed, other programs pause for longer than their session timeout, and sessions end. Each holder
 * reports to a resource that tracks the highest fencing token.
 */

import assert from 'node:assert/strict';
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { after, before, describe, it } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import {
  connect,
  HoldLostError,
  isZooKeeperError,
  type LockWork,
  lead,
  put,
  take,
  withLease,
  withLock,
  type Znodes,
  type ZooKeeperClient,
} from '@zabra/client';
import { TestEnsemble } from '../process/ensemble.ts';
import { sampled } from '../process/sampled.ts';
import { ROOT } from '../process/server-process.ts';
import { waitFor } from '../process/wait-for.ts';
import { CACHE } from './with-ensemble.ts';

/** How long each recipe runs against each of the other libraries. */
const SECONDS = Number(process.env['ZABRA_RECIPE_SECONDS'] ?? 5);
const SESSION_MS = 4000;
const GOES_ON_MS_MAX = 30_000;
const LEASES = 2;
const JARS = join(CACHE, 'curator-5.9.0/lib/*');
/** A holder that stalled for this long may not know yet that it has lost the lock. */
const STILL_MS = 500;

type Recipe = 'lock' | 'election' | 'semaphore' | 'queue';

/** The protected resource. It rejects fencing tokens lower than the highest that it has seen. */
class Resource {
  readonly holders = new Map<string, bigint>();
  readonly entries = new Map<string, number>();
  readonly taken: string[] = [];
  readonly faults: string[] = [];
  /**
   * Programs whose session the test ends, until they have run again and left. They cannot know in
   * time that they hold nothing.
   */
  readonly #deposed = new Map<string, 'ending' | 'ended'>();
  #highest = 0n;
  readonly #limit: number;

  constructor(limit: number) {
    this.#limit = limit;
  }

  async depose(who: string, endSession: () => Promise<void>): Promise<void> {
    this.#deposed.set(who, 'ending');
    await endSession();
    this.#deposed.set(who, 'ended');
  }

  isDeposed(who: string): boolean {
    return this.#deposed.has(who);
  }

  /** Returns `stale` if the sender has lost the lock, otherwise `ok`. */
  on(who: string, line: string): 'ok' | 'stale' {
    const [word, text = ''] = line.split(' ');
    if (word === 'took') this.taken.push(text);
    if (word === 'leave') this.holders.delete(who);
    if (word === 'leave' && this.#deposed.get(who) === 'ended') this.#deposed.delete(who);
    if (word !== 'enter' && word !== 'write') return 'ok';
    const token = BigInt(text);
    if (token < this.#highest) return 'stale';
    this.#highest = token;
    if (word === 'enter') {
      this.entries.set(who, (this.entries.get(who) ?? 0) + 1);
      this.holders.set(who, token);
      const names = [...this.holders.keys()].filter((name) => !this.isDeposed(name));
      if (token === 0n && names.length > this.#limit) {
        this.faults.push(`${names.join()} have ${this.#limit} leases`);
      }
    }
    return 'ok';
  }
}

class Other {
  readonly process: ChildProcess;
  readonly troubles: string[] = [];
  #stderr = '';

  constructor(resource: Resource, name: string, command: string, args: readonly string[]) {
    const env = { ...process.env, PYTHONPATH: join(CACHE, 'kazoo-2.10.0') };
    this.process = spawn('nice', ['-n', '1', command, ...args], { env, stdio: 'pipe' });
    const { stdin, stdout, stderr } = this.process;
    stdin?.on('error', () => {});
    stderr?.on('data', (chunk: Buffer) => {
      this.#stderr = (this.#stderr + String(chunk)).slice(-4000);
    });
    if (stdout === null) return;
    createInterface({ input: stdout }).on('line', (line) => {
      if (line.startsWith('trouble')) this.troubles.push(line);
      stdin?.write(`${resource.on(name, line)}\n`);
    });
  }

  get complaint(): string {
    return `${this.troubles.slice(-5).join()}\n${this.#stderr}`;
  }

  async end(): Promise<void> {
    const isOver = new Promise((resolve) => this.process.once('close', resolve));
    this.process.kill('SIGKILL');
    await isOver;
  }
}

/** Our holder acts like the others, and must learn of a lost lock before another acquires it. */
function workOf(resource: Resource, name: string, hasTokens: boolean): LockWork<void> {
  return async (signal, token) => {
    const shown = hasTokens ? token : 0n;
    let lastMs = performance.now();
    const tell = (word: string): boolean => {
      const stoodStill = performance.now() - lastMs > STILL_MS;
      lastMs = performance.now();
      const isOk = resource.on(name, `${word} ${shown}`) === 'ok';
      const couldKnow = !stoodStill && !resource.isDeposed(name);
      if (!isOk && !signal.aborted && couldKnow) resource.faults.push(`${name} did not know`);
      return isOk;
    };
    if (!tell('enter')) return;
    for (let write = 0; write < 4 && !signal.aborted; write++) {
      await pause(5);
      if (!signal.aborted && !tell('write')) break;
    }
    resource.on(name, `leave ${shown}`);
  };
}

async function useOurs(
  zk: ZooKeeperClient,
  recipe: Recipe,
  znodes: Znodes,
  resource: Resource,
  name: string,
  signal: AbortSignal,
): Promise<void> {
  const path = `/${recipe}`;
  const work = workOf(resource, name, recipe !== 'semaphore');
  const options = { znodes, signal };
  while (!signal.aborted) {
    try {
      if (recipe === 'lock') await withLock(zk, path, work, options);
      else if (recipe === 'election') await lead(zk, path, work, { ...options, id: name });
      else if (recipe === 'semaphore') await withLease(zk, path, LEASES, work, options);
      else {
        const data = await take(zk, path, { signal });
        resource.on(name, `took ${Buffer.from(data ?? []).toString()}`);
      }
    } catch (error) {
      const isExpected = isZooKeeperError(error) || error instanceof HoldLostError;
      if (!isExpected && !signal.aborted) throw error;
      resource.holders.delete(name);
      await pause(20);
    }
  }
}

/** Enqueues numbered items. Returns the acknowledged ones and those with an unknown outcome. */
async function putAll(zk: ZooKeeperClient, znodes: Znodes, signal: AbortSignal) {
  const [sure, unsure]: [string[], string[]] = [[], []];
  for (let number = 0; !signal.aborted; number++) {
    try {
      await put(zk, '/queue', String(number), { znodes });
      sure.push(String(number));
    } catch (error) {
      if (!isZooKeeperError(error)) throw error;
      if (error.outcome !== 'not-applied') unsure.push(String(number));
    }
    await pause(5);
  }
  return { sure, unsure };
}

async function trouble(
  ensemble: TestEnsemble,
  resource: Resource,
  other: Other,
  ours: ZooKeeperClient,
): Promise<void> {
  const part = (SECONDS * 1000) / 5;
  await pause(part);
  const leader = await ensemble.leader();
  await leader.end('SIGKILL');
  await pause(part);
  leader.start();
  await leader.waitUntilServing();
  const { sessionId: id, sessionPassword: password } = ours;
  const heir = await connect(ensemble.connectString, { session: { id, password } });
  await resource.depose('ours 1', () => heir.close());
  await resource.depose('first', async () => {
    other.process.kill('SIGSTOP');
    await pause(SESSION_MS + part / 2);
    other.process.kill('SIGCONT');
  });
  await pause(2 * part);
}

describe('recipes together with those of other libraries', { concurrency: 1 }, () => {
  const classes = mkdtempSync(join(tmpdir(), 'zabra-recipes-'));
  before(() => {
    const source = join(ROOT, 'test/integration/interop/RecipesCurator.java');
    execFileSync('javac', ['-d', classes, '-cp', JARS, source], { stdio: 'pipe' });
  });
  after(() => rmSync(classes, { recursive: true, force: true }));

  const commands: Readonly<Record<Znodes, readonly string[]>> = {
    curator: ['java', '-Xmx128m', '-cp', `${classes}:${JARS}`, 'RecipesCurator'],
    kazoo: ['python3', join(ROOT, 'test/integration/interop/recipes_kazoo.py')],
  };

  for (const [offset, znodes] of (['curator', 'kazoo'] as const).entries()) {
    for (const recipe of sampled(['lock', 'election', 'semaphore', 'queue'] as const, offset)) {
      it(`${recipe}, with ${znodes}`, async () => {
        const kinds = ['zabra', 'zabra', 'zabra'] as const;
        await TestEnsemble.run({ kinds }, async (ensemble) => {
          await ensemble.start();
          const resource = new Resource(LEASES);
          const [command = '', ...args] = commands[znodes];
          const target = [ensemble.connectString, recipe, `/${recipe}`];
          const others = ['first', 'second'].map((name) => {
            return new Other(resource, name, command, [...args, ...target]);
          });
          const options = { sessionTimeoutMs: SESSION_MS, renew: true };
          const clients = [1, 2].map(() => connect(ensemble.connectString, options));
          const [one, two] = (await Promise.all(clients)) as [ZooKeeperClient, ZooKeeperClient];
          const over = new AbortController();
          const { signal } = over;
          const ours = [one, two].map((zk, index) =>
            useOurs(zk, recipe, znodes, resource, `ours ${index}`, signal),
          );
          const puts = recipe === 'queue' ? putAll(one, znodes, signal) : null;
          try {
            await trouble(ensemble, resource, others[0] as Other, two);
            const entriesBefore = new Map(resource.entries);
            const takenBefore = resource.taken.length;
            const stuck = (): readonly string[] => {
              if (recipe === 'queue') return resource.taken.length > takenBefore ? [] : ['all'];
              return ['first', 'second', 'ours 0', 'ours 1'].filter((name) => {
                return (resource.entries.get(name) ?? 0) <= (entriesBefore.get(name) ?? 0);
              });
            };
            // On a busy machine, a Java client is slow to reconnect to another server.
            await waitFor('everybody to go on', GOES_ON_MS_MAX, () => stuck().length === 0).catch(
              (error: Error) => {
                const complaint = others.map((other) => other.complaint).join('\n');
                assert.fail(`${error.message}; stuck: ${stuck().join(', ')}\n${complaint}`);
              },
            );
            assert.deepEqual(resource.faults, []);
          } finally {
            over.abort();
            await Promise.all(others.map((other) => other.end()));
            await Promise.all(ours);
            const known = await puts;
            if (known !== null) checkQueue(resource.taken, known, await leftIn(one));
            await Promise.all([one.close(), two.close()]);
          }
        });
      });
    }
  }
});

async function leftIn(zk: ZooKeeperClient): Promise<string[]> {
  const { children } = await zk.getChildren('/queue');
  const all = await Promise.all(children.map((name) => zk.getData(`/queue/${name}`)));
  return all.map(({ data }) => Buffer.from(data ?? []).toString());
}

/** Checks that no item is duplicated, or lost unless its consumer disconnected while taking it. */
function checkQueue(
  taken: readonly string[],
  { sure, unsure }: { readonly sure: readonly string[]; readonly unsure: readonly string[] },
  left: readonly string[],
): void {
  assert.equal(new Set(taken).size, taken.length, 'something was taken twice');
  const known = new Set([...taken, ...left]);
  const lost = sure.filter((number) => !known.has(number));
  // Each of the four consumers may lose one item at each of the three disconnections.
  assert.ok(lost.length <= 12, `${lost.length} of ${sure.length} are lost: ${lost.join()}`);
  for (const number of known) assert.ok(sure.includes(number) || unsure.includes(number), number);
}
