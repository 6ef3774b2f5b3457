/** Prints the output of `zabra snapshot show` for the archive of a scheduled backup. */

import { sizeText } from '../../host/amount-text.ts';
import { timeText } from '../../host/time-text.ts';
import { earlierBackupOf } from '../../offline/archive/archive-layout.ts';
import { rangeText } from '../../offline/archive/archive-reader.ts';
import { breakText } from '../../offline/archive/archiver.ts';
import { hex, isMissingOrCut, pathOf, readManifest } from '../../offline/archive/manifest.ts';
import { print } from '../terminal/exit.ts';
import { columns } from '../terminal/table.ts';

/** Uses only the manifest and the file sizes; `verify` reads the contents. */
export function describeArchive(archive: string, maxAge: number | null): void {
  const ranges = readManifest(archive);
  const rows = ranges.flatMap(({ id, snapshots }) =>
    snapshots.map((one) => [
      hex(one.zxid),
      timeText(one.timeMs),
      sizeText(one.bytes),
      `${id}/${one.name}`,
    ]),
  );
  print(columns([['zxid', 'time', 'size', 'snapshot'], ...rows], [2]));
  const earlier = earlierBackupOf(archive);
  if (earlier !== null) print(`Earlier backups are in "${earlier}"`);
  for (const [index, range] of ranges.entries()) {
    const before = ranges[index - 1];
    if (before !== undefined) print(breakText(before, range));
    print(`Restores ${rangeText(range)}`);
  }
  const short = ranges.flatMap((range) =>
    [...range.snapshots, ...range.segments]
      .filter((file) => isMissingOrCut(archive, range, file))
      .map((file) => pathOf(archive, range, file)),
  );
  if (short.length > 0) throw new Error(['Missing or truncated files:', ...short].join('\n  '));
  const last = ranges.at(-1);
  if (last === undefined) throw new Error(`The backup in "${archive}" is still empty`);
  const ageSeconds = Math.round((Date.now() - last.untilMs) / 1000);
  const age = `The backup was last up to date ${ageSeconds} s ago`;
  if (maxAge !== null && ageSeconds > maxAge) throw new Error(`${age}, which exceeds --max-age`);
  print(age);
}
