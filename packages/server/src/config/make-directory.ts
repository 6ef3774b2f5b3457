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
import process from 'node:process';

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

/** The `statfs` types of proc, sysfs and devpts, where even root cannot create a directory. */
const KERNEL_FILE_SYSTEMS: readonly number[] = [0x9fa0, 0x62656572, 0x1cd1];

/** Why `makeDirectory` would fail for a missing directory, or null. Changes nothing. */
export function whyUncreatable(directory: string): string | null {
  try {
    let existing = directory;
    while (fs.lstatSync(existing, { throwIfNoEntry: false }) === undefined) {
      if (existing === path.dirname(existing)) break;
      existing = path.dirname(existing);
    }
    if (!fs.statSync(existing).isDirectory()) return `"${existing}" is not a directory`;
    fs.accessSync(existing, fs.constants.W_OK | fs.constants.X_OK);
    const isKernel = KERNEL_FILE_SYSTEMS.includes(fs.statfsSync(existing).type);
    return isKernel ? `the file system of "${existing}" does not store files` : null;
  } catch (error) {
    return (error as Error).message;
  }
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
  } catch (error) {
    if (!(lacksDirectorySync(error) && fs.fstatSync(fd).isDirectory())) throw error;
  } finally {
    fs.closeSync(fd);
  }
}

/** Whether the sync of a directory failed because Windows has no such call. */
export function lacksDirectorySync(error: unknown): boolean {
  return process.platform === 'win32' && (error as NodeJS.ErrnoException).code === 'EPERM';
}
