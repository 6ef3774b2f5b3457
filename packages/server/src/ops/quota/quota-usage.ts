/**
 * Tracks which subtrees have a quota and how much of it they use (client-protocol.md 14,
 * storage-and-config.md 6.4). The usage is stored as text in the quota's `zookeeper_stats` znode,
 * and is updated by every write in the subtree. These updates do not go into the transaction log,
 * and do not change that znode's Stat. The usage is recomputed after a snapshot is loaded. If
 * quotas are nested, only the innermost quota applies.
 */

import { StringMap } from '../../tree/string-map.ts';
import { baseName, JuteWriter, parentPath, QUOTA_PATH, utf8Encode } from '@zabra/protocol';
import type { DataTree } from '../../tree/data-tree.ts';
import type { BulkWork } from '../base/bulk-work.ts';
import type { QuotaIndex } from '../base/pending-usage.ts';
import { isQuotaText, parseQuota, type QuotaNumbers, usageText } from './quota-text.ts';
import { SubtreeSizes } from './subtree-sizes.ts';

const LIMITS_NAME = 'zookeeper_limits';
const STATS_NAME = 'zookeeper_stats';
const QUOTA_PREFIX = `${QUOTA_PATH}/`;

export interface QuotaHolder {
  readonly bulk: BulkWork;
  readonly tree: DataTree;
  readonly options: { readonly enforceQuota: boolean };
}

export class QuotaUsage implements QuotaIndex {
  generation = 0;
  readonly #holder: QuotaHolder;
  /** Paths that have a limits znode; never the root. */
  readonly #paths = new StringMap<string>();
  /** All path lengths ever in `#paths`. Avoids hashing every ancestor, which is quadratic. */
  readonly #lengths = new Set<number>();
  /** Null until a quota has been set, so that servers without quotas have no overhead. */
  #sizes: SubtreeSizes | null = null;
  readonly #scratch = new JuteWriter(64);

  constructor(holder: QuotaHolder) {
    this.#holder = holder;
  }

  /** Whether no usage is tracked, in which case all methods are no-ops. */
  get isIdle(): boolean {
    return this.#paths.size === 0 && (this.#sizes?.isEmpty ?? true);
  }

  /** An enforced quota must also count the writes that are in flight when it is set. */
  get needsPending(): boolean {
    return !this.isIdle || this.#holder.options.enforceQuota;
  }

  get paths(): Iterable<string> {
    return this.#paths.values();
  }

  /** The committed limits and usage of a quota; null when one of its two znodes is missing. */
  read(quota: string): { readonly limits: QuotaNumbers; readonly used: QuotaNumbers } | null {
    const limits = this.#numbersAt(limitsPath(quota));
    const used = this.#numbersAt(statsPath(quota));
    return limits === null || used === null ? null : { limits, used };
  }

  onCreated(path: string, dataBytes: number): void {
    this.#sizes?.onChanged(path, dataBytes, 1);
    if (path.startsWith(QUOTA_PREFIX)) this.#onQuotaNodeCreated(path);
    if (!this.isIdle) this.#add(path, dataBytes, 1);
  }

  onDeleted(path: string, dataBytes: number): void {
    if (this.isIdle) return;
    this.#sizes?.onChanged(path, -dataBytes, -1);
    if (isLimitsPath(path) && this.#paths.delete(quotedPath(path))) this.generation++;
    this.#add(path, -dataBytes, -1);
  }

  onDataChanged(path: string, bytesMore: number): void {
    this.#sizes?.onChanged(path, bytesMore, 0);
    if (!this.isIdle) this.#add(path, bytesMore, 0);
  }

  /** Finds all quotas in a newly loaded tree, and recomputes their usage. */
  recountAll(): void {
    this.generation++;
    this.#paths.clear();
    this.#sizes = null;
    const { nodes } = this.#holder.tree;
    const limits: string[] = [];
    const quotaRoot = nodes.find(QUOTA_PATH);
    if (quotaRoot === 0) return;
    nodes.forEachInSubtree(quotaRoot, (ref) => {
      const path = nodes.childCount(ref) === 0 ? nodes.path(ref) : '';
      if (isLimitsPath(path) && quotedPath(path) !== '') limits.push(path);
    });
    for (const path of limits.sort()) {
      this.#track(quotedPath(path));
      this.#recount(quotedPath(path));
    }
  }

  #track(quoted: string): void {
    this.#paths.set(quoted, quoted);
    this.#lengths.add(quoted.length);
  }

  #onQuotaNodeCreated(path: string): void {
    const quoted = quotedPath(path);
    if (quoted === '') return;
    const name = baseName(path);
    if (name === LIMITS_NAME) {
      this.#track(quoted);
      this.generation++;
    }
    if (name === STATS_NAME) this.#recount(quoted);
  }

  /** The nearest path with a quota, the path itself included; empty when there is none. */
  quotaOf(path: string): string {
    if (this.isIdle) return '';
    let candidate = path;
    while (candidate.length > 1) {
      if (this.#lengths.has(candidate.length) && this.#paths.has(candidate)) return candidate;
      candidate = parentPath(candidate);
    }
    return '';
  }

  #add(path: string, bytesMore: number, countMore: number): void {
    const quota = this.quotaOf(path);
    if (quota === '') return;
    const stats = statsPath(quota);
    const used = this.#numbersAt(stats);
    if (used === null) return;
    this.#write(stats, usageText(used.count + countMore, used.bytes + bytesMore, used.others));
  }

  #recount(quoted: string): void {
    const { nodes } = this.#holder.tree;
    if (nodes.find(statsPath(quoted)) === 0) return;
    const { tree, bulk } = this.#holder;
    this.#sizes ??= new SubtreeSizes();
    const { count, bytes } = this.#sizes.of(tree, quoted, (visits) => bulk.beforeVisits(visits));
    this.#write(statsPath(quoted), usageText(count, bytes));
  }

  /** Returns null if the znode does not exist. */
  #numbersAt(path: string): QuotaNumbers | null {
    const { nodes } = this.#holder.tree;
    const ref = nodes.find(path);
    if (ref === 0) return null;
    const scratch = this.#scratch;
    scratch.reset();
    nodes.writeData(ref, scratch);
    return parseQuota(scratch.buffer, 4, scratch.position);
  }

  #write(path: string, text: string): void {
    const encoded = utf8Encode(text);
    if (this.#sizes?.isEmpty === false) {
      const { nodes } = this.#holder.tree;
      const bytesBefore = Math.max(nodes.dataBytes(nodes.find(path)), 0);
      this.#sizes.onChanged(path, encoded.length - bytesBefore, 0);
    }
    this.#holder.tree.setDataSilently(path, encoded);
  }
}

/**
 * True for limits or usage that are invalid or refer to no path. Apache servers before 3.10 reject
 * every write below such limits, and exit on the first write below such usage.
 */
export function isBadQuota(path: string, data: Uint8Array, start: number, length: number): boolean {
  if (!path.startsWith(QUOTA_PREFIX)) return false;
  const name = baseName(path);
  if (name !== LIMITS_NAME && name !== STATS_NAME) return false;
  return quotedPath(path) === '' || length < 0 || !isQuotaText(data, start, start + length);
}

function isLimitsPath(path: string): boolean {
  return path.startsWith(QUOTA_PREFIX) && baseName(path) === LIMITS_NAME;
}

/** The path that a znode of the quota tree describes; empty for the root, which has no quota. */
function quotedPath(path: string): string {
  return parentPath(path).slice(QUOTA_PATH.length);
}

function limitsPath(quoted: string): string {
  return `${QUOTA_PATH}${quoted}/${LIMITS_NAME}`;
}

function statsPath(quoted: string): string {
  return `${QUOTA_PATH}${quoted}/${STATS_NAME}`;
}
