/**
 * Retention: selects the files that autopurge removes, by Apache's rules
 * (storage-and-config.md 10.2). It keeps the newest snapshots that pass Apache's quick validity
 * check (`passesQuickTest`). It also keeps the log files that are needed to replay from the oldest
 * of these snapshots. A file whose name starts with `log` or `snapshot` but has no zxid counts as
 * the oldest, and is removed. Files with other names are ignored.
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

/** The minimum number of snapshots to keep. Smaller settings are assumed to be mistakes. */
export const RETAIN_COUNT_MIN = 3;

export interface PurgePlan {
  /** These are removed first, so that a snapshot is never left without its log files. */
  readonly snapshotNames: readonly string[];
  readonly segmentNames: readonly string[];
}

const NOTHING: PurgePlan = { snapshotNames: [], segmentNames: [] };

/**
 * The snapshot at `wholeZxid` is known to be intact, so it and its log files are kept even if the
 * count would exclude them. Log files from `heldZxid` on are always kept. With `isTight`, a log
 * file that ends exactly at the oldest snapshot is also removed, whereas Apache keeps it.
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
