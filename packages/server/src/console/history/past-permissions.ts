/**
 * Decides which past changes in a subtree a web console user may see. A change is visible only if
 * the user has been allowed to read the znode at all times since that change. The same condition
 * applies to each of the znode's ancestors within the subtree.
 */

import { Perms } from '@zabra/client';
import { hex } from '../../offline/archive/manifest.ts';
import type { DataTree } from '../../tree/data-tree.ts';
import { type Grants, isGranted } from '../access/grants.ts';
import { aclMark } from '../access/visibility.ts';
import { lineageOf } from '../api/paths.ts';

/** The znodes that exist at the end of the history, with their `aclMark`. */
export type Survivors = readonly (readonly [path: string, mark: string])[];

function markOf({ nodes }: DataTree, ref: number): string {
  return aclMark(hex(nodes.czxid(ref)), nodes.aversion(ref));
}

/** Returns those of the paths, and of their ancestors up to `root`, that exist in `tree`. */
export function survivorsOf(tree: DataTree, paths: readonly string[], root: string): Survivors {
  return [...new Set(paths.flatMap((path) => [...lineageOf(path, root)]))].flatMap((path) => {
    const ref = tree.nodes.find(path);
    return ref === 0 ? [] : [[path, markOf(tree, ref)] as const];
  });
}

export class PastPermissions {
  readonly #grants: Grants;
  readonly #root: string;
  /** By path, the latest zxid at which the znode was found to be unreadable. */
  readonly #protectedAt = new Map<string, number>();

  constructor(grants: Grants, root: string) {
    this.#grants = grants;
    this.#root = root;
  }

  /** Whether the znode and its ancestors are readable in this tree. Missing ones are ignored. */
  isReadable(tree: DataTree, path: string): boolean {
    for (const at of lineageOf(path, this.#root)) {
      if (!this.#permits(tree, tree.nodes.find(at))) return false;
    }
    return true;
  }

  /** Call this for each znode that a transaction has changed. */
  onChanged(tree: DataTree, path: string, zxid: number): void {
    if (!this.#permits(tree, tree.nodes.find(path))) this.#protectedAt.set(path, zxid);
  }

  /**
   * Handles a gap in the history between two trees. A znode that was deleted or had its ACL changed
   * in the gap counts as protected, because it may have been unreadable for a while.
   */
  onGap(before: DataTree, after: DataTree, zxid: number): void {
    const root = before.nodes.find(this.#root);
    if (root === 0 || this.#grants.isSuper) return;
    before.nodes.forEachInSubtree(root, (ref) => {
      const path = before.nodes.path(ref) || '/';
      const later = after.nodes.find(path);
      if (later === 0 || markOf(after, later) !== markOf(before, ref)) {
        this.#protectedAt.set(path, zxid);
      }
    });
  }

  /** Call this after the replay. */
  isProtectedSince(path: string, zxid: number): boolean {
    return [...lineageOf(path, this.#root)].some((at) => (this.#protectedAt.get(at) ?? -1) >= zxid);
  }

  #permits({ nodes, acls }: DataTree, ref: number): boolean {
    if (ref === 0) return true;
    const acl = acls.get(nodes.aclId(ref)) ?? [];
    // The servers treat a missing ACL as open.
    return acl.length === 0 || isGranted(this.#grants, acl, Perms.READ);
  }
}
