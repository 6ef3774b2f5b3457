/**
 * Loads any kind of backup into memory: the archive of a scheduled backup, a directory of snapshots
 * and logs, or one snapshot file.
 */

import fs from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { archiveAt, earlierBackupOf } from '../archive/archive-layout.ts';
import { loadArchive } from '../archive/archive-reader.ts';
import { type Range, readManifest } from '../archive/manifest.ts';
import type { Moment } from '../cut.ts';
import { isHistory, type StoredState } from '../stored-history.ts';
import { loadDirectory } from './directory-backup.ts';
import { loadSnapshot, type LoadOptions } from './snapshot-backup.ts';

/** A running scheduled backup confirms within this delay that it covers a point in time. */
const CONFIRMATION_MS = 4000;
const POLL_MS = 100;

export function checkExists(location: string): void {
  if (!fs.existsSync(location)) throw new Error(`Cannot read "${location}": there is no such file`);
}

/** Loads exactly the state at the requested point, or rejects with the reason. */
export async function loadBackup(location: string, wanted: LoadOptions): Promise<StoredState> {
  checkExists(location);
  const { moment, timeline = null } = wanted;
  const archive = archiveAt(location);
  if (archive !== null) {
    const ranges = await rangesReaching(archive, moment);
    const earlier = earlierBackupOf(archive);
    if (earlier === null || timeline !== null || !precedes(moment, ranges)) {
      return loadArchive(archive, ranges, moment, timeline);
    }
    return await loadDirectory(earlier, wanted);
  }
  if (timeline !== null) {
    throw new Error(`Cannot use --timeline with "${location}": it is not a scheduled backup`);
  }
  return isHistory(location)
    ? await loadDirectory(location, wanted)
    : loadSnapshot(location, wanted);
}

async function rangesReaching(archive: string, moment: Moment | null): Promise<readonly Range[]> {
  for (;;) {
    const ranges = readManifest(archive);
    const untilMs = ranges.at(-1)?.untilMs ?? 0;
    const isAhead = moment !== null && 'timeMs' in moment && moment.timeMs > untilMs;
    const nowMs = Date.now();
    if (!isAhead || moment.timeMs > nowMs || nowMs > untilMs + CONFIRMATION_MS) return ranges;
    await pause(POLL_MS);
  }
}

function precedes(moment: Moment | null, ranges: readonly Range[]): boolean {
  const first = ranges[0]?.snapshots[0];
  if (first === undefined || moment === null) return first === undefined;
  if ('timeMs' in moment) return moment.timeMs < first.timeMs;
  return ranges.every(({ snapshots }) => moment.zxid < snapshots[0].zxid);
}
