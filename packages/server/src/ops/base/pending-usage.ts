/**
 * Tracks how much the proposed but unapplied transactions will add to the usage of each quota. The
 * changes are stored by znode path, so that the totals can be recomputed if a quota is set or
 * removed in the meantime.
 */

import { StringMap } from '../../tree/string-map.ts';

/** A znode count and a data size. Both may be negative in a change. */
export interface Usage {
  count: number;
  bytes: number;
}

export interface QuotaIndex {
  /** Changes whenever a quota is set or removed. */
  readonly generation: number;
  /** False when no change can count towards any quota. */
  readonly needsPending: boolean;
  /** The quota that a path counts towards; empty when there is none. */
  quotaOf(path: string): string;
}

interface Change extends Readonly<Usage> {
  readonly zxid: number;
  readonly path: string;
}

const NO_USAGE: Readonly<Usage> = { count: 0, bytes: 0 };

export class PendingUsage {
  readonly #index: QuotaIndex;
  /** In zxid order; those before `#head` are applied. */
  #changes: Change[] = [];
  #head = 0;
  /** Invariant: the sums of the changes from `#head` on, if `#generation` is that of the index. */
  readonly #sums = new StringMap<Usage>();
  #generation = -1;

  constructor(index: QuotaIndex) {
    this.#index = index;
  }

  /** A position for `rollBack`, valid until the next `drop`. */
  get mark(): number {
    return this.#changes.length;
  }

  of(quota: string): Readonly<Usage> {
    if (this.#generation !== this.#index.generation) {
      this.#generation = this.#index.generation;
      this.#sums.clear();
      for (const change of this.#changes.slice(this.#head)) this.#sum(change, 1);
    }
    return this.#sums.get(quota) ?? NO_USAGE;
  }

  add(zxid: number, path: string, count: number, bytes: number): void {
    if ((count === 0 && bytes === 0) || !this.#index.needsPending) return;
    const change = { zxid, path, count, bytes };
    this.#changes.push(change);
    this.#sum(change, 1);
  }

  rollBack(mark: number): void {
    for (const change of this.#changes.splice(mark)) this.#sum(change, -1);
  }

  /** Transactions up to `zxid` are applied, so the committed usage includes them. */
  drop(zxid: number): void {
    const changes = this.#changes;
    if (changes.length === 0) return;
    for (; this.#head < changes.length; this.#head++) {
      const change = changes[this.#head] as Change;
      if (change.zxid > zxid) break;
      this.#sum(change, -1);
    }
    if (this.#head * 2 <= changes.length) return;
    this.#changes = changes.slice(this.#head);
    this.#head = 0;
  }

  clear(): void {
    this.#changes = [];
    this.#head = 0;
    this.#sums.clear();
  }

  #sum({ path, count, bytes }: Change, sign: 1 | -1): void {
    if (this.#generation !== this.#index.generation) return;
    const quota = this.#index.quotaOf(path);
    if (quota === '') return;
    const sum = this.#sums.get(quota) ?? { count: 0, bytes: 0 };
    sum.count += sign * count;
    sum.bytes += sign * bytes;
    this.#sums.set(quota, sum);
  }
}
