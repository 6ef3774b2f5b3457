/**
 * Finds the queued changes that can fire a connection's watches, so that a connection with few
 * watches does not have to examine every change in `WatchBacklog`.
 */

import { WatchMode } from '../../tree/watch-mode.ts';
import { tableModesOf, type WatchSite, type WatchTable } from '../../tree/watch-table.ts';

/** With more matches, the caller scans the queue instead. */
const FOUND_MAX = 4096;
const REPEATING_MODES = WatchMode.PERSISTENT | WatchMode.RECURSIVE;

export class FiringIndex {
  /** Ascending change numbers, by the watch modes that they fire and then by watched path. */
  readonly #byModes = new Map<number, Map<number, number[]>>();

  add(number: number, type: number, { ref, above }: WatchSite): void {
    if (ref !== 0) this.#addAt(number, tableModesOf(type), ref);
    for (const aboveRef of above) this.#addAt(number, WatchMode.RECURSIVE, aboveRef);
  }

  clear(): void {
    this.#byModes.clear();
  }

  /** Returns the matching numbers from `first` on, in order, or null if there are too many. */
  find(watches: WatchTable, watcherId: number, first: number): number[] | null {
    const found: number[] = [];
    watches.forEachPathOf(watcherId, (ref, modes) => {
      if (found.length > FOUND_MAX) return;
      for (const [firedModes, byRef] of this.#byModes) {
        const numbers = (modes & firedModes) === 0 ? undefined : byRef.get(ref);
        if (numbers === undefined) continue;
        const start = lowerBound(numbers, first);
        const countMax = (modes & firedModes & REPEATING_MODES) === 0 ? 1 : FOUND_MAX + 1;
        const end = Math.min(numbers.length, start + countMax);
        for (let at = start; at < end; at++) found.push(numbers[at] as number);
      }
    });
    return found.length > FOUND_MAX ? null : found.sort((a, b) => a - b);
  }

  #addAt(number: number, modes: number, ref: number): void {
    const byRef = this.#byModes.get(modes) ?? new Map<number, number[]>();
    this.#byModes.set(modes, byRef);
    const numbers = byRef.get(ref);
    if (numbers === undefined) byRef.set(ref, [number]);
    else numbers.push(number);
  }
}

/** Returns the index of the first element that is at least `min`. */
function lowerBound(sorted: readonly number[], min: number): number {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((sorted[middle] as number) < min) low = middle + 1;
    else high = middle;
  }
  return low;
}
