/**
 * Replays the whole history in a backup archive or a data directory, starting from its oldest
 * snapshot. Callbacks (`ReplayObserver`) let the caller inspect the state before and after each
 * transaction. After a gap or damage, the replay continues from the next snapshot. A server may be
 * writing to the files at the same time.
 */

import path from 'node:path';
import { counterOf, ZXID_MAX, ZXID_NONE } from '@zabra/protocol';
import { orElse } from '../../config/attempt.ts';
import type { DataDirectories } from '../../config/data-directories.ts';
import { FileReader } from '../../io/disk/file-reader.ts';
import { whyDiscontinuous } from '../../log/continuity.ts';
import { LOG_HEADER_BYTES } from '../../log/log-format.ts';
import { RECORD_BYTES_MAX, SegmentReader } from '../../log/segment-reader.ts';
import { type NamedFile, surveyDirectories } from '../../log/survey.ts';
import type { ReplicatedState } from '../../ops/replicated-state.ts';
import { archiveAt } from '../archive/archive-layout.ts';
import { hex, readManifest } from '../archive/manifest.ts';
import { checkExists } from './backup.ts';
import { surveyLocation } from './directory-backup.ts';
import { readSnapshotFile } from '../snapshot-file.ts';
import { newestTrace } from '../stored-history.ts';

export interface ReplayObserver {
  /** The replay starts, or continues after a gap, with this state. */
  onBase(state: ReplicatedState): void;
  /**
   * Must call `apply` once, and use the transaction only afterwards: `apply` throws if the
   * transaction's digest reveals a gap. The replay waits for a returned promise. `isExact` is false
   * while the state may hold later changes, because Apache's servers keep writing during a
   * snapshot.
   */
  onTxn(txn: Buffer, zxid: number, isExact: boolean, apply: () => void): Promise<void> | null;
  /** Reports a part of the history that is missing. */
  onGap(reason: string): void;
}

class GapError extends Error {}

export interface Stretch {
  readonly directories: DataDirectories;
  /** The replay stops here, because data that an archive's manifest does not list is ignored. */
  readonly lastZxid: number;
  /** The directories have no log, so far. */
  readonly lacksLog?: boolean;
}

const SEPARATE_LOG = 'specify a zoo.cfg that names both dataDir and dataLogDir';

/** Throws if the location has no history. For an archive, returns only the latest timeline. */
export function stretchesOf(location: string): readonly Stretch[] {
  checkExists(location);
  const archive = archiveAt(location);
  if (archive === null) {
    const { directories, logLocation } = surveyLocation(location);
    if (logLocation === 'elsewhere') {
      throw new Error(
        `Cannot read "${location}": its log is in another directory; ${SEPARATE_LOG}`,
      );
    }
    return [{ directories, lastZxid: ZXID_MAX, lacksLog: logLocation === 'unknown' }];
  }
  const ranges = readManifest(archive);
  const latest = ranges.filter(({ timeline }) => timeline === ranges.at(-1)?.timeline);
  return latest.map(({ id, lastZxid }) => {
    const directory = path.join(archive, String(id));
    return { directories: { snap: directory, log: directory }, lastZxid };
  });
}

export async function replayHistory(location: string, observer: ReplayObserver): Promise<void> {
  let reached = ZXID_NONE;
  const stretches = stretchesOf(location);
  if (stretches.length === 0) throw new Error(`Cannot read "${location}": nothing is recorded yet`);
  for (const stretch of stretches) {
    if (stretch.lacksLog === true) {
      observer.onGap(
        `"${location}" has no transaction log yet. If it is elsewhere, ${SEPARATE_LOG}`,
      );
    }
    const reader = new FileReader(stretch.directories);
    try {
      reached = await replayStretch(reader, stretch, reached, observer);
    } finally {
      reader.close();
    }
  }
}

/** Returns the last zxid that was reached. */
async function replayStretch(
  reader: FileReader,
  { directories, lastZxid }: Stretch,
  reachedBefore: number,
  observer: ReplayObserver,
): Promise<number> {
  const files = surveyDirectories(reader);
  let reached = reachedBefore;
  let hasBase = false;
  for (const { name, zxid } of files.snapshots.toReversed()) {
    if ((hasBase && zxid <= reached) || zxid > lastZxid) continue;
    const state = orElse(null, () => readSnapshotFile(path.join(directories.snap, name)).state);
    if (state === null) {
      // Omit the error message, which may contain a znode's path.
      observer.onGap(`The snapshot "${name}" is damaged or incomplete`);
      continue;
    }
    // A snapshot at the start of an epoch is not named after its last transaction.
    const lastChange = counterOf(zxid) > 0 ? zxid : newestTrace(state.database.tree);
    if (reached !== ZXID_NONE && zxid > reached && lastChange > reached) {
      observer.onGap(`The changes after ${hex(reached)} and up to ${hex(zxid)} are not in the log`);
    }
    hasBase = true;
    observer.onBase(state);
    try {
      await replayLog(new SegmentReader(reader, RECORD_BYTES_MAX), files, lastZxid, {
        state,
        observer,
      });
    } catch (error) {
      if (!(error instanceof GapError)) throw error;
      observer.onGap(error.message);
    }
    reached = state.lastProcessedZxid;
  }
  if (!hasBase) throw new Error(`Cannot read "${directories.snap}": it has no usable snapshot`);
  if (lastZxid !== ZXID_MAX && reached < lastZxid && counterOf(lastZxid) > 0) {
    observer.onGap(`The changes after ${hex(reached)} are missing from the archive`);
  }
  return reached;
}

async function replayLog(
  entry: SegmentReader,
  { snapshots, segments }: Record<'snapshots' | 'segments', readonly NamedFile[]>,
  lastZxid: number,
  { state, observer }: { readonly state: ReplicatedState; readonly observer: ReplayObserver },
): Promise<void> {
  const fuzzyUntil = newestTrace(state.database.tree);
  const apply = (): void => {
    if (state.replay(entry.buffer, entry.start, entry.end).isMalformed) {
      throw new Error(`Cannot read the history: the transaction ${hex(entry.zxid)} is malformed`);
    }
    const { gap } = state.agreement;
    if (gap === null || gap.afterZxid < fuzzyUntil) return;
    throw new GapError(`The history has a gap: changes after ${hex(gap.afterZxid)} are missing`);
  };
  for (const [index, { name }] of segments.entries()) {
    const next = segments[index + 1];
    if (next !== undefined && next.zxid <= state.lastProcessedZxid + 1) continue;
    entry.open(name);
    while (entry.next() === 'entry') {
      const { buffer, start, end, zxid, entryPosition } = entry;
      if (zxid > lastZxid) return;
      if (zxid <= state.lastProcessedZxid) continue;
      const link = entryPosition === LOG_HEADER_BYTES ? entry.link : ZXID_NONE;
      const last = state.lastProcessedZxid;
      const gap = whyDiscontinuous(last, zxid, link);
      if (gap !== null) return observer.onGap(`The history has a gap: ${gap}`);
      // Apache's logs do not show where an epoch ended, so a snapshot in between is used instead.
      const isUnproven = zxid !== last + 1 && link === ZXID_NONE;
      if (isUnproven && snapshots.some((file) => file.zxid > last && file.zxid < zxid)) return;
      const txn = Buffer.from(buffer.buffer, buffer.byteOffset + start, end - start);
      const waiting = observer.onTxn(txn, zxid, zxid > fuzzyUntil, apply);
      if (waiting !== null) await waiting;
    }
    // A file may end within an entry after a crash, or while it is written.
    if (entry.damage !== null && entry.damage.kind !== 'cut') {
      return observer.onGap(`The log "${name}" is damaged after ${hex(state.lastProcessedZxid)}`);
    }
  }
}
