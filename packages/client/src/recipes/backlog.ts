/**
 * Backlog caches the sorted item names of a queue, so that a consumer does not have to list a long
 * queue again for every item. Items are sequential znodes, and the next sequence number can be
 * computed from their parent's Stat. Backlog can therefore predict the names of new items and look
 * them up directly.
 */

import type { DataResult, ZooKeeperClient } from '../client/client.ts';
import type { Stat } from '../client/public-records.ts';
import { childPath } from './paths.ts';
import { perClient } from './per-client.ts';
import { fresh, nullIfMissing } from './steady.ts';
import type { Watches } from './watches.ts';

const ITEM = /^(qn-|entry-.{3,}?-)-?\d{10}$/;
/** Listing about this many names costs as much as one extra request. */
const NAMES_PER_REQUEST = 100;
const PROBES_MAX = 64;
const BACKLOGS_MAX = 100;

export interface Item extends DataResult {
  readonly name: string;
  readonly path: string;
}

export const isItem = (name: string): boolean => ITEM.test(name);

/** `cversion` counts creations and deletions. The next sequence number counts only creations. */
const creationsOf = ({ cversion, numChildren }: Stat): number => (cversion + numChildren) / 2;

const backlogsOf = perClient<Backlog>();

export class Backlog {
  readonly #zk: ZooKeeperClient;
  readonly #path: string;
  /** Sorted in reverse: the head of the queue is the last element. */
  #names: string[] = [];
  /** The name prefixes, one for each priority. */
  #prefixes: string[] = [];
  #foreign: readonly string[] = [];
  #parent: Stat | null = null;

  /** Each client caches the backlogs of its most recently used queues. */
  static of(zk: ZooKeeperClient, path: string): Backlog {
    const backlogs = backlogsOf(zk);
    const backlog = backlogs.get(path) ?? new Backlog(zk, path);
    backlogs.delete(path);
    backlogs.set(path, backlog);
    const [oldest = ''] = backlogs.keys();
    if (backlogs.size > BACKLOGS_MAX) backlogs.delete(oldest);
    return backlog;
  }

  private constructor(zk: ZooKeeperClient, path: string) {
    this.#zk = zk;
    this.#path = path;
  }

  /** The children that were not items when the queue was last listed. */
  get foreign(): readonly string[] {
    return this.#foreign;
  }

  /** Returns the first item not in `skipped`. If there is none, sets a watch on the queue. */
  async first(watches: Watches, skipped: ReadonlySet<string>): Promise<Item | 'empty' | 'missing'> {
    const known = (await this.#catchUp()) ? await this.#firstKnown(skipped) : null;
    if (known !== null) return known;
    const list = await fresh(this.#zk, () => watches.getChildren(this.#path));
    const children = list?.children ?? [];
    this.#parent = list?.stat ?? null;
    this.#names = children.filter(isItem).toSorted().toReversed();
    this.#foreign = children.filter((name) => !isItem(name));
    this.#prefixes = [...new Set(this.#names.map((name) => name.slice(0, -10)))];
    return list === null ? 'missing' : ((await this.#firstKnown(skipped)) ?? 'empty');
  }

  forget(name: string): void {
    const index = this.#names.lastIndexOf(name);
    if (index >= 0) this.#names.splice(index, 1);
  }

  /** Adds new items to the cache. Returns false if listing the queue is cheaper or necessary. */
  async #catchUp(): Promise<boolean> {
    const known = this.#parent;
    if (known === null || this.#names.length === 0) return false;
    const parent = await fresh(this.#zk, () => this.#zk.exists(this.#path));
    if (parent?.czxid !== known.czxid) return false;
    const [from, added] = [creationsOf(known), creationsOf(parent) - creationsOf(known)];
    const removed = this.#names.length + this.#foreign.length + added - parent.numChildren;
    const requests = added * this.#prefixes.length + removed;
    if (added < 0 || requests > parent.numChildren / NAMES_PER_REQUEST) return false;
    const found = await Promise.all(Array.from({ length: added }, (_, n) => this.#find(from + n)));
    // An aborted call may still be running concurrently with this one.
    if (this.#parent !== known || found.includes(undefined)) return false;
    for (const name of found) this.#insert(name as string);
    this.#parent = parent;
    return true;
  }

  async #find(sequence: number): Promise<string | undefined> {
    const names = this.#prefixes.map((prefix) => prefix + String(sequence).padStart(10, '0'));
    const stats = await Promise.all(names.map((name) => this.#exists(name)));
    return names.find((_, index) => stats[index] !== null);
  }

  #insert(name: string): void {
    const index = this.#names.findIndex((other) => other < name);
    this.#names.splice(index < 0 ? this.#names.length : index, 0, name);
  }

  /** Other consumers may have taken many items, so each round trip checks twice as many names. */
  async #firstKnown(skipped: ReadonlySet<string>): Promise<Item | null> {
    for (let width = 1; ; width = Math.min(2 * width, PROBES_MAX)) {
      const head = this.#names.slice(-(width + skipped.size)).toReversed();
      const [name, ...next] = head.filter((one) => !skipped.has(one)).slice(0, width);
      if (name === undefined) return null;
      const path = childPath(this.#path, name);
      const probe = async (other: string): Promise<void> => {
        if ((await this.#exists(other)) === null) this.forget(other);
      };
      const read = this.#zk.getData(path).catch(nullIfMissing);
      const [found] = await Promise.all([read, ...next.map(probe)]);
      if (found?.stat.numChildren === 0) return { ...found, name, path };
      this.forget(name);
    }
  }

  #exists(name: string): Promise<Stat | null> {
    return this.#zk.exists(childPath(this.#path, name));
  }
}
