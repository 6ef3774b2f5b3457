/**
 * Defragments the memory that holds the watches (ADR 33). The watches of all clients are mixed in
 * large buffers (slabs), and a slab can be freed only when it is empty. Compaction therefore moves
 * the remaining watches out of mostly empty slabs.
 *
 * Moving a watch changes its address, so callers must not keep addresses, such as those in a
 * `WatchSite`, across a call to `step`.
 */

import { PATH_INDEX_PARTS } from './path-index.ts';
import type { WatchRecords } from './watch-records.ts';
import type { WatcherEntry } from './watch-report.ts';

/** The minimum number of watches that one step examines. */
const STEP_COUNT = 4096;

export class WatchCompaction {
  /** Bytes in free blocks that this pass cannot release. */
  readonly unreleasableBytes: number;
  readonly #records: WatchRecords;
  readonly #watchers: readonly (WatcherEntry | null)[];
  #part: number;

  /** `watchers` is indexed by slot. */
  constructor(records: WatchRecords, watchers: readonly (WatcherEntry | null)[]) {
    this.#records = records;
    this.#watchers = watchers;
    const drainingBytes = records.slabs.beginDraining();
    this.unreleasableBytes = records.slabs.freeBytes - drainingBytes;
    this.#part = drainingBytes > 0 ? 0 : PATH_INDEX_PARTS;
  }

  step(): 'more' | 'done' {
    const records = this.#records;
    for (let count = 0; this.#part < PATH_INDEX_PARTS && count < STEP_COUNT; this.#part++) {
      const paths: number[] = [];
      records.forEachPathIn(this.#part, (path) => paths.push(path));
      for (const path of paths) {
        const edges = this.#edgesOf(path);
        count += edges.length;
        const isDraining = edges.some((edge) => records.isDraining(edge));
        if (isDraining || records.slabs.isDraining(path)) this.#move(path, edges);
      }
    }
    if (this.#part < PATH_INDEX_PARTS) return 'more';
    records.slabs.endDraining();
    return 'done';
  }

  #edgesOf(path: number): number[] {
    const records = this.#records;
    const edges: number[] = [];
    for (let edge = records.firstEdge(path); edge !== 0; edge = records.nextEdge(edge)) {
      edges.push(edge);
    }
    return edges;
  }

  #move(from: number, edges: readonly number[]): void {
    const records = this.#records;
    const watches = edges.map((edge) => {
      const watcher = this.#watchers[records.slot(edge)] as WatcherEntry;
      const modes = records.modes(edge);
      watcher.edges.remove(edge);
      records.removeEdge(edge);
      return { watcher, modes };
    });
    const path = records.copyPath(from);
    records.dropIfUnwatched(from);
    const to = records.findOrAdd(path, 0, path.length);
    for (const { watcher, modes } of watches) {
      watcher.edges.add(records.addEdge(to, watcher.slot, modes));
    }
  }
}
