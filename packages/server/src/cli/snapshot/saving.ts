/**
 * `zabra snapshot save`: saves one snapshot from running servers or from another backup, or starts
 * a scheduled backup.
 */

import fs from 'node:fs';
import path from 'node:path';
import { orElse } from '../../config/attempt.ts';
import { makePrivateDirectory } from '../../host/new-file.ts';
import { snapshotName } from '../../log/file-names.ts';
import { archiveAt } from '../../offline/archive/archive-layout.ts';
import { hex } from '../../offline/archive/manifest.ts';
import { loadBackup } from '../../offline/backup/backup.ts';
import type { LoadOptions } from '../../offline/backup/snapshot-backup.ts';
import { writeSnapshot } from '../../offline/backup/snapshot-output.ts';
import { readSnapshotFile } from '../../offline/snapshot-file.ts';
import type { StoredState } from '../../offline/stored-history.ts';
import { Deadline } from '../../remote/deadline.ts';
import { takeCopy } from '../../remote/recorder/following.ts';
import { checkOutputName } from '../tree/output-name.ts';
import { insideFile, isExistingFile, isNamedAsFile } from '../tree/location.ts';
import { record, type ScheduleFlags } from './schedule.ts';

export interface SaveFlags extends Omit<ScheduleFlags, 'schedule'>, LoadOptions {
  readonly schedule?: number;
}

type Print = (line: string) => void;

export async function save(
  from: string,
  to: string,
  flags: SaveFlags,
  print: Print,
): Promise<void> {
  const { schedule } = flags;
  const isStored = isExistingFile(from);
  checkOutputName(to, true);
  const refuse = (reason: string): never => {
    throw new Error(`Cannot save "${from}": ${reason}`);
  };
  if (!isStored && insideFile(from) !== null) refuse('to save a subtree, use "zabra tree export"');
  if (!isStored && (/^[./]/.test(from) || isNamedAsFile(from))) refuse('there is no such file');
  if (!isStored && (flags.moment !== null || flags.timeline !== undefined)) {
    refuse('--at and --timeline require a backup or a data directory, not running servers');
  }
  if (isStored && (flags.id !== undefined || flags.config !== '')) {
    print('Ignoring --id and --config: they apply only to running servers');
  }
  if (!isStored && from.includes('/')) print('Ignoring the chroot: a backup holds the whole tree');
  if (schedule !== undefined) {
    if (isStored || to === '-') refuse('--schedule needs running servers and a directory');
    await record(from, to, { ...flags, schedule });
    return;
  }
  const { state, notes, damage } = isStored
    ? await loadBackup(from, flags)
    : await copyOfServers(from, flags, print);
  for (const line of [...damage.map((text) => `Warning: ${text}`), ...notes]) print(line);
  const zxid = state.lastProcessedZxid;
  const file = fileFor(to, zxid);
  if (file !== to && hasOtherState(file, state)) {
    refuse(`"${file}" exists with the same zxid but different data. Choose another directory`);
  }
  await writeSnapshot(file, state);
  print(`Saved ${hex(zxid)}, ${state.database.tree.nodes.count} znodes, to "${file}"`);
}

function fileFor(to: string, zxid: number): string {
  const isDirectory = to.endsWith('/') || fs.statSync(to, { throwIfNoEntry: false })?.isDirectory();
  if (isDirectory !== true) return to;
  if (archiveAt(to) !== null) {
    throw new Error(`Cannot save into "${to}": it holds a scheduled backup. Use another directory`);
  }
  makePrivateDirectory(to);
  return path.join(to, snapshotName(zxid));
}

/** Compares digests, because a rebuilt ensemble reuses zxids. A damaged file may be replaced. */
function hasOtherState(file: string, state: StoredState['state']): boolean {
  const ours = state.digest();
  const theirs = orElse(null, () => readSnapshotFile(file).state.digest());
  return theirs !== null && (theirs.hi !== ours.hi || theirs.lo !== ours.lo);
}

async function copyOfServers(
  servers: string,
  flags: SaveFlags,
  print: Print,
): Promise<StoredState> {
  const deadline = new Deadline(flags.timeout * 1000, print);
  deadline.giveUpOnSignals();
  if (!servers.includes(':')) print(`There is no file "${servers}". Trying it as a server address`);
  return await takeCopy(servers, flags, deadline).finally(() => deadline.end());
}
