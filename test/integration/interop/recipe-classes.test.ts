/**
 * R2: tests that each Curator and kazoo class in docs/reference/recipes.md works, in both
 * directions, with the recipe and the option that its table row names.
 */

import assert from 'node:assert/strict';
import { type ChildProcessByStdio, execFileSync, spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import { after, before, describe, it } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import * as z from '@zabra/client';
import { TestEnsemble } from '../process/ensemble.ts';
import { CACHE, ROOT } from '../process/server-process.ts';
import { waitFor } from '../process/wait-for.ts';

const JARS = join(CACHE, 'curator-5.9.0/lib/*');
const DEADLINE_MS = 60_000;
/** How long a call must stay pending to count as blocked. */
const BLOCKED_MS = 300;

interface Meeting {
  readonly zk: z.ZooKeeperClient;
  readonly path: string;
  /** The options from the table row. */
  readonly options: object;
  readonly ask: (verb: string, text?: string) => Promise<string>;
}

type Check = (meeting: Meeting) => Promise<void>;
type Way = (zk: z.ZooKeeperClient, path: string, work: () => unknown, options: object) => unknown;

const text = (data: Uint8Array | null): string => Buffer.from(data ?? []).toString();

async function isBlocked(call: unknown): Promise<void> {
  const blocked = Symbol('blocked');
  assert.equal(await Promise.race([call, pause(BLOCKED_MS, blocked)]), blocked);
}

async function seen<T>(values: AsyncIterable<T>, isIt: (value: T) => boolean): Promise<void> {
  for await (const value of values) if (isIt(value)) return;
}

function excludes(way: Way, meanwhile: Check = async () => {}): Check {
  return async (meeting) => {
    const { zk, path, options, ask } = meeting;
    let entered: Promise<string> | undefined;
    const hold = async (): Promise<void> => {
      const { lastZxid } = zk;
      entered = ask('enter');
      await waitFor('the other to queue', DEADLINE_MS, () =>
        zk.sync().then(() => zk.lastZxid > lastZxid),
      );
      await isBlocked(entered);
    };
    await way(zk, path, hold, options);
    await entered;
    const own = way(zk, path, () => {}, options);
    await isBlocked(own);
    await meanwhile(meeting);
    await ask('leave');
    await own;
  };
}

/** Checks that the other library's read lock admits our readers and excludes our writers. */
const shares: Check = async (meeting) => {
  const { zk, path, options, ask } = meeting;
  await z.withReadLock(zk, path, () => ask('enter'), options);
  await z.withReadLock(zk, path, () => {}, options);
  await ask('leave');
  await excludes(z.withWriteLock)(meeting);
};

const queue: Check = async ({ zk, path, options, ask }) => {
  const isAcked = path.includes('LockingQueue');
  const add = (item: string) => (isAcked ? z.enqueue : z.put)(zk, path, item, options);
  const next = () => (isAcked ? z.withItem(zk, path, text) : z.take(zk, path).then(text));
  await add('a');
  await ask('put', 'b');
  await add('c');
  assert.deepEqual([await ask('take'), await next(), await ask('take')], ['a', 'b', 'c']);
  if (!isAcked) return;
  await add('d');
  const claimed = await z.claim(zk, path);
  const entered = ask('enter');
  await isBlocked(entered);
  await Promise.all([claimed.release(), entered]);
  const again = z.claim(zk, path);
  await isBlocked(again);
  await ask('leave');
  await (await again).release();
  await assert.rejects(z.take(zk, path), /queue with acknowledgements/);
  assert.equal(text(await z.take(zk, path, { znodes: 'kazoo-locking' })), 'd');
};

const CHECKS: Readonly<Record<string, Check>> = {
  withLock: excludes(z.withLock),
  withReadLock: shares,
  withWriteLock: async (meeting) => {
    await excludes(z.withWriteLock)(meeting);
    await excludes(z.withReadLock)(meeting);
  },
  withLease: excludes((zk, path, work, options) => z.withLease(zk, path, 1, work, options)),
  lead: excludes(z.lead, async ({ zk, path }) => {
    await seen(z.watchLeader(zk, path), (id) => id === 'other');
    assert.equal((await z.candidates(zk, path))[0], 'other');
  }),
  passBarrier: async ({ zk, path, ask }) => {
    await ask('enter');
    const own = z.passBarrier(zk, path);
    await isBlocked(own);
    await Promise.all([ask('leave'), own]);
    await z.setBarrier(zk, path);
    const other = ask('pass');
    await isBlocked(other);
    await Promise.all([z.liftBarrier(zk, path), other]);
  },
  together: async ({ zk, path, ask }) => {
    let hasBegun = false;
    const own = z.together(zk, path, 2, () => (hasBegun = true));
    await isBlocked(own);
    assert.equal(hasBegun, false);
    await ask('enter');
    await waitFor('the work', DEADLINE_MS, () => hasBegun);
    await isBlocked(own);
    await Promise.all([ask('leave'), own]);
    const entered = ask('enter');
    await isBlocked(entered);
    let left: Promise<string> | undefined;
    await z.together(zk, path, 2, async () => {
      await entered;
      await isBlocked((left = ask('leave')));
    });
    await left;
  },
  put: queue,
  enqueue: queue,
  count: async ({ zk, path, options, ask }) => {
    await z.count(zk, path, 40, options);
    assert.equal(await ask('add', '2'), '42');
    assert.equal(await z.count(zk, path, -50, options), -8);
  },
  join: async ({ zk, path, options, ask }) => {
    await ask('enter');
    const own = await z.join(zk, path, 'own', null, options);
    await seen(z.members(zk, path, options), (all) => [...all.keys()].join() === 'other,own');
    await waitFor('both', DEADLINE_MS, async () => (await ask('list')) === 'other,own');
    await Promise.all([ask('leave'), own.release()]);
  },
  register: async ({ zk, path, ask }) => {
    await ask('enter');
    const own = await z.register(zk, path, { name: 'mail', address: 'own', port: 26 });
    await seen(z.discover(zk, path, 'mail'), (all) => all.some(({ port }) => port === 25));
    assert.equal(await ask('list'), 'other,own');
    await Promise.all([ask('leave'), own.release()]);
  },
};

/** `| recipe, ... | library | class | option |` */
function rows(): readonly (readonly string[])[] {
  const manual = readFileSync(join(ROOT, 'docs/reference/recipes.md'), 'utf8');
  const found = manual.matchAll(/^\| `(\w+)`.*? \| (Curator|kazoo) \| `([\w.]+)` \|(.*)\|$/gm);
  return [...found].map((row) => row.slice(1));
}

describe('R2: the classes of Curator and kazoo in the manual', () => {
  let ensemble: TestEnsemble;
  let zk: z.ZooKeeperClient;
  const others = new Map<string, Other>();

  before(async () => {
    ensemble = await TestEnsemble.create({ kinds: ['zabra'] });
    await ensemble.start();
    const { connectString, directory } = ensemble;
    const source = join(ROOT, 'test/integration/interop/ClassesCurator.java');
    execFileSync('javac', ['-d', directory, '-cp', JARS, source], { stdio: 'pipe' });
    const java = ['-XX:TieredStopAtLevel=1', '-cp', `${directory}:${JARS}`, 'ClassesCurator'];
    const python = [join(ROOT, 'test/integration/interop/classes_kazoo.py')];
    others.set('Curator', new Other('java', [...java, connectString]));
    others.set('kazoo', new Other('python3', [...python, connectString]));
    zk = await z.connect(connectString);
  });
  after(async () => {
    for (const other of others.values()) other.process.kill('SIGKILL');
    await zk.close();
    await ensemble.end();
  });

  it('has a row for every recipe here', () => {
    assert.deepEqual(new Set(rows().map(([recipe]) => recipe)), new Set(Object.keys(CHECKS)));
  });

  for (const [recipe = '', library = '', name = '', option = ''] of rows()) {
    it(`${recipe} works with ${name} of ${library}`, { timeout: DEADLINE_MS }, async () => {
      const [, key, value] = /`(\w+): '(.*)'`/.exec(option) ?? [];
      const options = key === undefined ? {} : { [key]: value };
      const path = `/${library}/${name}`;
      const other = others.get(library) as Other;
      const ask = (verb: string, word = '') => other.ask(`${verb} ${name} ${path} ${word}`);
      await (CHECKS[recipe] as Check)({ zk, path, options, ask });
    });
  }
});

class Other {
  readonly process: ChildProcessByStdio<Writable, Readable, Readable>;
  readonly #lines: AsyncIterator<string>;
  #stderr = '';

  constructor(command: string, args: readonly string[]) {
    const env = { ...process.env, PYTHONPATH: join(CACHE, 'kazoo-2.10.0') };
    this.process = spawn(command, args, { env });
    this.process.stdin.on('error', () => {});
    this.process.stderr.on('data', (chunk) => (this.#stderr = (this.#stderr + chunk).slice(-3000)));
    this.#lines = createInterface({ input: this.process.stdout })[Symbol.asyncIterator]();
  }

  async ask(line: string): Promise<string> {
    this.process.stdin.write(`${line}\n`);
    const { done, value } = await this.#lines.next();
    assert.ok(done !== true, this.#stderr);
    return value;
  }
}
