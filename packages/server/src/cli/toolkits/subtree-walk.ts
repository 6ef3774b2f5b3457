/**
 * Walks over a subtree of a snapshot without recursion: a client can nest znodes deeper than the
 * call stack allows.
 */

import type { DataTree } from '../../tree/data-tree.ts';

export interface Visit {
  readonly ref: number;
  /** 0 for the root of the subtree. */
  readonly depth: number;
}

export interface Totals extends Visit {
  /** The data size of the znode and all its descendants. */
  bytes: number;
  descendants: number;
}

/** Each znode, then its descendants, then its next sibling. */
export function* preorder({ nodes }: DataTree, root: number): Generator<Visit> {
  const pending: Visit[] = [{ ref: root, depth: 0 }];
  for (let visit = pending.pop(); visit !== undefined; visit = pending.pop()) {
    yield visit;
    const { ref, depth } = visit;
    const sibling = depth === 0 ? 0 : nodes.nextSibling(ref);
    if (sibling !== 0) pending.push({ ref: sibling, depth });
    const child = nodes.firstChild(ref);
    if (child !== 0) pending.push({ ref: child, depth: depth + 1 });
  }
}

/** The totals of each znode, in preorder. */
export function subtreeTotals(tree: DataTree, root: number): readonly Totals[] {
  const all: Totals[] = [];
  const ancestors: Totals[] = [];
  const leaveTo = (depth: number): void => {
    while (ancestors.length > depth) {
      const [left, parent] = [ancestors.pop() as Totals, ancestors.at(-1) as Totals];
      parent.bytes += left.bytes;
      parent.descendants += left.descendants + 1;
    }
  };
  for (const { ref, depth } of preorder(tree, root)) {
    leaveTo(depth);
    const totals = { ref, depth, bytes: Math.max(0, tree.nodes.dataBytes(ref)), descendants: 0 };
    all.push(totals);
    ancestors.push(totals);
  }
  leaveTo(1);
  return all;
}
