/** A directory of single saves as a backup. It stands for its newest, if that can be known. */

import fs from 'node:fs';
import path from 'node:path';
import type { DataDirectories } from '../../config/data-directories.ts';
import type { DataTree } from '../../tree/data-tree.ts';
import { hex } from '../archive/manifest.ts';
import type { StoredState } from '../offline/stored-history.ts';
import { readSnapshotFile } from '../tools/snapshot-file.ts';
import { type CheckedSnapshot, surveyBackup } from './directory-survey.ts';
import { loadSnapshot, type Wanted } from './snapshot-backup.ts';

/** What a backup of another kind has in its directory. */
const BACKUP_PARTS = ['version-2', 'data/version-2', 'archive'];

/** A damaged snapshot may be the newest, unless its name is older than the one that is chosen. */
export function loadSaved(
  place: string,
  directories: DataDirectories,
  wanted: Wanted,
): StoredState {
  const { snapshots, damage } = surveyBackup(directories);
  const { moment } = wanted;
  const [chosen, ...others] = snapshots
    .filter(({ heldZxid }) => moment === null || ('zxid' in moment && moment.zxid === heldZxid))
    .toSorted((a, b) => b.heldZxid - a.heldZxid || Number(!b.fault) - Number(!a.fault));
  if (snapshots.length === 0) throw new Error(`Cannot read "${place}": it has no snapshot`);
  if (chosen === undefined) {
    const held = snapshots.map(({ heldZxid }) => hex(heldZxid)).join(', ');
    throw new Error(`Cannot go to that moment in "${place}": without a log it holds only ${held}`);
  }
  if (chosen.fault !== null) {
    throw new Error(`Cannot use "${place}": ${chosen.fault}. To use another snapshot, name it`);
  }
  const doubt = moment === null ? whyNotNewest(directories.snap, chosen, others) : null;
  if (doubt !== null)
    throw new Error(`Cannot use "${place}": ${doubt}. Name the one that you mean`);
  return { ...loadSnapshot(path.join(directories.snap, chosen.name), wanted), damage };
}

function whyNotNewest(
  directory: string,
  chosen: CheckedSnapshot,
  others: readonly CheckedSnapshot[],
): string | null {
  const nested = fs
    .readdirSync(directory)
    .find((name) => BACKUP_PARTS.some((part) => fs.existsSync(path.join(directory, name, part))));
  if (nested !== undefined) return `it has the save "${chosen.name}" and the backup "${nested}"`;
  const intact = others.filter(({ fault }) => fault === null);
  if (intact.length === 0) return null;
  const lastWriteIn = ({ name }: CheckedSnapshot): Write =>
    lastWrite(readSnapshotFile(path.join(directory, name)).tree);
  const own = lastWriteIn(chosen);
  // In one history a lower zxid is never later. The zxids of a rebuilt ensemble start again.
  const later = intact.find((other) => {
    const { zxid, timeMs } = lastWriteIn(other);
    return zxid <= own.zxid && timeMs > own.timeMs;
  });
  if (later === undefined) return null;
  const reason = `"${later.name}" has later data, of another history`;
  return `"${chosen.name}" has the highest zxid, but ${reason}`;
}

interface Write {
  zxid: number;
  timeMs: number;
}

function lastWrite({ nodes }: DataTree): Write {
  const last = { zxid: 0, timeMs: 0 };
  nodes.forEachInSubtree(nodes.root, (ref) => {
    if (nodes.mzxid(ref) <= last.zxid) return;
    last.zxid = nodes.mzxid(ref);
    last.timeMs = nodes.mtimeMs(ref);
  });
  return last;
}
