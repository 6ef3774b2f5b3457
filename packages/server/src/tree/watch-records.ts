/**
 * Stores watches compactly in raw memory blocks (`slabs.ts`). A watcher is a connection that
 * watches a path. It is stored in 32 bits: the high 28 bits identify the connection, and the low 4
 * bits are the kinds of watch that it has set.
 *
 * Each watched path has a path block, which also holds the first watcher. Any further watchers form
 * a doubly linked list of watcher blocks.
 *
 *                   offset  bytes
 *   path block         0      4    the first watcher, or 0
 *                      4      4    address of the first watcher block, or 0
 *                      8      2    length of the path
 *                     10           the path
 *
 *   watcher block      0      4    the watcher
 *                      4      4    address of the next watcher block, or 0
 *                      8      4    address of the previous watcher block; in the first block, the
 *                                  number of blocks in the list that are in the data table
 *                     12      4    address of the path block
 *
 * A very long path is stored in a separate buffer. Its path block then has the constant LONG_PATH
 * at offset 8, and the buffer's ID at offset 12.
 *
 * Callers refer to one watcher of one path by a number called an edge: `2 * address` for the
 * watcher in a path block, and `2 * address + 1` for the watcher in a watcher block.
 */

import { bytesEqual, copyInto, utf8Decode } from '@zabra/protocol';
import { Extents } from './extents.ts';
import type { PathHash } from './path-hash.ts';
import { type PathHolder, PathIndex } from './path-index.ts';
import { offsetOf, Slabs, slabOf, unitsFor } from './slabs.ts';
import { DATA_TABLE_MODES } from './watch-mode.ts';

const WATCHER = 0;
const FURTHER = 4;
const PATH_BYTES = 8;
const PATH = 10;
const LONG_PATH_EXTENT = 12;
const LONG_PATH_END = 16;

const NEXT = 4;
const PREV = 8;
const DATA_COUNT = PREV;
const OWNER = 12;
const FURTHER_UNITS = 1;

const PATH_INLINE_BYTES_MAX = 1024;
const LONG_PATH = 0xffff;

const MODE_BITS = 4;
const MODE_MASK = 0xf;

export class WatchRecords implements PathHolder {
  readonly slabs = new Slabs();
  readonly #extents = new Extents();
  readonly #index: PathIndex;
  readonly #hash: PathHash;
  #pathCount = 0;
  #dataPathCount = 0;

  constructor(hash: PathHash) {
    this.#index = new PathIndex(this);
    this.#hash = hash;
  }

  get pathCount(): number {
    return this.#pathCount;
  }

  /** The number of paths with a watch in the data table. */
  get dataPathCount(): number {
    return this.#dataPathCount;
  }

  get bytes(): number {
    return this.slabs.bytes + this.#extents.bytes + this.#index.bytes;
  }

  // Paths.

  /** Returns 0 if the path is not watched. */
  find(buffer: Uint8Array, start: number, end: number): number {
    return this.#index.find(this.#hash.of(buffer, start, end), buffer, start, end);
  }

  findOrAdd(buffer: Uint8Array, start: number, end: number): number {
    const hash = this.#hash.of(buffer, start, end);
    const found = this.#index.find(hash, buffer, start, end);
    if (found !== 0) return found;
    const length = end - start;
    const long = length > PATH_INLINE_BYTES_MAX;
    const ref = this.slabs.alloc(unitsFor(long ? LONG_PATH_END : PATH + length));
    this.#set(ref, WATCHER, 0);
    this.#set(ref, FURTHER, 0);
    this.#view(ref).setUint16(offsetOf(ref) + PATH_BYTES, long ? LONG_PATH : length, true);
    if (long) this.#set(ref, LONG_PATH_EXTENT, this.#extents.add(buffer, start, end));
    else copyInto(this.#slab(ref), offsetOf(ref) + PATH, buffer, start, end);
    this.#index.insert(hash, ref);
    this.#pathCount++;
    return ref;
  }

  /** Removes the path if it has no watchers. */
  dropIfUnwatched(path: number): void {
    if (this.#get(path, WATCHER) !== 0 || this.#get(path, FURTHER) !== 0) return;
    const length = this.#pathField(path);
    if (length === LONG_PATH) {
      const id = this.#get(path, LONG_PATH_EXTENT);
      const extent = this.#extents.get(id);
      this.#index.remove(this.#hash.of(extent, 0, extent.length), path);
      this.#extents.release(id);
      this.slabs.free(path);
    } else {
      const start = offsetOf(path) + PATH;
      this.#index.remove(this.#hash.of(this.#slab(path), start, start + length), path);
      this.slabs.free(path);
    }
    this.#pathCount--;
  }

  /** Visits the paths in one of the `PATH_INDEX_PARTS`. The visitor must not change anything. */
  forEachPathIn(part: number, visit: (ref: number) => void): void {
    this.#index.forEachIn(part, visit);
  }

  pathEquals(ref: number, buffer: Uint8Array, start: number, end: number): boolean {
    const length = this.#pathField(ref);
    if (length === LONG_PATH) {
      const extent = this.#extents.get(this.#get(ref, LONG_PATH_EXTENT));
      return bytesEqual(extent, 0, extent.length, buffer, start, end);
    }
    const from = offsetOf(ref) + PATH;
    return bytesEqual(this.#slab(ref), from, from + length, buffer, start, end);
  }

  /** The size of a path's record, including the path. */
  recordBytes(ref: number): number {
    const length = this.#pathField(ref);
    if (length !== LONG_PATH) return PATH + length;
    return LONG_PATH_END + this.#extents.get(this.#get(ref, LONG_PATH_EXTENT)).length;
  }

  copyPath(ref: number): Uint8Array {
    const length = this.#pathField(ref);
    if (length === LONG_PATH) return this.#extents.get(this.#get(ref, LONG_PATH_EXTENT)).slice();
    const from = offsetOf(ref) + PATH;
    return this.#slab(ref).slice(from, from + length);
  }

  /** Decodes at most the first `bytesMax` bytes of the path. */
  path(ref: number, bytesMax: number = Number.POSITIVE_INFINITY): string {
    const length = this.#pathField(ref);
    if (length === LONG_PATH) {
      const extent = this.#extents.get(this.#get(ref, LONG_PATH_EXTENT));
      return utf8Decode(extent, 0, Math.min(extent.length, bytesMax));
    }
    const from = offsetOf(ref) + PATH;
    return utf8Decode(this.#slab(ref), from, from + length);
  }

  // Edges.

  /** The first edge of the path; 0 when there is none. */
  firstEdge(path: number): number {
    return this.#get(path, WATCHER) !== 0 ? path * 2 : further(this.#get(path, FURTHER));
  }

  nextEdge(edge: number): number {
    return further(this.#get(edge >>> 1, isFurther(edge) ? NEXT : FURTHER));
  }

  addEdge(path: number, slot: number, modes: number): number {
    const edge = this.#get(path, WATCHER) === 0 ? path * 2 : further(this.#addBlock(path));
    this.#set(edge >>> 1, WATCHER, slot << MODE_BITS);
    this.setModes(edge, modes);
    return edge;
  }

  /** Keeps the path, even if this was its last edge. */
  removeEdge(edge: number): void {
    const ref = edge >>> 1;
    this.setModes(edge, 0);
    if (!isFurther(edge)) {
      this.#set(ref, WATCHER, 0);
      return;
    }
    const path = this.#get(ref, OWNER);
    const next = this.#get(ref, NEXT);
    // If this is the first block, the next one inherits the count.
    const prev = this.#get(ref, PREV);
    if (next !== 0) this.#set(next, PREV, prev);
    if (this.#get(path, FURTHER) === ref) this.#set(path, FURTHER, next);
    else this.#set(prev, NEXT, next);
    this.slabs.free(ref);
  }

  slot(edge: number): number {
    return this.#get(edge >>> 1, WATCHER) >>> MODE_BITS;
  }

  modes(edge: number): number {
    return this.#get(edge >>> 1, WATCHER) & MODE_MASK;
  }

  setModes(edge: number, modes: number): void {
    const ref = edge >>> 1;
    const before = this.#get(ref, WATCHER);
    const change = dataCountOf(modes) - dataCountOf(before);
    this.#set(ref, WATCHER, (before & ~MODE_MASK) | modes);
    if (change === 0) return;
    const path = this.pathOf(edge);
    const first = this.#get(path, FURTHER);
    if (isFurther(edge)) this.#set(first, DATA_COUNT, this.#get(first, DATA_COUNT) + change);
    const count = dataCountOf(this.#get(path, WATCHER)) + this.#listedDataCount(first);
    if (count === 0 || count === change) this.#dataPathCount += change;
  }

  /** Returns false for a removed edge whose slab has been released. */
  isReadable(edge: number): boolean {
    return offsetOf(edge >>> 1) < this.#slab(edge >>> 1).length;
  }

  isDraining(edge: number): boolean {
    return this.slabs.isDraining(edge >>> 1);
  }

  /** The path block of the edge. */
  pathOf(edge: number): number {
    const ref = edge >>> 1;
    return isFurther(edge) ? this.#get(ref, OWNER) : ref;
  }

  /** Puts a watcher block at the head of the path's list. */
  #addBlock(path: number): number {
    const ref = this.slabs.alloc(FURTHER_UNITS);
    const next = this.#get(path, FURTHER);
    this.#set(ref, NEXT, next);
    this.#set(ref, DATA_COUNT, this.#listedDataCount(next));
    this.#set(ref, OWNER, path);
    this.#set(path, FURTHER, ref);
    if (next !== 0) this.#set(next, PREV, ref);
    return ref;
  }

  #listedDataCount(first: number): number {
    return first === 0 ? 0 : this.#get(first, DATA_COUNT);
  }

  #pathField(ref: number): number {
    return this.#view(ref).getUint16(offsetOf(ref) + PATH_BYTES, true);
  }

  #get(ref: number, field: number): number {
    return this.#view(ref).getUint32(offsetOf(ref) + field, true);
  }

  #set(ref: number, field: number, value: number): void {
    this.#view(ref).setUint32(offsetOf(ref) + field, value, true);
  }

  #view(ref: number): DataView {
    return this.slabs.views[slabOf(ref)] as DataView;
  }

  #slab(ref: number): Uint8Array {
    return this.slabs.arrays[slabOf(ref)] as Uint8Array;
  }
}

/** Takes the modes, or a whole watcher. */
function dataCountOf(modes: number): number {
  return (modes & DATA_TABLE_MODES) === 0 ? 0 : 1;
}

function further(ref: number): number {
  return ref === 0 ? 0 : ref * 2 + 1;
}

function isFurther(edge: number): boolean {
  return (edge & 1) !== 0;
}
