/**
 * Deletes old snapshots and transaction logs from a scheduled backup, according to `--keep`. For
 * example, with hourly snapshots, `--keep 25` keeps at least 25 snapshots, and everything needed to
 * restore any point in the last 24 hours.
 */

import fs from 'node:fs';
import path from 'node:path';
import type { ArchiveWriter } from './archive-writer.ts';
import { type ArchivedSnapshot, pathOf, whyDamaged } from './manifest.ts';

/** Keeps at least `count` snapshots, and the files needed to restore any time from `sinceMs` on. */
export function applyRetention(
  writer: ArchiveWriter,
  count: number,
  sinceMs: number,
  say: (line: string) => void,
): void {
  const { directory, ranges } = writer;
  const all = ranges.flatMap((range) => range.snapshots.map((snapshot) => ({ range, snapshot })));
  const firstYoung = all.findIndex(({ snapshot }) => snapshot.timeMs > sinceMs);
  const latest = Math.min(all.length - count, (firstYoung < 0 ? all.length : firstYoung) - 1);
  const oldest = all.slice(1, Math.max(1, latest + 1)).findLast(({ range, snapshot }) => {
    const damage = whyDamaged(directory, range, snapshot);
    if (damage !== null) say(`${damage}. Keeping an older snapshot in its place`);
    return damage === null;
  });
  if (oldest === undefined) return;
  const { range, snapshot } = oldest;
  const dropped = ranges.slice(0, ranges.indexOf(range));
  const files = [
    ...range.snapshots.filter(({ zxid }) => zxid < snapshot.zxid),
    ...range.segments.filter(({ lastZxid }) => lastZxid <= snapshot.zxid),
  ];
  const later: ArchivedSnapshot[] = range.snapshots.filter(({ zxid }) => zxid > snapshot.zxid);
  range.snapshots = [snapshot, ...later];
  range.segments = range.segments.filter(({ lastZxid }) => lastZxid > snapshot.zxid);
  writer.ranges = ranges.slice(dropped.length);
  writer.save();
  for (const file of files) fs.rmSync(pathOf(directory, range, file), { force: true });
  for (const { id } of dropped) {
    fs.rmSync(path.join(directory, String(id)), { recursive: true, force: true });
  }
}
