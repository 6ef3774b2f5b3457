/**
 * ChildLists: an LRU cache of serialized lists of child names, for getChildren replies. The tree
 * invalidates a list when a child is added or removed, so a cached list is always current. The
 * bytes are never modified, so any number of replies can share them.
 */

import { copyBytes } from '@zabra/protocol';

/** Shorter lists are not cached, because they take only a few microseconds to encode. */
export const CACHED_CHILDREN_MIN = 128;
export const CHILD_LIST_BYTES_MAX = 16 * 1024 * 1024;
/** The approximate overhead of the map entry and the array headers. */
const ENTRY_BYTES = 256;

export class ChildLists {
  /** Lists by parent ref, least recently used first. */
  readonly #lists = new Map<number, Uint8Array>();
  #bytes = 0;

  get bytes(): number {
    return this.#bytes;
  }

  find(parent: number): Uint8Array | null {
    const list = this.#lists.get(parent);
    if (list === undefined) return null;
    this.#lists.delete(parent);
    this.#lists.set(parent, list);
    return list;
  }

  /** Keeps a copy of buffer[start, end), unless it exceeds the whole cache. */
  add(parent: number, buffer: Uint8Array, start: number, end: number): void {
    if (end - start + ENTRY_BYTES > CHILD_LIST_BYTES_MAX) return;
    this.keep(parent, copyBytes(buffer, start, end));
  }

  /** A list larger than the cache evicts all others, so that its readers still share one copy. */
  keep(parent: number, list: Uint8Array): void {
    const bytes = list.length + ENTRY_BYTES;
    this.drop(parent);
    for (const oldest of this.#lists.keys()) {
      if (this.#bytes + bytes <= CHILD_LIST_BYTES_MAX) break;
      this.drop(oldest);
    }
    this.#lists.set(parent, list);
    this.#bytes += bytes;
  }

  drop(parent: number): void {
    const list = this.#bytes === 0 ? undefined : this.#lists.get(parent);
    if (list === undefined) return;
    this.#lists.delete(parent);
    this.#bytes -= list.length + ENTRY_BYTES;
  }

  clear(): void {
    this.#lists.clear();
    this.#bytes = 0;
  }
}
