/**
 * Loads a backup that consists of a single snapshot file. If the file records its own zxid, that
 * zxid normally takes precedence over the one in the file name.
 */

import { counterOf, DIGEST_VERSION, epochOf } from '@zabra/protocol';
import { isUnknown } from '../../log/snapshot-format.ts';
import { hex } from '../archive/manifest.ts';
import type { Moment } from '../cut.ts';
import { readSnapshotFile } from '../snapshot-file.ts';
import { newestTrace, type StoredState } from '../stored-history.ts';

export interface LoadOptions {
  /** The point to load; null means the end of the backup. */
  readonly moment: Moment | null;
  readonly timeline?: number | undefined;
  /** Accepts a fuzzy snapshot. */
  readonly acceptInexact?: boolean | undefined;
  /** Only the znodes are used, so it does not matter if neither file nor name gives the zxid. */
  readonly isTreeOnly?: boolean;
}

export function loadSnapshot(file: string, wanted: LoadOptions): StoredState {
  const { moment, acceptInexact, isTreeOnly } = wanted;
  const { state, tree, digest } = readSnapshotFile(file);
  const named = state.lastProcessedZxid;
  const found = state.digest();
  const notes: string[] = [];
  const hasDigest = digest?.version === DIGEST_VERSION && !isUnknown(digest);
  let isExact = newestTrace(tree) <= named || (named === 0 && isTreeOnly === true);
  if (hasDigest) {
    isExact = digest.hi >>> 0 === found.hi && digest.lo >>> 0 === found.lo;
    // At the start of an epoch, Apache's digest is that of the last transaction before it.
    const isEpochStart = counterOf(named) === 0 && named > digest.zxid;
    if (!isEpochStart) state.lastProcessedZxid = digest.zxid;
  } else notes.push(`Not checked: "${file}" has no digest, so it may be inconsistent`);
  if (!isExact) {
    const reason = 'it is a fuzzy (inconsistent) snapshot, taken while the data was changing';
    const remedy = 'Specify the whole data directory instead, or add --accept-inexact';
    if (acceptInexact !== true) throw new Error(`Cannot use "${file}": ${reason}. ${remedy}`);
    notes.push(`Warning: ${reason}. Some of its last transactions are applied only in part`);
    state.lastProcessedZxid = Math.max(state.lastProcessedZxid, newestTrace(tree));
  }
  const zxid = state.lastProcessedZxid;
  if (moment !== null && !('zxid' in moment && moment.zxid === zxid)) {
    throw new Error(`Cannot read "${file}" at that time or zxid: it is a snapshot of ${hex(zxid)}`);
  }
  return { state, timeMs: null, epoch: epochOf(zxid), notes, damage: [] };
}
