/** Maintains a live copy of a subtree, like Curator's CuratorCache. */

import type { ZooKeeperClient } from '../client/client.ts';
import type { CallOptions } from '../client/client-options.ts';
import { type TreeChange, watchCache } from './cache.ts';

/** Maps the path of each znode in a subtree to its data. */
export type Tree = ReadonlyMap<string, Uint8Array>;

/** What `watchTree` yields with `changes: true`. */
export interface TreeUpdate {
  /**
   * The current subtree. Every update reuses the same map. The map does not change while the body
   * of your loop runs.
   */
  readonly tree: Tree;
  /** The changes since the previous update. The first update lists every znode as `created`. */
  readonly changes: readonly TreeChange[];
}

/**
 * Yields the changes in a subtree. The cost of an update does not depend on the subtree's size.
 * @example for await (const { changes } of watchTree(zk, '/jobs', { changes: true })) log(changes);
 */
export function watchTree(
  zk: ZooKeeperClient,
  path: string,
  options: CallOptions & { readonly changes: true },
): AsyncGenerator<TreeUpdate, void, void>;
/**
 * Yields a new copy of the znode and its descendants, immediately and after each change.
 * @example for await (const tree of watchTree(zk, '/config')) apply(tree.get('/config/limits'));
 */
export function watchTree(
  zk: ZooKeeperClient,
  path: string,
  options?: CallOptions,
): AsyncGenerator<Tree, void, void>;
export async function* watchTree(
  zk: ZooKeeperClient,
  path: string,
  options: CallOptions & { readonly changes?: true } = {},
): AsyncGenerator<Tree | TreeUpdate, void, void> {
  for await (const { data, changes } of watchCache(zk, path, 'tree', options)) {
    yield options.changes === true ? { tree: data, changes } : new Map(data);
  }
}
