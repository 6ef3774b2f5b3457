/** Exercises for recipes with shared state: a queue, a counter, a group and a value. */

import {
  count,
  enqueue,
  ensurePath,
  getText,
  isZooKeeperError,
  join,
  members,
  put,
  take,
  watchTree,
  watchValue,
  withItem,
} from '@zabra/client';
import type { Exercise } from './exercise.ts';
import { passes } from './recipe-drill.ts';
import type { User } from './recipe-world.ts';

const PAUSE_MS = 50;

/** Whether the call that failed may have done its work. */
const mayBeDone = (error: unknown): boolean =>
  isZooKeeperError(error) && error.outcome === 'unknown';

/** No item is taken twice, and none is lost unless a connection broke during the take. */
export class QueueExercise implements Exercise {
  readonly name = 'queue';
  readonly #put = new Set<string>();
  readonly #taken: string[] = [];
  #next = 0;
  #mayBeTaken = 0;

  async use({ zk }: User): Promise<void> {
    const item = String(this.#next++);
    await put(zk, '/queue', item);
    this.#put.add(item);
    try {
      const taken = await take(zk, '/queue');
      this.#taken.push(Buffer.from(taken ?? []).toString());
      await passes(PAUSE_MS);
    } catch (error) {
      if (mayBeDone(error)) this.#mayBeTaken++;
      throw error;
    }
  }

  async faults({ zk }: User): Promise<readonly string[]> {
    const { children } = await zk.getChildren('/queue');
    const all = await Promise.all(children.map((name) => zk.getData(`/queue/${name}`)));
    const left = all.map(({ data }) => Buffer.from(data ?? []).toString());
    const known = new Set([...this.#taken, ...left]);
    const lost = [...this.#put].filter((item) => !known.has(item));
    const faults = [];
    if (known.size < this.#taken.length + left.length) faults.push('queue: something came twice');
    if (lost.length > this.#mayBeTaken) faults.push(`queue: ${lost.join()} lost`);
    return faults;
  }
}

/** Every item is acknowledged at most once, and is delivered or still there. */
export class AckedQueueExercise implements Exercise {
  readonly name = 'queue with acknowledgements';
  readonly #added: string[] = [];
  readonly #delivered = new Set<string>();
  readonly #acknowledged: string[] = [];
  #next = 0;

  async use({ zk }: User): Promise<void> {
    const item = String(this.#next++);
    await enqueue(zk, '/acked', item);
    this.#added.push(item);
    const done = await withItem(zk, '/acked', async (data) => {
      const text = Buffer.from(data ?? []).toString();
      this.#delivered.add(text);
      await passes(PAUSE_MS);
      return text;
    });
    this.#acknowledged.push(done);
  }

  async faults({ zk }: User): Promise<readonly string[]> {
    const { children } = await zk.getChildren('/acked/entries');
    const left = await Promise.all(children.map((name) => getText(zk, `/acked/entries/${name}`)));
    const lost = this.#added.filter((item) => !this.#delivered.has(item) && !left.includes(item));
    const all = [...this.#acknowledged, ...left];
    const twice = all.filter((item, index) => all.indexOf(item) !== index);
    return [...lost.map((item) => `${item} is lost`), ...twice.map((item) => `${item} came twice`)];
  }
}

/** Every caller gets a unique number, with gaps only where a connection broke. */
export class CounterExercise implements Exercise {
  readonly name = 'counter';
  readonly #numbers = new Set<number>();
  #count = 0;
  #mayBeCounted = 0;

  async use({ zk }: User): Promise<void> {
    try {
      this.#numbers.add(await count(zk, '/counter'));
      this.#count++;
    } catch (error) {
      if (mayBeDone(error)) this.#mayBeCounted++;
      throw error;
    }
    await passes(PAUSE_MS);
  }

  async faults({ zk }: User): Promise<readonly string[]> {
    const number = await count(zk, '/counter', 0);
    const isRight = number >= this.#count && number <= this.#count + this.#mayBeCounted;
    const faults = isRight ? [] : [`counter: ${number} after ${this.#count}`];
    return this.#numbers.size === this.#count ? faults : [...faults, 'counter: one came twice'];
  }
}

/** A member sees itself after joining, and no member remains at the end. */
export class GroupExercise implements Exercise {
  readonly name = 'group';

  async use({ name, zk }: User): Promise<void> {
    const membership = await join(zk, '/group', name);
    try {
      for await (const all of members(zk, '/group')) if (all.has(name)) break;
      await passes(PAUSE_MS);
    } finally {
      await membership.release();
    }
  }

  async faults({ zk }: User): Promise<readonly string[]> {
    return (await zk.getChildren('/group')).children.map((name) => `group: ${name} has stayed`);
  }
}

/** A watcher eventually sees the latest value. */
export class ValueExercise implements Exercise {
  readonly name = 'value';
  #last = 0;

  async use({ zk }: User): Promise<void> {
    const own = ++this.#last;
    await ensurePath(zk, '/value');
    await zk.setData('/value', String(own));
    for await (const value of watchValue(zk, '/value', Number))
      if (value !== null && value >= own) break;
    await passes(PAUSE_MS);
  }

  faults(): Promise<readonly string[]> {
    return Promise.resolve([]);
  }
}

/** A client that watches the tree sees its own change. */
export class TreeExercise implements Exercise {
  readonly name = 'tree';
  readonly #last = new Map<string, number>();

  async use({ name, zk }: User): Promise<void> {
    const path = `/tree/${name}`;
    const own = (this.#last.get(name) ?? 0) + 1;
    this.#last.set(name, own);
    await ensurePath(zk, path);
    await zk.setData(path, String(own));
    for await (const tree of watchTree(zk, '/tree')) {
      if (Number(Buffer.from(tree.get(path) ?? [])) === own) break;
    }
    await passes(PAUSE_MS);
  }

  faults(): Promise<readonly string[]> {
    return Promise.resolve([]);
  }
}

export const allThings = (): readonly Exercise[] => [
  new QueueExercise(),
  new AckedQueueExercise(),
  new CounterExercise(),
  new GroupExercise(),
  new ValueExercise(),
  new TreeExercise(),
];
