/**
 * `zabra cleanup`: purges old snapshots and logs immediately. It takes the arguments of Apache's
 * PurgeTxnLog: `dataLogDir [snapDir] -n count` (operations.md 5.3). It selects the same files as
 * autopurge. Like autopurge, it is safe while a server is running.
 */

import fs from 'node:fs';
import path from 'node:path';
import process from 'node:process';
import { ZXID_MAX } from '@zabra/protocol';
import { dateText } from '../config/calendar.ts';
import { ConfigError } from '../config/config-error.ts';
import { readConfiguration } from '../config/configuration.ts';
import { dataDirectories } from '../config/data-directories.ts';
import type { FileReader } from '../io/disk/file-reader.ts';
import { checkFile, SnapshotFileCheck } from '../log/file-checks.ts';
import { planPurge, RETAIN_COUNT_MIN } from '../log/retention.ts';
import { passesQuickTest } from '../log/snapshot-source.ts';
import { surveyDirectories } from '../log/survey.ts';
import { readWatermark } from '../log/watermark.ts';
import { withReader } from '../offline/with-reader.ts';

const USAGE =
  'Usage:\n' +
  'zkCleanup.sh [dataLogDir [snapDir]] -n count\n' +
  'zabra cleanup [--config zoo.cfg] [dataLogDir [snapDir]] -n count\n' +
  '\tdataLogDir -- path to the txn log directory\n' +
  '\tsnapDir -- path to the snapshot directory\n' +
  `\tcount -- the number of old snaps/logs you want to keep, value should be greater than or ` +
  `equal to ${RETAIN_COUNT_MIN}\n`;

const EXIT_FAILED = 1;

export function runCleanup(args: readonly string[]): void {
  let where = '';
  try {
    const wanted = parse(withDirectories(args));
    if (wanted !== null) {
      where = ` "${wanted.snapDir}" and "${wanted.logDir}"`;
      purge(wanted.snapDir, wanted.logDir, wanted.count);
      return;
    }
    process.stderr.write(USAGE);
  } catch (error) {
    process.stderr.write(`Cannot clean up${where}: ${(error as Error).message}\n`);
  }
  process.exitCode = EXIT_FAILED;
}

/** `--config FILE` may come first; it supplies the directories if the arguments have none. */
function withDirectories(args: readonly string[]): readonly string[] {
  const [option, file = '', ...words] = args;
  if (option !== '--config') return args;
  if (words[0] !== '-n') return words;
  const { values } = readConfiguration([file], process.env);
  const dataDir = values.get('dataDir');
  if (dataDir === '') throw new ConfigError(`dataDir is not set in "${file}"`);
  return [values.get('dataLogDir') || dataDir, dataDir, ...words];
}

/**
 * Returns null for invalid arguments. Commander is not suitable here: Apache's arguments are
 * positional, and commander would read a directory named `-new` as `-n ew`.
 */
function parse(args: readonly string[]) {
  const at = args.indexOf('-n');
  const count = Number(/^[0-9]{1,9}$/.exec(args[at + 1] ?? '')?.[0] ?? 0);
  const [logDir, snapDir = logDir, ...more] = args.slice(0, at);
  if (at < 1 || args.length !== at + 2 || logDir === undefined || more.length > 0) return null;
  return count < RETAIN_COUNT_MIN ? null : { logDir, snapDir: snapDir ?? logDir, count };
}

/** Deletes everything except the newest snapshots and the logs that they need. */
function purge(snapDir: string, logDir: string, count: number): void {
  const directories = dataDirectories(snapDir, logDir);
  // A missing directory is an error, because its name was probably misspelled.
  for (const directory of [directories.snap, directories.log]) fs.readdirSync(directory);
  withReader(directories, (reader) => {
    const counted = planPurge(reader, count, ZXID_MAX);
    if (counted.snapshotNames.length + counted.segmentNames.length === 0) return;
    const { snapshotNames, segmentNames } = planPurge(reader, count, newestWholeZxid(reader));
    // Delete snapshots first, so that none is ever left without its log files.
    for (const name of snapshotNames) remove(path.join(directories.snap, name));
    for (const name of segmentNames) remove(path.join(directories.log, name));
  });
}

/**
 * Older files may be the only intact copy, so they are deleted only if a newer snapshot is intact.
 */
function newestWholeZxid(reader: FileReader): number {
  const ownSinceZxid = readWatermark(reader)?.ownSinceZxid ?? ZXID_MAX;
  for (const { name, zxid } of surveyDirectories(reader).snapshots) {
    // A server may be writing it.
    if (!passesQuickTest(reader, name)) continue;
    const check = new SnapshotFileCheck(reader, name, zxid >= ownSinceZxid - 1);
    const fault = checkFile(reader, 'snap', name, check);
    if (fault === null) return zxid;
    process.stderr.write(`"${name}" is damaged: ${fault}. Keeping an older snapshot instead\n`);
  }
  throw new Error('no snapshot is intact, so nothing was removed. Run "zabra doctor"');
}

function remove(file: string): void {
  process.stdout.write(`Removing file: ${dateText(fs.statSync(file).mtimeMs)}\t${file}\n`);
  fs.rmSync(file);
}
