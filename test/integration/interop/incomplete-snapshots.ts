/** Finds and makes the file that Apache leaves when it is stopped while it writes a snapshot. */

import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** A complete snapshot ends with the string "/". */
const END = Buffer.from([0, 0, 0, 1, 0x2f]);
const NAME = /^snapshot\.[0-9a-f]+$/;

export function incompleteSnapshots(dataDir: string): string[] {
  const folder = join(dataDir, 'version-2');
  const endOf = (name: string): Buffer => readFileSync(join(folder, name)).subarray(-END.length);
  return readdirSync(folder).filter((name) => NAME.test(name) && !endOf(name).equals(END));
}

/** Writes the first bytes of a snapshot of `zxid`, which is given in hexadecimal digits. */
export function interruptSnapshot(dataDir: string, zxid: string): void {
  writeFileSync(join(dataDir, 'version-2', `snapshot.${zxid}`), 'ZKSN');
}
