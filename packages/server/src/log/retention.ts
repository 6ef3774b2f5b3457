/**
 * Retention: selects the files that autopurge removes, by Apache's rules (storage-and-config.md
 * 10.2). It keeps the newest snapshots that pass the quick test, and the log files needed to replay
 * from the oldest of them. A name with the right prefix but no zxid counts as the oldest and is
 * removed. Other names are ignored.
 */

import { ZXID_MAX } from '@zabra/protocol';
import type { DiskReader } from './disk.ts';
import {
  isSegmentName,
  isSnapshotName,
  zxidOfSegmentName,
  zxidOfSnapshotName,
} from './file-names.ts';
import { plausibleSnapshots, surveyDirectories } from './survey.ts';

/** Smaller counts are assumed to be mistakes. */
export const RETAIN_COUNT_MIN = 3;

export interface PurgePlan {
  /** Removed first: a snapshot without its log files must never be what is left. */
  readonly snapshotNames: readonly string[];
  readonly segmentNames: readonly string[];
}

const NOTHING: PurgePlan = { snapshotNames: [], segmentNames: [] };

/**
 * The snapshot of `wholeZxid` is known to be whole, so it stays with its log files, also if it is
 * older than those that the count keeps. Log files from `heldZxid` on stay in any case.
 * `isTight`: a log file that ends exactly at the oldest snapshot goes too. Apache keeps it.
 */
export function planPurge(
  reader: DiskReader,
  retainCount: number,
  wholeZxid: number,
  heldZxid = ZXID_MAX,
  isTight = false,
): PurgePlan {
  const { logNames, snapNames, snapshots, segments } = surveyDirectories(reader);
  const count = Math.max(RETAIN_COUNT_MIN, retainCount);
  const oldestCounted = plausibleSnapshots(reader, snapshots, count).at(-1);
  if (oldestCounted === undefined) return NOTHING;
  const keptZxid = Math.min(oldestCounted.zxid, wholeZxid);
  const firstNeeded = segments.findLast(({ zxid }) => zxid <= keptZxid + Number(isTight));
  return {
    snapshotNames: snapNames.filter(
      (name) => isSnapshotName(name) && zxidOfSnapshotName(name) < keptZxid,
    ),
    segmentNames: logNames.filter(
      (name) =>
        isSegmentName(name) &&
        zxidOfSegmentName(name) < Math.min(keptZxid, heldZxid) &&
        name !== firstNeeded?.name,
    ),
  };
}
