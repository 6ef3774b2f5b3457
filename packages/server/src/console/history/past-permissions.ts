/**
 * Applies ACLs to the history of a subtree. A visitor may see a change only if the znode and its
 * ancestors within the subtree were readable at that time, and at all later times.
 */

import { Perms } from '@zabra/client';
import { hex } from '../../offline/archive/manifest.ts';
import type { DataTree } from '../../tree/data-tree.ts';
import { type Grants, isGranted } from '../access/grants.ts';
import { lineageOf } from '../api/paths.ts';

/** The znodes that exist at the end of the history, with the zxid of their creation. */
export type Survivors = readonly (readonly [path: string, czxid: string])[];

/** Covers the paths and their ancestors up to `root`. */
export function survivorsOf(
  { nodes }: DataTree,
  paths: readonly string[],
  root: string,
): Survivors {
  return [...new Set(paths.flatMap((path) => [...lineageOf(path, root)]))].flatMap((path) => {
    const ref = nodes.find(path);
    return ref === 0 ? [] : [[path, hex(nodes.czxid(ref))] as const];
  });
}

export class PastPermissions {
  readonly #grants: Grants;
  readonly #root: string;
  /** The latest zxid at which each of these znodes was found to be unreadable. */
  readonly #protectedAt = new Map<string, number>();

  constructor(grants: Grants, root: string) {
    this.#grants = grants;
    this.#root = root;
  }

  /** Whether the znode and its ancestors are readable in this tree, as far as they exist. */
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

  /** ACLs may have changed in a part of the history that is missing. */
  onGap(tree: DataTree, zxid: number): void {
    const { nodes } = tree;
    const root = nodes.find(this.#root);
    if (root === 0) return;
    nodes.forEachInSubtree(root, (ref) => {
      if (!this.#permits(tree, ref)) this.#protectedAt.set(nodes.path(ref) || '/', zxid);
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
