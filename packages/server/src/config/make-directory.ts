/**
 * Creates a directory and its missing parents. The operating system chooses their mode and group,
 * so the umask applies. On a Kubernetes volume with `fsGroup`, the new directories inherit the
 * volume's group.
 *
 * This code creates the directories one at a time. Node's recursive mkdir is not used, because it
 * loops forever if mkdir keeps failing with ENOENT. That happens in `/proc`, for example.
 */

import fs from 'node:fs';
import path from 'node:path';

/** Returns the directories that were created, outermost first. Throws the system's error. */
export function makeDirectory(directory: string): readonly string[] {
  if (fs.statSync(directory, { throwIfNoEntry: false })?.isDirectory() === true) return [];
  const parent = path.dirname(directory);
  const above = parent === directory ? [] : makeDirectory(parent);
  try {
    fs.mkdirSync(directory);
  } catch (error) {
    // Another server on the same volume may have just created it.
    if (fs.statSync(directory, { throwIfNoEntry: false })?.isDirectory() !== true) throw error;
    return above;
  }
  return [...above, directory];
}

/** Like `makeDirectory`, but syncs the new entries so that they survive a crash. */
export function makeDurably(directory: string): void {
  for (const made of makeDirectory(directory)) syncPath(path.dirname(made));
}

/**
 * Syncs a file, or the entries of a directory. A directory that is writable but not readable cannot
 * be synced, which is not an error.
 */
export function syncPath(file: string): void {
  let fd = -1;
  try {
    fd = fs.openSync(file, 'r');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EACCES') return;
    throw error;
  }
  try {
    fs.fsyncSync(fd);
  } finally {
    fs.closeSync(fd);
  }
}
