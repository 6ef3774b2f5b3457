/**
 * Decides which data files to take out of use after the background file check (`scrub`) has found
 * damage. The server takes a file out of use by renaming it.
 *
 * If a log file is damaged, all older log files are renamed too, as are the snapshots that depend
 * on them. Renaming only the damaged file would leave a gap in the log. If the operator later
 * switched back to Apache ZooKeeper, Apache would silently skip the missing transactions.
 */

import { ZXID_NONE } from '@zabra/protocol';
import type { DiskDirectory, DiskReader } from './disk.ts';
import { zxidOfSegmentName } from './file-names.ts';
import type { ScrubFinding } from './scrub-pass.ts';
import { surveyDirectories } from './survey.ts';

export interface FileLocation {
  readonly directory: DiskDirectory;
  readonly name: string;
}

/**
 * Returns the files in an order that is safe to interrupt: snapshots, then log files, oldest first.
 * The log was rolled after `rolledZxid`, and the snapshot at `writtenZxid` covers it.
 */
export function filesToSetAside(
  reader: DiskReader,
  findings: readonly ScrubFinding[],
  rolledZxid: number,
  writtenZxid: number,
): FileLocation[] {
  const { segments, snapshots } = surveyDirectories(reader);
  const damagedZxid = findings
    .filter(({ directory }) => directory === 'log')
    .map(({ name }) => (name === null ? rolledZxid : zxidOfSegmentName(name)))
    .reduce((a, b) => Math.max(a, b), ZXID_NONE);
  const logs = segments.filter(({ zxid }) => zxid <= damagedZxid);
  const firstRetainedZxid = Math.min(segments[logs.length]?.zxid ?? Infinity, rolledZxid + 1);
  const isCutOff = (zxid: number) => damagedZxid !== ZXID_NONE && zxid < firstRetainedZxid - 1;
  const unusable = snapshots.filter(
    ({ name, zxid }) =>
      // The new snapshot may have replaced the damaged one.
      zxid !== writtenZxid && (isCutOff(zxid) || findings.some((found) => found.name === name)),
  );
  return [
    ...unusable.map(({ name }) => ({ directory: 'snap' as const, name })),
    ...logs.map(({ name }) => ({ directory: 'log' as const, name })),
  ];
}
