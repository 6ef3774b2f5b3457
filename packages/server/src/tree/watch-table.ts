/**
 * WatchTable: records which watcher watches which path in which mode (client-protocol.md 11; it
 * combines ZooKeeper's two `WatchManager`s). Any string can be watched, even if no such znode
 * exists; "" and "/" are different paths. A watcher is identified by its connection number, and its
 * watches are removed when the connection closes. When a change triggers watches, this class only
 * selects the watchers to notify. Other code encodes the event and checks permissions.
 *
 * Every client may watch every znode, so watches are stored in a compact form (ADR 4). The first
 * watch on a path takes about 39 bytes plus the path, and each further watch takes about 25 bytes.
 *
 * Invariant: each (path, watcher) pair, called an edge, is recorded both for the path and for the
 * watcher, or for neither.
 */

import { EventType } from '@zabra/protocol';
import { EncodedPath } from './encoded-path.ts';
import { type PathHash, PLAIN_PATH_HASH } from './path-hash.ts';
import { WatchCompaction } from './watch-compaction.ts';
import { CHILD_TABLE_MODES, DATA_TABLE_MODES, modesOfType, WatchMode } from './watch-mode.ts';
import { WatchRecords } from './watch-records.ts';
import { type WatcherEntry, WatchReport } from './watch-report.ts';
import { WatcherEdges } from './watcher-edges.ts';

/** The watched paths that a change affects, saved for firing later. Path refs are 0 for none. */
export interface WatchSite {
  readonly ref: number;
  /** The ancestors whose recursive watches are affected. */
  readonly above: readonly number[];
}

const NOTHING_ABOVE: readonly number[] = [];

export class WatchTable {
  readonly #records: WatchRecords;
  readonly #entries = new Map<number, WatcherEntry>();
  /** Watchers by slot. Slot 0 is never used. */
  readonly #slots: (WatcherEntry | null)[] = [null];
  readonly #freeSlots: number[] = [];
  readonly #encoded = new EncodedPath();
  /** The number of edges in each table, and of recursive edges. */
  #dataWatchCount = 0;
  #childWatchCount = 0;
  #recursiveCount = 0;
  /**
   * The lengths of the paths watched recursively since `#recursiveCount` was last 0. Only ancestors
   * of such a length are looked up, because hashing every ancestor of a deep path is quadratic.
   */
  readonly #recursiveLengths = new Set<number>();
  /** The number of watchers so far. Unlike their own numbers, it never repeats. */
  #addedCount = 0;
  #firing = 0;
  #notified: number[] = [];

  constructor(hash: PathHash = PLAIN_PATH_HASH) {
    this.#records = new WatchRecords(hash);
  }

  /** The number of watched paths. */
  get pathCount(): number {
    return this.#records.pathCount;
  }

  /** The number of watchers with at least one watch. It is recounted on each call. */
  get watcherCount(): number {
    let count = 0;
    for (const { edges } of this.#entries.values()) if (edges.size > 0) count++;
    return count;
  }

  /** Watches as ZooKeeper counts them: pairs of path and watcher, in each of its two tables. */
  get dataWatchCount(): number {
    return this.#dataWatchCount;
  }

  get childWatchCount(): number {
    return this.#childWatchCount;
  }

  /** The memory used by all watches. */
  get bytes(): number {
    let bytes = this.#records.bytes;
    for (const { edges } of this.#entries.values()) bytes += edges.bytes;
    return bytes;
  }

  /** The part of `bytes` that removed watches have left unused. */
  get freeBytes(): number {
    return this.#records.slabs.freeBytes;
  }

  /** Adding the same watch twice has no effect. */
  add(path: string, watcherId: number, mode: WatchMode): void {
    const { bytes, length } = this.#encoded.set(path);
    this.addBytes(bytes, 0, length, watcherId, mode);
  }

  /** Like `add`, for the UTF-8 path in buffer[start, end). */
  addBytes(
    buffer: Uint8Array,
    start: number,
    end: number,
    watcherId: number,
    mode: WatchMode,
  ): void {
    const entry = this.#entries.get(watcherId) ?? this.#addEntry(watcherId);
    const path = this.#records.findOrAdd(buffer, start, end);
    const edge = entry.edges.find(path);
    if ((mode & WatchMode.RECURSIVE) !== 0) {
      if (this.#recursiveCount === 0) this.#recursiveLengths.clear();
      this.#recursiveLengths.add(end - start);
    }
    if (edge === 0) {
      entry.edges.add(this.#records.addEdge(path, entry.slot, mode));
      this.#count(0, mode);
    } else {
      this.#setModes(edge, this.#records.modes(edge) | mode);
    }
  }

  /** Runs `add`, after which the watcher has up to this many watches. */
  withRoomFor<T>(watcherId: number, count: number, add: () => T): T {
    (this.#entries.get(watcherId) ?? this.#addEntry(watcherId)).edges.reserve(count);
    const result = add();
    this.#entries.get(watcherId)?.edges.trim();
    return result;
  }

  /** Whether the watcher has a watch of this `WatcherType` on exactly this path. */
  has(path: string, watcherId: number, type: number): boolean {
    const edge = this.#findEdge(path, watcherId);
    return edge !== 0 && (this.#records.modes(edge) & modesOfType(type)) !== 0;
  }

  /** Returns false and changes nothing if there is no such watch. */
  remove(path: string, watcherId: number, type: number): boolean {
    const edge = this.#findEdge(path, watcherId);
    if (edge === 0) return false;
    const modes = this.#records.modes(edge);
    const left = modes & ~modesOfType(type);
    if (left === modes) return false;
    this.#setModes(edge, left);
    return true;
  }

  /** Removes a watcher and its watches. Its number may be reused. */
  removeAll(watcherId: number): void {
    const entry = this.#entries.get(watcherId);
    if (entry === undefined) return;
    const records = this.#records;
    entry.edges.forEach((edge) => {
      const path = records.pathOf(edge);
      this.#count(records.modes(edge), 0);
      records.removeEdge(edge);
      records.dropIfUnwatched(path);
    });
    this.#entries.delete(watcherId);
    this.#slots[entry.slot] = null;
    this.#freeSlots.push(entry.slot);
  }

  /**
   * Fires the watches for an event at `path`. NODE_CREATED and NODE_DATA_CHANGED fire the data
   * table, NODE_CHILDREN_CHANGED the child table, and NODE_DELETED both. Each watcher is visited
   * once, and its standard watches in those tables are consumed. The visitor may change this table.
   * Returns false without any effect if more than `watchesMax` watches would have to be examined.
   */
  trigger(
    type: number,
    path: string,
    visit: (watcherId: number) => void,
    watchesMax = Number.POSITIVE_INFINITY,
  ): boolean {
    const records = this.#records;
    if (records.pathCount === 0) return true;
    const { bytes, length } = this.#encoded.set(path);
    const ref = records.find(bytes, 0, length);
    const meetsAbove = this.#recursiveCount > 0 && type !== EventType.NODE_CHILDREN_CHANGED;
    if (ref === 0 && !meetsAbove) return true;
    if (this.#countAt(ref, meetsAbove ? length : 0, watchesMax) > watchesMax) return false;
    this.#firing++;
    if (ref !== 0) this.#fire(ref, tableModesOf(type), standardModesOf(type));
    if (meetsAbove) this.#notifyAncestors(bytes, length);
    const told = this.#notified;
    if (told.length === 0) return true;
    this.#notified = [];
    for (const watcherId of told) visit(watcherId);
    return true;
  }

  /** Returns null if no watch is affected. Valid for a watcher until its watches change. */
  site(type: number, path: string): WatchSite | null {
    const records = this.#records;
    if (records.pathCount === 0) return null;
    const { bytes, length } = this.#encoded.set(path);
    const ref = records.find(bytes, 0, length);
    let above = NOTHING_ABOVE;
    if (this.#recursiveCount > 0 && type !== EventType.NODE_CHILDREN_CHANGED) {
      const found: number[] = [];
      for (let end = this.#endAbove(length); end > 0; end = this.#endAbove(end)) {
        const upper = records.find(bytes, 0, end);
        if (upper !== 0) found.push(upper);
      }
      above = found;
    }
    return ref === 0 && above.length === 0 ? null : { ref, above };
  }

  /** Like `trigger`, for one watcher. Returns true if it must be notified. */
  fireFor(watcherId: number, type: number, { ref, above }: WatchSite): boolean {
    const edges = this.#entries.get(watcherId)?.edges;
    if (edges === undefined) return false;
    let isNotified = false;
    const edge = ref === 0 ? 0 : edges.find(ref);
    if (edge !== 0) {
      const modes = this.#records.modes(edge);
      const left = modes & ~standardModesOf(type);
      isNotified = (modes & tableModesOf(type)) !== 0;
      if (left !== modes) this.#setModes(edge, left);
    }
    for (let index = 0; index < above.length && !isNotified; index++) {
      const upper = edges.find(above[index] as number);
      isNotified = upper !== 0 && (this.#records.modes(upper) & WatchMode.RECURSIVE) !== 0;
    }
    return isNotified;
  }

  /** Returns the number of paths that the watcher watches. */
  watchCountOf(watcherId: number): number {
    return this.#entries.get(watcherId)?.edges.size ?? 0;
  }

  /** Estimates the memory of the watcher's watches, as if no other watcher shared their paths. */
  bytesOf(watcherId: number): number {
    return this.#entries.get(watcherId)?.edges.bytesWithPaths ?? 0;
  }

  /** Returns the sum of `bytesOf` over the watchers for which it is at most `bytesMax`. */
  bytesOfWatchersUpTo(bytesMax: number): number {
    let bytes = 0;
    for (const { edges } of this.#entries.values()) {
      if (edges.bytesWithPaths <= bytesMax) bytes += edges.bytesWithPaths;
    }
    return bytes;
  }

  /** Visits the watcher's paths, as the refs used in `WatchSite`. */
  forEachPathOf(watcherId: number, visit: (ref: number, modes: number) => void): void {
    const records = this.#records;
    this.#entries
      .get(watcherId)
      ?.edges.forEach((edge) => visit(records.pathOf(edge), records.modes(edge)));
  }

  pathAt(ref: number): string {
    return this.#records.path(ref);
  }

  /** `modes` are bits of WatchMode; the visitor must not change the table. */
  forEachWatch(visit: (path: string, watcherId: number, modes: number) => void): void {
    const records = this.#records;
    for (const { id, edges } of this.#entries.values()) {
      edges.forEach((edge) => {
        visit(records.path(records.pathOf(edge)), id, records.modes(edge));
      });
    }
  }

  /** Returns a report on the data table. */
  report(): WatchReport {
    return new WatchReport(this.#records, this.#entries, this.#slots);
  }

  beginCompaction(): WatchCompaction {
    return new WatchCompaction(this.#records, this.#slots);
  }

  /** Notifies the watchers of one path and consumes their standard watches. */
  #fire(path: number, tableModes: number, standard: number): void {
    const records = this.#records;
    let edge = records.firstEdge(path);
    while (edge !== 0) {
      const next = records.nextEdge(edge);
      const modes = records.modes(edge);
      if ((modes & tableModes) !== 0) {
        this.#notify(edge);
        if ((modes & standard) !== 0) this.#setModes(edge, modes & ~standard, false);
      }
      edge = next;
    }
    records.dropIfUnwatched(path);
  }

  /** Fires the recursive watches on the ancestors of the encoded path. */
  #notifyAncestors(bytes: Uint8Array, pathBytes: number): void {
    const records = this.#records;
    for (let end = this.#endAbove(pathBytes); end > 0; end = this.#endAbove(end)) {
      const above = records.find(bytes, 0, end);
      if (above === 0) continue;
      for (let edge = records.firstEdge(above); edge !== 0; edge = records.nextEdge(edge)) {
        if ((records.modes(edge) & WatchMode.RECURSIVE) !== 0) this.#notify(edge);
      }
    }
  }

  /**
   * The length of the nearest ancestor of the encoded path's first `pathBytes` bytes that may have
   * a recursive watch; 0 if there is none.
   */
  #endAbove(pathBytes: number): number {
    for (let end = pathBytes; end > 1;) {
      const slash = this.#encoded.lastSlash(end);
      // The root is the only path that ends with a slash.
      end = slash < 0 ? 0 : Math.max(slash, 1);
      if (this.#recursiveLengths.has(end)) return end;
    }
    return 0;
  }

  /** Counts the watches on the path and on the encoded path's ancestors, stopping above `max`. */
  #countAt(path: number, pathBytes: number, max: number): number {
    if (max === Number.POSITIVE_INFINITY) return 0;
    const records = this.#records;
    let count = path === 0 ? 0 : this.#countEdges(path, max);
    for (let end = this.#endAbove(pathBytes); end > 0; end = this.#endAbove(end)) {
      if (count > max) break;
      const above = records.find(this.#encoded.bytes, 0, end);
      if (above !== 0) count += this.#countEdges(above, max - count);
    }
    return count;
  }

  /** Stops counting at `max` + 1. */
  #countEdges(path: number, max: number): number {
    const records = this.#records;
    let count = 0;
    for (let edge = records.firstEdge(path); edge !== 0; edge = records.nextEdge(edge)) {
      count++;
      if (count > max) break;
    }
    return count;
  }

  #notify(edge: number): void {
    const entry = this.#slots[this.#records.slot(edge)] as WatcherEntry;
    if (entry.notifiedBy === this.#firing) return;
    entry.notifiedBy = this.#firing;
    this.#notified.push(entry.id);
  }

  /** Removes the edge if no mode is left, and the path with its last edge if `dropsPath` is set. */
  #setModes(edge: number, modes: number, dropsPath = true): void {
    const records = this.#records;
    this.#count(records.modes(edge), modes);
    if (modes !== 0) {
      records.setModes(edge, modes);
      return;
    }
    const path = records.pathOf(edge);
    (this.#slots[records.slot(edge)] as WatcherEntry).edges.remove(edge);
    records.removeEdge(edge);
    if (dropsPath) records.dropIfUnwatched(path);
  }

  #count(before: number, after: number): void {
    this.#dataWatchCount += isIn(after, DATA_TABLE_MODES) - isIn(before, DATA_TABLE_MODES);
    this.#childWatchCount += isIn(after, CHILD_TABLE_MODES) - isIn(before, CHILD_TABLE_MODES);
    this.#recursiveCount += isIn(after, WatchMode.RECURSIVE) - isIn(before, WatchMode.RECURSIVE);
  }

  #findEdge(path: string, watcherId: number): number {
    const entry = this.#entries.get(watcherId);
    if (entry === undefined) return 0;
    const { bytes, length } = this.#encoded.set(path);
    const ref = this.#records.find(bytes, 0, length);
    return ref === 0 ? 0 : entry.edges.find(ref);
  }

  #addEntry(id: number): WatcherEntry {
    const slot = this.#freeSlots.pop() ?? this.#slots.length;
    const entry = {
      id,
      slot,
      edges: new WatcherEdges(this.#records, ++this.#addedCount),
      notifiedBy: 0,
    };
    this.#slots[slot] = entry;
    this.#entries.set(id, entry);
    return entry;
  }
}

/** The modes that an event of this type triggers. */
export function tableModesOf(type: number): number {
  if (type === EventType.NODE_CHILDREN_CHANGED) return CHILD_TABLE_MODES;
  return type === EventType.NODE_DELETED ? DATA_TABLE_MODES | CHILD_TABLE_MODES : DATA_TABLE_MODES;
}

/** The modes that an event of this type consumes. */
function standardModesOf(type: number): number {
  if (type === EventType.NODE_CHILDREN_CHANGED) return WatchMode.CHILD;
  return type === EventType.NODE_DELETED ? WatchMode.DATA | WatchMode.CHILD : WatchMode.DATA;
}

function isIn(modes: number, table: number): number {
  return (modes & table) === 0 ? 0 : 1;
}
