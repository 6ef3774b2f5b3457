/**
 * WatchReport lists the data watches for the four-letter words `wchs`, `wchc` and `wchp`
 * (operations.md 1.4; ZooKeeper's `WatchManager`). There can be many watches, so the list is built
 * in steps, and is not exact if the watch table changes in between. Paths can be a megabyte long,
 * so they are truncated to `pathBytesMax`.
 */

import { PATH_INDEX_PARTS } from './path-index.ts';
import { DATA_TABLE_MODES } from './watch-mode.ts';
import type { WatchRecords } from './watch-records.ts';
import type { WatcherEdges } from './watcher-edges.ts';

export interface WatcherEntry {
  readonly id: number;
  readonly slot: number;
  readonly edges: WatcherEdges;
  /** The sequence number of the last trigger that notified the watcher. */
  notifiedBy: number;
}

/** One part of the watch table. */
export interface WatchPart {
  /** The number of paths examined in either table, as a measure of work. */
  readonly seen: number;
  /** Those of them that are in the data table. */
  readonly paths: readonly WatchedPath[];
}

export interface WatchedPath {
  readonly path: string;
  readonly watcherIds: readonly number[];
}

export class WatchReport {
  readonly #records: WatchRecords;
  readonly #entries: ReadonlyMap<number, WatcherEntry>;
  readonly #slots: readonly (WatcherEntry | null)[];

  constructor(
    records: WatchRecords,
    entries: ReadonlyMap<number, WatcherEntry>,
    slots: readonly (WatcherEntry | null)[],
  ) {
    this.#records = records;
    this.#entries = entries;
    this.#slots = slots;
  }

  watcherIds(): IterableIterator<number> {
    return this.#entries.keys();
  }

  /** Yields a watcher's paths one at a time; null for a removed watch or a child watch. */
  *pathsOf(watcherId: number, pathBytesMax?: number): Generator<string | null> {
    const entry = this.#entries.get(watcherId);
    if (entry === undefined) return;
    const records = this.#records;
    for (const edge of entry.edges.copySlots()) {
      if (this.#entries.get(watcherId) !== entry) return;
      const isThere = edge !== 0 && entry.edges.has(edge) && this.#isData(edge);
      yield isThere ? records.path(records.pathOf(edge), pathBytesMax) : null;
    }
  }

  /** Whether the watcher has any watch in the data table. */
  isWatcher(watcherId: number): boolean {
    return this.#entries.get(watcherId)?.edges.some((edge) => this.#isData(edge)) ?? false;
  }

  get pathCount(): number {
    return this.#records.dataPathCount;
  }

  /** Lists the watchers of each path, one part at a time. */
  *watchedPaths(pathBytesMax?: number): Generator<WatchPart> {
    const records = this.#records;
    for (let part = 0; part < PATH_INDEX_PARTS; part++) {
      let seen = 0;
      const paths: WatchedPath[] = [];
      records.forEachPathIn(part, (path) => {
        seen++;
        const watcherIds = this.#watchersOf(path);
        if (watcherIds.length > 0)
          paths.push({ path: records.path(path, pathBytesMax), watcherIds });
      });
      yield { seen, paths };
    }
  }

  #watchersOf(path: number): readonly number[] {
    const records = this.#records;
    const watcherIds: number[] = [];
    let edge = this.#dataEdge(records.firstEdge(path));
    while (edge !== 0) {
      watcherIds.push(this.#slots[records.slot(edge)]?.id ?? -1);
      edge = this.#dataEdge(records.nextEdge(edge));
    }
    return watcherIds;
  }

  /** Returns the first edge at or after `edge` that is in the data table, or 0. */
  #dataEdge(edge: number): number {
    let next = edge;
    while (next !== 0 && !this.#isData(next)) next = this.#records.nextEdge(next);
    return next;
  }

  #isData(edge: number): boolean {
    return (this.#records.modes(edge) & DATA_TABLE_MODES) !== 0;
  }
}
