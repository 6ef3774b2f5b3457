/**
 * The Watches class keeps track of the watches that a recipe sets when it reads znodes. When a
 * recipe finishes, the class removes the watches that have not fired.
 */

import type { ChildrenResult, DataResult, ZooKeeperClient } from '../client/client.ts';
import type { Stat, WatchEvent } from '../client/public-records.ts';
import { hasCode, insist, nullIfMissing, steady } from './steady.ts';
import { ignore, Wakeup } from './waiting.ts';

type Kind = 'data' | 'children' | 'persistent-recursive';

const REMOVALS_IN_FLIGHT = 200;

export class Watches {
  readonly #zk: ZooKeeperClient;
  readonly #onEvent: (event: WatchEvent) => void;
  /** May include watches that have fired. Removing one fails locally, without a request. */
  readonly #paths: Readonly<Record<Kind, Set<string>>> = {
    data: new Set(),
    children: new Set(),
    'persistent-recursive': new Set(),
  };
  #isClosed = false;

  constructor(zk: ZooKeeperClient, onEvent: (event: WatchEvent) => void) {
    this.#zk = zk;
    this.#onEvent = onEvent;
  }

  /** Null, without a watch, if the znode is missing. */
  async getData(path: string): Promise<DataResult | null> {
    const found = await this.#zk.getData(path, this.#watching).catch(nullIfMissing);
    if (found === null) this.#paths.data.delete(path);
    else this.#onSet('data', path);
    return found;
  }

  /** Null, without a watch, if the znode is missing. */
  async getChildren(path: string): Promise<ChildrenResult | null> {
    const found = await this.#zk.getChildren(path, this.#watching).catch(nullIfMissing);
    if (found === null) this.#paths.children.delete(path);
    else this.#onSet('children', path);
    return found;
  }

  async exists(path: string): Promise<Stat | null> {
    const stat = await this.#zk.exists(path, this.#watching);
    this.#onSet('data', path);
    return stat;
  }

  async addRecursive(path: string): Promise<void> {
    await this.#zk.addWatchTo(path, this.#watching.watch, { recursive: true });
    this.#onSet('persistent-recursive', path);
  }

  /** Stops delivering events. The watches are removed in the background. */
  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    const all = Object.entries(this.#paths).flatMap(([kind, paths]) =>
      [...paths].map((path) => [kind as Kind, path] as const),
    );
    const removeRest = async (): Promise<void> => {
      for (let next = all.pop(); next !== undefined; next = all.pop()) await this.#remove(...next);
    };
    for (let count = Math.min(all.length, REMOVALS_IN_FLIGHT); count > 0; count--) {
      void removeRest();
    }
  }

  readonly #watching = {
    watch: (event: WatchEvent): void => {
      if (this.#isClosed) return;
      const { type, path } = event;
      if (type !== 'NodeChildrenChanged' && type !== 'ChildWatchRemoved') {
        this.#paths.data.delete(path);
      }
      if (type === 'NodeChildrenChanged' || type === 'NodeDeleted') {
        this.#paths.children.delete(path);
      }
      this.#onEvent(event);
    },
  };

  #onSet(kind: Kind, path: string): void {
    if (this.#isClosed) void this.#remove(kind, path);
    else this.#paths[kind].add(path);
  }

  async #remove(kind: Kind | 'any', path: string): Promise<void> {
    const options = { ...this.#watching, type: kind, local: true };
    try {
      await insist(this.#zk, () => this.#zk.removeWatches(path, options));
    } catch (error) {
      // The client may have moved to a server before 3.9, which rejects this watcher type.
      const isUnknown = kind === 'persistent-recursive' && !hasCode(error, 'NOWATCHER');
      if (isUnknown) await this.#remove('any', path);
    }
  }
}

export interface LookOptions {
  readonly signal?: AbortSignal | undefined;
  /** The loss of this znode also triggers another check. */
  readonly znode?: { onLoss(listener: () => void): () => void };
  readonly onEvent?: (event: WatchEvent) => void;
}

/** Calls `look` until its result is not undefined, retrying whenever one of its watches fires. */
export async function lookUntil<T>(
  zk: ZooKeeperClient,
  look: (watches: Watches) => Promise<T | undefined>,
  { signal, znode, onEvent = ignore }: LookOptions,
): Promise<T> {
  const wakeup = new Wakeup();
  const watches = new Watches(zk, (event) => {
    onEvent(event);
    wakeup.wake();
  });
  const offLoss = znode?.onLoss(wakeup.wake);
  try {
    for (;;) {
      const found = await steady(zk, () => look(watches), signal);
      if (found !== undefined) return found;
      await wakeup.wait(zk, signal);
    }
  } finally {
    offLoss?.();
    watches.close();
  }
}
