/**
 * Defines the subdirectories of a backup made with `zabra snapshot save --schedule`:
 * - `archive` holds the backup itself.
 * - `version-2` is the working directory of the observer process that fetches the ensemble's data.
 * - `earlier` holds an old-format backup, if Zabra 0.2.0 left one in `version-2`.
 */

import fs from 'node:fs';
import path from 'node:path';
import { syncPath } from '../../config/make-directory.ts';
import { lockData } from '../../host/data-lock.ts';
import { makePrivateDirectory } from '../../host/new-file.ts';
import { MANIFEST_FILE } from './manifest.ts';

const ARCHIVE = 'archive';
const EARLIER = 'earlier';
const WORK = 'version-2';
/** Records that an archive existed, so that the working files are never mistaken for the backup. */
export const MARK_FILE = 'zabra.archived';

/** Returns the archive directory, which is `location` or a subdirectory of it, or null. */
export function archiveAt(location: string): string | null {
  const isArchive = (directory: string): boolean =>
    fs.existsSync(path.join(directory, MANIFEST_FILE));
  const inside = path.join(location, ARCHIVE);
  if (isArchive(inside) || fs.existsSync(path.join(location, MARK_FILE))) return inside;
  return isArchive(location) ? location : null;
}

export function earlierBackupOf(archive: string): string | null {
  const earlier = path.join(archive, '..', EARLIER);
  return fs.existsSync(path.join(earlier, WORK)) ? earlier : null;
}

export function workOf(directory: string): string {
  return path.resolve(directory, WORK);
}

/** Prepares a scheduled backup's directory and returns its archive. Throws if a server owns it. */
export async function prepareDirectory(
  directory: string,
  print: (line: string) => void,
): Promise<string> {
  makePrivateDirectory(directory);
  const archive = path.join(directory, ARCHIVE);
  if (fs.existsSync(path.join(archive, MANIFEST_FILE))) return archive;
  if (fs.existsSync(path.join(directory, MARK_FILE))) {
    const reason =
      'the backup manifest is missing. Restore archive/manifest.json, or use another directory';
    throw new Error(`Cannot save backups in "${directory}": ${reason}`);
  }
  const servers =
    /^(?:myid|version-2|conf|zoo\.cfg|manifest\.json|zabra\.lock|currentEpoch|log\..+)$/;
  const found = fs.readdirSync(directory).find((name) => servers.test(name));
  if (found !== undefined && !isRecorders(directory)) {
    const reason = `"${found}" is not part of a scheduled backup. Specify an empty directory`;
    throw new Error(`Cannot save backups in "${directory}": ${reason}`);
  }
  if (fs.existsSync(workOf(directory)) && !fs.existsSync(archive))
    await keepEarlier(directory, print);
  makePrivateDirectory(archive);
  return archive;
}

/** Call this once the archive has its manifest. */
export function markArchived(directory: string): void {
  fs.writeFileSync(path.join(directory, MARK_FILE), '', { flush: true });
}

/** Whether the directory belongs to a backup's observer, judging by settings that no member has. */
function isRecorders(directory: string): boolean {
  const file = path.join(directory, 'conf/zoo.cfg');
  if (!fs.existsSync(file)) return false;
  const text = fs.readFileSync(file, 'utf8');
  return /^zabra\.healthPort=0$/m.test(text) && /^admin\.snapshot\.intervalInMS=0$/m.test(text);
}

async function keepEarlier(directory: string, print: (line: string) => void): Promise<void> {
  const work = workOf(directory);
  // The earlier release may still be recording.
  await (await lockData({ log: work, snap: work }, { log: print, onLost: print })).release();
  const earlier = path.join(directory, EARLIER);
  makePrivateDirectory(earlier);
  fs.renameSync(work, path.join(earlier, WORK));
  for (const changed of [earlier, directory]) syncPath(changed);
  print(`Moved a backup made by an earlier release to "${earlier}". Zabra never deletes it`);
}
