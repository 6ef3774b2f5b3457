/**
 * Counts the znodes that each recursive deletion removed. The transaction log records only single
 * deletes, so deletes in a subtree count as one operation if they come from the same session and
 * are at most a minute apart.
 */

import { lineageOf } from '../api/paths.ts';

/** Deletions that are further apart than this are not part of one operation. */
export const PAUSE_MS_MAX = 60_000;

export class DeletionCounts {
  readonly #root: string;
  /** Counts of deleted descendants, keyed by `session path`, least recently updated first. */
  readonly #below = new Map<string, { readonly count: number; readonly lastMs: number }>();

  constructor(root: string) {
    this.#root = root;
  }

  /** Returns the number of deletions below `path`. */
  onDeleted(path: string, session: string, timeMs: number): number {
    const take = (at: string): number => {
      const run = this.#below.get(`${session} ${at}`);
      this.#below.delete(`${session} ${at}`);
      return run !== undefined && timeMs - run.lastMs <= PAUSE_MS_MAX ? run.count : 0;
    };
    for (const [key, { lastMs }] of this.#below) {
      if (timeMs - lastMs <= PAUSE_MS_MAX) break;
      this.#below.delete(key);
    }
    for (const at of [...lineageOf(path, this.#root)].slice(1)) {
      this.#below.set(`${session} ${at}`, { count: take(at) + 1, lastMs: timeMs });
    }
    return take(path);
  }
}
