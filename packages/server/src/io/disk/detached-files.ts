/**
 * Protects data files against delayed writes from another machine, by replacing each file with a
 * copy. On a shared disk, the previous holder of the directory lock may have started a write just
 * before losing access to the disk. That write may reach the disk hours later. By then, the server
 * uses only the copy. The delayed write changes the old file and does no harm.
 */

import fs from 'node:fs/promises';
import path from 'node:path';
import { isSegmentName, WATERMARK_FILE, zxidOfSegmentName } from '../../log/file-names.ts';
import { CREATING_PREFIX } from './disk-channel.ts';

/** The newest log, and the next one if it was about to be made. */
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
