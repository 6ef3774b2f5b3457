/**
 * ZnodeCache keeps an up-to-date copy of a znode and, optionally, of its children or all its
 * descendants. A watch event never changes the copy directly. The event only makes the cache read
 * the znode again. Because only read replies change the copy, events and replies cannot be applied
 * in the wrong order. Recipes such as `watchTree`, `watchValue` and `members` are built on this
 * cache (ADR 37).
 */

import type { DataResult, ZooKeeperClient } from '../client/client.ts';
import type { CallOptions } from '../client/client-options.ts';
import type { WatchEvent } from '../client/public-records.ts';
import { isConnected } from '../session/index.ts';
import { checkOptions } from './options.ts';
import { childPath, parentOf } from './paths.ts';
import { hasCode, nullIfMissing, steady } from './steady.ts';
import { until, Wakeup } from './waiting.ts';
import { Watches } from './watches.ts';

/** What happened to one znode since the last update. */
export interface TreeChange {
  /** `deleted` also covers a znode that can no longer be read. */
  readonly type: 'created' | 'changed' | 'deleted';
  readonly path: string;
  /** The new data, or the last data of a deleted znode. */
  readonly data: Uint8Array;
}

/** With `all children` an unreadable child is an error. Otherwise it is left out. */
export type Depth = 'znode' | 'children' | 'all children' | 'tree';

export interface CacheView {
  readonly data: ReadonlyMap<string, Uint8Array>;
  readonly ephemerals: ReadonlySet<string>;
  /** The changes since the previous view. The first view lists every znode. */
  readonly changes: readonly TreeChange[];
}

/** Paths to read, and whether to list their children too. */
type Reads = Map<string, boolean>;

const NOTHING = new Uint8Array(0);
const READS_IN_FLIGHT = 500;
/** If the marked paths exceed the cache size by this many, rereading everything is cheaper. */
const MARKS_MAX = 10_000;

/**
 * Yields a view of the cache immediately and after each change. The cache changes only while the
 * caller awaits the next view. Finishes without an error when the client is closed.
 */
export async function* watchCache(
  zk: ZooKeeperClient,
  path: string,
  depth: Depth,
  options: CallOptions,
): AsyncGenerator<CacheView, void, void> {
  const { signal } = checkOptions('a watch', options);
  signal?.throwIfAborted();
  // Passing a closed client is a mistake, so throw instead of returning an empty stream.
  if (zk.state === 'CLOSED') await zk.connected();
  const cache = new ZnodeCache(zk, path, depth);
  // Close the cache on abort, even if the consumer never requests another view.
  const closed = until(signal, cache.closed).catch(() => cache.close());
  try {
    for (let isFirst = true; ; isFirst = false) {
      const changes = await until(signal, isFirst ? cache.update() : cache.nextChanges());
      yield { data: cache.data, ephemerals: cache.ephemerals, changes };
    }
  } catch (error) {
    signal?.throwIfAborted();
    if (!hasCode(error, 'CLOSING')) throw error;
  } finally {
    cache.close();
    await closed;
  }
}

class ZnodeCache {
  readonly data = new Map<string, Uint8Array>();
  readonly ephemerals = new Set<string>();
  readonly closed: Promise<void>;
  readonly #zk: ZooKeeperClient;
  readonly #root: string;
  readonly #depth: Depth;
  readonly #mzxids = new Map<string, bigint>();
  readonly #watches: Watches;
  readonly #wakeup = new Wakeup();
  readonly #lifetime = new AbortController();
  readonly #offState: () => void;
  #unread: Reads = new Map();
  #unlisted = new Set<string>();
  /** Events may have been missed, so everything is read again. */
  #isStale = true;
  /** Whether one recursive watch replaces the data and child watches on each znode. */
  #isRecursive: boolean;

  constructor(zk: ZooKeeperClient, root: string, depth: Depth) {
    this.#zk = zk;
    this.#root = root;
    this.#depth = depth;
    this.#isRecursive = depth === 'tree';
    this.#watches = new Watches(zk, (event) => this.#onEvent(event));
    this.closed = new Promise((resolve) => {
      this.#lifetime.signal.addEventListener('abort', () => resolve(), { once: true });
    });
    this.#offState = zk.onState((state) => {
      // Servers replay missed one-shot watches by zxid, which is unreliable after a restore. A
      // restore also expires the session.
      const missesEvents = state === 'EXPIRED' || (this.#isRecursive && isConnected(state));
      if (!missesEvents) return;
      this.#isStale = true;
      this.#wakeup.wake();
    });
  }

  close(): void {
    this.#offState();
    this.#watches.close();
    this.#lifetime.abort();
  }

  async nextChanges(): Promise<readonly TreeChange[]> {
    const { signal } = this.#lifetime;
    for (;;) {
      await this.#wakeup.wait(this.#zk, signal);
      await this.#zk.connected({ signal });
      const changes = await this.update();
      if (changes.length > 0) return changes;
    }
  }

  /** Reads the marked paths. Later events wait for the next update, so that this one finishes. */
  async update(): Promise<readonly TreeChange[]> {
    let [reads, lists] = [this.#unread, this.#unlisted];
    [this.#unread, this.#unlisted] = [new Map(), new Set()];
    if (this.#isStale) {
      this.#isStale = false;
      this.#isRecursive &&= await this.#watchRecursively();
      reads = new Map([[this.#root, true]]);
      for (const path of this.data.keys()) reads.set(path, true);
    }
    const changes: TreeChange[] = [];
    while (reads.size + lists.size > 0) {
      await this.#readAll(reads, lists, changes);
      reads = await this.#listAll(lists);
      lists = new Set();
    }
    return changes;
  }

  /**
   * Sets a recursive watch. Returns false on servers before 3.9, which reject the check below. They
   * keep one watch per connection and path, so any read with a watch would replace the recursive
   * watch (ZOOKEEPER-4466).
   */
  async #watchRecursively(): Promise<boolean> {
    const type = 'persistent-recursive';
    try {
      await this.#steady(() => this.#zk.checkWatches(this.#root, { type }));
    } catch (error) {
      if (hasCode(error, 'MARSHALLINGERROR', 'BADARGUMENTS', 'UNIMPLEMENTED')) return false;
      throw error;
    }
    await this.#steady(() => this.#watches.addRecursive(this.#root));
    return true;
  }

  async #readAll(reads: Reads, lists: Set<string>, changes: TreeChange[]): Promise<void> {
    for (const batch of batchesOf(reads.keys())) {
      const results = await Promise.all(batch.map((path) => this.#request(path, this.#read)));
      for (const [index, path] of batch.entries()) {
        // A child of a missing or unreadable znode is found later, when its parent is listed.
        const isAttached = path === this.#root || this.data.has(parentOf(path));
        const found = isAttached ? (results[index] ?? null) : null;
        const change = this.#store(path, found);
        if (change !== null) changes.push(change);
        if (found === null || !this.#descends(path)) continue;
        const isDue = change?.type === 'created' || reads.get(path) === true;
        if (isDue && (!this.#isRecursive || found.stat.numChildren > 0)) lists.add(path);
      }
    }
  }

  /** Returns the new children. Deletions are detected by the watch on each known child. */
  async #listAll(lists: ReadonlySet<string>): Promise<Reads> {
    const reads: Reads = new Map();
    for (const batch of batchesOf(lists)) {
      const results = await Promise.all(batch.map((path) => this.#request(path, this.#list)));
      for (const [index, parent] of batch.entries()) {
        for (const name of results[index] ?? []) {
          const path = childPath(parent, name);
          if (!this.data.has(path)) reads.set(path, true);
        }
      }
    }
    return reads;
  }

  readonly #read = async (path: string): Promise<DataResult | null> => {
    if (this.#isRecursive) return await this.#zk.getData(path).catch(nullIfMissing);
    for (;;) {
      const found = await this.#watches.getData(path);
      if (found !== null || path !== this.#root) return found;
      if ((await this.#watches.exists(path)) === null) return null;
    }
  };

  readonly #list = async (path: string): Promise<readonly string[] | undefined> => {
    const source = this.#isRecursive ? this.#zk : this.#watches;
    return (await source.getChildren(path).catch(nullIfMissing))?.children;
  };

  /** Null for an unreadable descendant. */
  #request<T>(path: string, read: (path: string) => Promise<T>): Promise<T | null> {
    return this.#steady(() => read(path)).catch((error: unknown) => {
      const isOptional = path !== this.#root && this.#depth !== 'all children';
      if (isOptional && hasCode(error, 'NOAUTH')) return null;
      throw error;
    });
  }

  #steady<T>(work: () => Promise<T>): Promise<T> {
    return steady(this.#zk, work, this.#lifetime.signal);
  }

  #store(path: string, found: DataResult | null): TreeChange | null {
    const before = this.data.get(path);
    if (found?.stat.mzxid === this.#mzxids.get(path)) return null;
    this.ephemerals.delete(path);
    if (found === null) {
      this.data.delete(path);
      this.#mzxids.delete(path);
      return { type: 'deleted', path, data: before ?? NOTHING };
    }
    const data = found.data ?? NOTHING;
    this.data.set(path, data);
    this.#mzxids.set(path, found.stat.mzxid);
    if (found.stat.ephemeralOwner !== 0n) this.ephemerals.add(path);
    return { type: before === undefined ? 'created' : 'changed', path, data };
  }

  #descends(path: string): boolean {
    return this.#depth === 'tree' || (this.#depth !== 'znode' && path === this.#root);
  }

  #onEvent({ type, path }: WatchEvent): void {
    if (type === 'PersistentWatchRemoved') this.#isStale = true;
    else if (type === 'NodeChildrenChanged' || type === 'ChildWatchRemoved') {
      this.#unlisted.add(path);
    } else this.#unread.set(path, type === 'NodeDeleted' || this.#unread.get(path) === true);
    if (this.#unread.size > this.data.size + MARKS_MAX) {
      this.#isStale = true;
      this.#unread.clear();
    }
    this.#wakeup.wake();
  }
}

function* batchesOf(paths: Iterable<string>): Generator<readonly string[]> {
  let batch: string[] = [];
  for (const path of paths) {
    if (batch.push(path) < READS_IN_FLIGHT) continue;
    yield batch;
    batch = [];
  }
  if (batch.length > 0) yield batch;
}
