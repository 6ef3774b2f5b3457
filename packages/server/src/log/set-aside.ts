/**
 * Limits the disk space that damaged log files and snapshots take up. When the server repairs its
 * data, it keeps the replaced files for inspection, as `zabra.damaged.<repair number>.<name>`. This
 * module deletes the oldest of these files, so that the remaining ones come from at most five
 * repairs and total at most 1 GiB. The files of the latest repair are always kept.
 */

import type { DiskDirectory, DiskReader } from './disk.ts';
import type { DiskPort } from './disk-port.ts';

const RETAINED_REPAIRS_MAX = 5;
const RETAINED_BYTES_MAX = 2 ** 30;
const NAME = /^zabra\.damaged\.(\d{1,9})\../;

interface AsideFile {
  readonly directory: DiskDirectory;
  readonly name: string;
  readonly repair: number;
  readonly bytes: number;
}

export function asideName(repair: number, name: string): string {
  return `zabra.damaged.${repair}.${name}`;
}

/** Lists the files, newest repair first. */
export function listAside(reader: DiskReader): AsideFile[] {
  const files = new Map<string, AsideFile>();
  // The two directories may be the same one.
  for (const directory of ['log', 'snap'] as const) {
    for (const name of reader.list(directory)) {
      const number = NAME.exec(name)?.[1];
      if (number === undefined) continue;
      const bytes = Math.max(0, reader.sizeBytes(directory, name));
      files.set(name, { directory, name, repair: Number(number), bytes });
    }
  }
  return [...files.values()].sort((a, b) => b.repair - a.repair || (a.name < b.name ? -1 : 1));
}

export function nextRepairNumber(reader: DiskReader): number {
  return (listAside(reader)[0]?.repair ?? 0) + 1;
}

/** Removes the files of earlier repairs that exceed the limits. Call it after a repair. */
export function trimAside(port: DiskPort, onDone: () => void): void {
  const files = listAside(port.reader);
  const repairs = [...new Set(files.map(({ repair }) => repair))];
  const bytesSince = (oldest: number): number =>
    files.reduce((sum, { repair, bytes }) => sum + (repair >= oldest ? bytes : 0), 0);
  const kept = repairs.filter(
    (repair, index) =>
      index === 0 || (index < RETAINED_REPAIRS_MAX && bytesSince(repair) <= RETAINED_BYTES_MAX),
  );
  const namesIn = (directory: DiskDirectory): string[] =>
    files
      .filter((file) => file.directory === directory && !kept.includes(file.repair))
      .map(({ name }) => name);
  port.remove('log', namesIn('log'), () => port.remove('snap', namesIn('snap'), onDone));
}
