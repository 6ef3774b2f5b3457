/**
 * The data directories at start: made when missing, refused when they or what is in them cannot be
 * used, or when they hold each other's files (storage-and-config.md 2, exit code 3). Nothing locks
 * them.
 */

import fs from 'node:fs';
import path from 'node:path';
import {
  ACCEPTED_EPOCH_FILE,
  CURRENT_EPOCH_FILE,
  INTENT_FILE,
  isSegmentName,
  isSnapshotName,
  LOG_MARK,
  NEWEST_LOG_MARK,
  RECEIVED_SNAPSHOT,
  SNAPSHOT_TEMPORARY,
  WATERMARK_ASIDE,
  WATERMARK_FILE,
} from '../log/file-names.ts';
import { attempt } from './attempt.ts';
import { ConfigError, EXIT_DATA_DIRECTORY } from './config-error.ts';
import { makeDurably } from './make-directory.ts';

export interface DataDirectories {
  /** `<dataDir>/version-2`, absolute. */
  readonly snap: string;
  /** `<dataLogDir>/version-2`, absolute. */
  readonly log: string;
}

const VERSION_DIRECTORY = 'version-2';
const { R_OK, W_OK, X_OK } = fs.constants;
const FIXED_NAMES: ReadonlySet<string> = new Set([
  ACCEPTED_EPOCH_FILE,
  CURRENT_EPOCH_FILE,
  INTENT_FILE,
  LOG_MARK,
  NEWEST_LOG_MARK,
  RECEIVED_SNAPSHOT,
  SNAPSHOT_TEMPORARY,
  WATERMARK_ASIDE,
  WATERMARK_FILE,
]);

/** Without a directory for logs they are beside the snapshots. */
export function dataDirectories(dataDir: string, dataLogDir: string): DataDirectories {
  return {
    snap: path.resolve(dataDir, VERSION_DIRECTORY),
    log: path.resolve(dataLogDir || dataDir, VERSION_DIRECTORY),
  };
}

/** A history that a copy has put beside `version-2` and not into it, as a sentence; or null. */
export function misplacedHistory({ snap, log }: DataDirectories): string | null {
  const isHistory = (name: string): boolean => isSegmentName(name) || isSnapshotName(name);
  const firstIn = (directory: string): string | undefined => {
    return fs.existsSync(directory) ? fs.readdirSync(directory).find(isHistory) : undefined;
  };
  if (firstIn(snap) !== undefined || firstIn(log) !== undefined) return null;
  for (const directory of new Set([path.dirname(snap), path.dirname(log)])) {
    const found = firstIn(directory);
    if (found !== undefined) return `"${found}" lies in "${directory}", not in its version-2`;
  }
  return null;
}

export function openDataDirectories(directories: DataDirectories, autocreate: boolean): void {
  openOne(directories.log, autocreate);
  openOne(directories.snap, autocreate);
  for (const directory of new Set([directories.log, directories.snap])) checkFiles(directory);
  if (directories.log === directories.snap) return;
  refuseFiles(directories.log, 'snapshot.', 'transaction logs');
  refuseFiles(directories.snap, 'log.', 'snapshots');
}

/** The file that lets a server without history begin; it stands beside the log directory. */
export function initializeMarkerPath(directories: DataDirectories): string {
  return path.join(path.dirname(directories.log), 'initialize');
}

/** Whether a server has ever written anything there. */
export function hasHistory(directories: DataDirectories): boolean {
  const names = [...fs.readdirSync(directories.snap), ...fs.readdirSync(directories.log)];
  return names.some((name) => /^(snapshot|log)\.|^(current|accepted)Epoch$/.test(name));
}

function openOne(directory: string, autocreate: boolean): void {
  if (!fs.existsSync(directory)) {
    if (!autocreate) {
      refuse(`"${directory}" does not exist, and zookeeper.datadir.autocreate is false`);
    }
    const what = `Cannot use the data directories: "${directory}" cannot be created`;
    attempt(what, () => makeDurably(directory), EXIT_DATA_DIRECTORY);
  }
  try {
    fs.accessSync(directory, R_OK | W_OK | X_OK);
    fs.readdirSync(directory);
  } catch (error) {
    refuse(`"${directory}" cannot be written: ${(error as Error).message}${whoseIs(directory)}`);
  }
}

/** What stands in the way of files that a server reads, or writes under that name. */
function checkFiles(directory: string): void {
  for (const entry of fs.readdirSync(directory, { withFileTypes: true })) {
    const file = path.join(directory, entry.name);
    if (entry.isDirectory()) {
      if (!isFileName(entry.name)) continue;
      refuse(`"${file}" is a directory, wanted a file; move it away`);
    }
    const isWritten = entry.name === WATERMARK_FILE;
    if (!isServerFile(entry.name) || mayOpen(file, isWritten ? 'r+' : 'r')) continue;
    refuse(`"${file}" cannot be ${isWritten ? 'written' : 'read'}${whoseIs(file)}`);
  }
}

/** Whether a server gives a file this very name. */
function isFileName(name: string): boolean {
  const isNumbered = /^(log|snapshot)\.[0-9a-f]+$/.test(name);
  return isNumbered || FIXED_NAMES.has(name.replace(/\.tmp$/, ''));
}

function isServerFile(name: string): boolean {
  return isSegmentName(name) || isSnapshotName(name) || FIXED_NAMES.has(name);
}

function mayOpen(file: string, flags: string): boolean {
  try {
    fs.closeSync(fs.openSync(file, flags));
    return true;
  } catch (error) {
    // A server that runs may have taken it away.
    return (error as NodeJS.ErrnoException).code === 'ENOENT';
  }
}

/** The usual reason for files that cannot be used: a server was started by another user once. */
function whoseIs(file: string): string {
  const { uid } = fs.statSync(file);
  const user = process.geteuid?.() ?? uid;
  if (user === uid) return '';
  return `. It belongs to user ${uid}, and this is user ${user}: give it the files (chown -R)`;
}

function refuseFiles(directory: string, prefix: string, wanted: string): void {
  const found = fs.readdirSync(directory).find((name) => name.startsWith(prefix));
  if (found === undefined) return;
  refuse(`"${directory}" is for ${wanted} and holds "${found}"; check dataDir and dataLogDir`);
}

function refuse(message: string): never {
  throw new ConfigError(`Cannot use the data directories: ${message}`, EXIT_DATA_DIRECTORY);
}
