/**
 * Protects the data files on a shared disk against delayed writes from the machine that used them
 * before. That machine may have started a write just before it lost access to the disk, and the
 * write may arrive hours later. This module therefore replaces each file that may have been open
 * with a copy. A delayed write then changes only the original, which the server no longer uses.
 */

import fs from 'node:fs/promises';
import path from 'node:path';
import { isSegmentName, WATERMARK_FILE, zxidOfSegmentName } from '../../log/file-names.ts';
import { CREATING_PREFIX } from './disk-channel.ts';

/** Two logs may have been open: the newest, and its successor if that was being created. */
const LOGS_OPEN_MAX = 2;

export async function detachFiles(directory: string): Promise<void> {
  const names = await fs.readdir(directory);
  const logs = names
    .filter(isSegmentName)
    .toSorted((a, b) => zxidOfSegmentName(a) - zxidOfSegmentName(b));
  const open = [...logs.slice(-LOGS_OPEN_MAX), ...names.filter((name) => name === WATERMARK_FILE)];
  for (const name of open) {
    const copy = path.join(directory, CREATING_PREFIX + name);
    await fs.copyFile(path.join(directory, name), copy);
    const file = await fs.open(copy, 'r+');
    await file.sync().finally(() => file.close());
    await fs.rename(copy, path.join(directory, name));
  }
}
