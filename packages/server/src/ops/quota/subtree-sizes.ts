/**
 * Counts the znodes and bytes in a subtree when a quota is set on it. The counts of large subtrees
 * are cached and kept up to date. Without the cache, a single multi could force thousands of
 * recounts by setting the same quota repeatedly.
 */

import { parentPath } from '@zabra/protocol';
import type { DataTree } from '../../tree/data-tree.ts';

/** Smaller subtrees are not cached. */
const CACHED_COUNT_MIN = 256;

interface Size {
  count: number;
  bytes: number;
}

export class SubtreeSizes {
  readonly #cached = new Map<string, Size>();
  /** All path lengths ever cached. Avoids hashing every ancestor, which is quadratic. */
  readonly #lengths = new Set<number>();

  get isEmpty(): boolean {
    return this.#cached.size === 0;
  }

  /** Returns the subtree's size, including its root. Reports visited znodes to `onVisits`. */
  of({ nodes }: DataTree, path: string, onVisits: (count: number) => void): Readonly<Size> {
    const known = this.#cached.get(path);
    if (known !== undefined) return known;
    const size = { count: 0, bytes: 0 };
    const root = nodes.find(path);
    if (root === 0) return size;
    nodes.forEachInSubtree(root, (ref) => {
      if (++size.count % CACHED_COUNT_MIN === 0) onVisits(CACHED_COUNT_MIN);
      size.bytes += Math.max(nodes.dataBytes(ref), 0);
    });
    if (size.count < CACHED_COUNT_MIN) return size;
    this.#cached.set(path, size);
    this.#lengths.add(path.length);
    return size;
  }

  /** Must be called for every change to the tree. */
  onChanged(path: string, bytesMore: number, countMore: number): void {
    if (this.isEmpty) return;
    for (let at = path; at.length > 1; at = parentPath(at)) {
      const size = this.#lengths.has(at.length) ? this.#cached.get(at) : undefined;
      if (size === undefined) continue;
      size.count += countMore;
      size.bytes += bytesMore;
      if (size.count < CACHED_COUNT_MIN) this.#cached.delete(at);
    }
  }
}
