/**
 * Checks the data directories at startup, and creates any that are missing. Startup fails with exit
 * code 3 if a directory or its files are unusable. It also fails if the transaction log directory
 * contains snapshots, or if the snapshot directory contains logs (storage-and-config.md 2). This
 * module does not lock the directories.
 */

import fs from 'node:fs';
import path from 'node:path';
import process from 'node:process';
import {
  ACCEPTED_EPOCH_FILE,
  CURRENT_EPOCH_FILE,
  INTENT_FILE,
  isSegmentName,
  isSnapshotName,
  LOG_MARK,
  NEWEST_LOG_MARK,
  RECEIVED_SNAPSHOT,
  RESTORE_MARK,
  SECRET_FILE,
  SNAPSHOT_TEMPORARY,
  WATERMARK_ASIDE,
  WATERMARK_FILE,
} from '../log/file-names.ts';
import { attempt, orElse } from './attempt.ts';
import { ConfigError, EXIT_DATA_DIRECTORY } from './config-error.ts';
import { makeDurably } from './make-directory.ts';
import { isSameDirectory } from './same-directory.ts';

export interface DataDirectories {
  /** `<dataDir>/version-2`, absolute. */
  readonly snap: string;
  /** `<dataLogDir>/version-2`, absolute. */
  readonly log: string;
}

const VERSION_DIRECTORY = 'version-2';
const OTHERS = fs.constants.S_IRWXO;
const { R_OK, W_OK, X_OK } = fs.constants;
const FIXED_NAMES: ReadonlySet<string> = new Set([
  ACCEPTED_EPOCH_FILE,
  CURRENT_EPOCH_FILE,
  INTENT_FILE,
  LOG_MARK,
  NEWEST_LOG_MARK,
  RECEIVED_SNAPSHOT,
  RESTORE_MARK,
  SECRET_FILE,
  SNAPSHOT_TEMPORARY,
  WATERMARK_ASIDE,
  WATERMARK_FILE,
]);

/**
 * Without `dataLogDir`, logs are stored with the snapshots. If two paths lead to one directory, the
 * result has the same path twice, so that callers can compare the paths as text.
 */
export function dataDirectories(dataDir: string, dataLogDir: string): DataDirectories {
  const snap = path.resolve(dataDir, VERSION_DIRECTORY);
  const log = path.resolve(dataLogDir || dataDir, VERSION_DIRECTORY);
  return { snap, log: isSameDirectory(snap, log) ? snap : log };
}

/** A message if data files were copied next to `version-2` instead of into it; else null. */
export function misplacedHistory({ snap, log }: DataDirectories): string | null {
  const isHistory = (name: string): boolean => isSegmentName(name) || isSnapshotName(name);
  const firstIn = (directory: string): string | undefined => {
    return fs.existsSync(directory) ? fs.readdirSync(directory).find(isHistory) : undefined;
  };
  if (firstIn(snap) !== undefined || firstIn(log) !== undefined) return null;
  for (const directory of new Set([path.dirname(snap), path.dirname(log)])) {
    const found = firstIn(directory);
    if (found === undefined) continue;
    return (
      `"${found}" is in "${directory}" instead of version-2, where the server would find no ` +
      'data. Move the files there, or elsewhere to start without them'
    );
  }
  return null;
}

/**
 * A message if `dataLogDir` was removed from the configuration of a standalone server, and the log
 * was not moved; else null. An ensemble member notices the missing log itself, and repairs it.
 */
export function forgottenLogDirectory({ snap, log }: DataDirectories): string | null {
  if (snap !== log || !fs.existsSync(path.join(snap, LOG_MARK))) return null;
  const showsLog = (name: string): boolean =>
    isSegmentName(name) || name === WATERMARK_FILE || name === NEWEST_LOG_MARK;
  if (fs.readdirSync(snap).some(showsLog)) return null;
  return (
    `"${snap}" has no transaction log, because the server last ran with a separate dataLogDir. ` +
    `Set dataLogDir again, or move the log files here. If the log is lost, remove "${LOG_MARK}" ` +
    'to start from the last snapshot'
  );
}

export function openDataDirectories(directories: DataDirectories, autocreate: boolean): void {
  openOne(directories.log, autocreate);
  openOne(directories.snap, autocreate);
  for (const directory of new Set([directories.log, directories.snap])) checkFiles(directory);
  const forgotten = forgottenLogDirectory(directories);
  if (forgotten !== null) refuse(forgotten);
  const misplaced = misplacedHistory(directories);
  if (misplaced !== null) refuse(misplaced);
  if (directories.log === directories.snap) return;
  refuseFiles(directories.log, 'snapshot.', 'transaction logs');
  refuseFiles(directories.snap, 'log.', 'snapshots');
}

/** The file that lets a server start without data. It is next to the log directory. */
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
  closeToOthers(directory);
}

/** Other users of the machine could read what ACLs protect. The group keeps its access. */
function closeToOthers(directory: string): void {
  const { mode, uid } = fs.statSync(directory);
  // Another user's directory may admit this process only as one of the others.
  if ((mode & OTHERS) === 0 || uid !== process.geteuid?.()) return;
  // Some network file systems have no modes.
  orElse(undefined, () => fs.chmodSync(directory, mode & ~OTHERS));
}

/** Checks that the files that a server reads or overwrites are accessible. */
function checkFiles(directory: string): void {
  for (const entry of fs.readdirSync(directory, { withFileTypes: true })) {
    const file = path.join(directory, entry.name);
    if (entry.isDirectory()) {
      if (!isFileName(entry.name)) continue;
      refuse(`"${file}" is a directory, expected a file; move it away`);
    }
    const isWritten = entry.name === WATERMARK_FILE;
    if (!isServerFile(entry.name) || mayOpen(file, isWritten ? 'r+' : 'r')) continue;
    refuse(`"${file}" cannot be ${isWritten ? 'written' : 'read'}${whoseIs(file)}`);
  }
}

/** Whether a server uses exactly this file name. */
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
    // A running server may have removed it.
    return (error as NodeJS.ErrnoException).code === 'ENOENT';
  }
}

/** Explains the usual cause of inaccessible files: another user once started the server. */
function whoseIs(file: string): string {
  const { uid } = fs.statSync(file);
  const user = process.geteuid?.() ?? uid;
  if (user === uid) return '';
  return `. It belongs to user ${uid}, but this process runs as user ${user}: use chown -R`;
}

function refuseFiles(directory: string, prefix: string, wanted: string): void {
  const found = fs.readdirSync(directory).find((name) => name.startsWith(prefix));
  if (found === undefined) return;
  refuse(`"${directory}" is for ${wanted} but contains "${found}"; check dataDir and dataLogDir`);
}

function refuse(message: string): never {
  throw new ConfigError(`Cannot use the data directories: ${message}`, EXIT_DATA_DIRECTORY);
}

/** Gives the files the parent directory's owner, because root may restore for another user. */
export function giveToOwner({ log, snap }: DataDirectories): void {
  if (process.getuid?.() !== 0) return;
  for (const directory of new Set([log, snap])) {
    const { uid, gid } = fs.statSync(path.dirname(directory));
    for (const name of ['', ...fs.readdirSync(directory, { recursive: true })]) {
      fs.lchownSync(path.join(directory, String(name)), uid, gid);
    }
  }
}
