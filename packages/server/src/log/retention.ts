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
import { plausibleSnapshots, type Survey, surveyDirectories } from './survey.ts';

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
 * count would exclude them. Log files from `heldZxid` on are always kept.
 */
export function planPurge(
  reader: DiskReader,
  retainCount: number,
  wholeZxid: number,
  heldZxid = ZXID_MAX,
): PurgePlan {
  const survey = surveyDirectories(reader);
  const count = Math.max(RETAIN_COUNT_MIN, retainCount);
  const oldestCounted = plausibleSnapshots(reader, survey.snapshots, count).at(-1);
  if (oldestCounted === undefined) return NOTHING;
  return planPurgeBefore(survey, Math.min(oldestCounted.zxid, wholeZxid), heldZxid);
}

/** Selects the files that recovery from the snapshot at `snapshotZxid` does not need. */
export function planPurgeBefore(
  survey: Survey,
  snapshotZxid: number,
  heldZxid = ZXID_MAX,
): PurgePlan {
  const firstNeeded = survey.segments.findLast(({ zxid }) => zxid <= snapshotZxid);
  return {
    snapshotNames: survey.snapNames.filter(
      (name) => isSnapshotName(name) && zxidOfSnapshotName(name) < snapshotZxid,
    ),
    segmentNames: survey.logNames.filter(
      (name) =>
        isSegmentName(name) &&
        zxidOfSegmentName(name) < Math.min(snapshotZxid, heldZxid) &&
        name !== firstNeeded?.name,
    ),
  };
}
