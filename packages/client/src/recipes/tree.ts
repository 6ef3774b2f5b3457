/** Maintains a live copy of a subtree, like Curator's CuratorCache. */

import type { ZooKeeperClient } from '../client/client.ts';
import type { CallOptions } from '../client/client-options.ts';
import { type TreeChange, watchCache } from './cache.ts';

/** The data of each znode, by its path. */
export type Tree = ReadonlyMap<string, Uint8Array>;

/** What `watchTree` yields with `changes: true`. */
export interface TreeUpdate {
  /** The same map each time. It changes only while the loop waits for the next update. */
  readonly tree: Tree;
  /** The changes since the previous update. The first update lists every znode as `created`. */
  readonly changes: readonly TreeChange[];
}

/**
 * Yields what has changed in the subtree, at a cost that does not depend on its size.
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
