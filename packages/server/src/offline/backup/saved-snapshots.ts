/**
 * Reads a backup from a directory that holds snapshots but no logs. It loads the newest snapshot,
 * or the snapshot with the requested zxid. It fails if it cannot determine which snapshot is the
 * newest.
 */

import fs from 'node:fs';
import path from 'node:path';
import type { DataDirectories } from '../../config/data-directories.ts';
import type { DataTree } from '../../tree/data-tree.ts';
import { hex } from '../archive/manifest.ts';
import { readSnapshotFile } from '../snapshot-file.ts';
import type { StoredState } from '../stored-history.ts';
import { type CheckedSnapshot, surveyBackup } from './directory-survey.ts';
import { loadSnapshot, type LoadOptions } from './snapshot-backup.ts';

/** Subdirectories that indicate another kind of backup. */
const BACKUP_PARTS = ['version-2', 'data/version-2', 'archive'];
const SERVER_FILE = /^(?:\.|zabra\.|(?:myid|acceptedEpoch|currentEpoch)$)/;

/** Throws if a snapshot is damaged, unless its name rules it out as the one to load. */
export function loadSaved(
  location: string,
  directories: DataDirectories,
  wanted: LoadOptions,
): StoredState {
  const { snapshots, damage } = surveyBackup(directories);
  const { moment } = wanted;
  const [chosen, ...others] = snapshots
    .filter(({ heldZxid }) => moment === null || ('zxid' in moment && moment.zxid === heldZxid))
    .toSorted((a, b) => b.heldZxid - a.heldZxid || Number(!b.fault) - Number(!a.fault));
  if (snapshots.length === 0) throw new Error(`Cannot read "${location}": it has no snapshot`);
  if (chosen === undefined) {
    const held = snapshots.map(({ heldZxid }) => hex(heldZxid)).join(', ');
    const reason = `it has no transaction log, only snapshots at the zxids ${held}`;
    throw new Error(`Cannot read "${location}" at that time or zxid: ${reason}`);
  }
  if (chosen.fault !== null) {
    throw new Error(`Cannot use "${location}": ${chosen.fault}. Specify another snapshot file`);
  }
  const doubt = moment === null ? whyNotNewest(directories.snap, chosen, others) : null;
  if (doubt !== null)
    throw new Error(`Cannot use "${location}": ${doubt}. Specify the path of the backup to use`);
  const stored = loadSnapshot(path.join(directories.snap, chosen.name), wanted);
  return { ...stored, notes: [...stored.notes, ...unread(directories.snap, snapshots)], damage };
}

/** Returns a note for each unrecognized file, which may be a snapshot with a damaged header. */
function unread(directory: string, snapshots: readonly CheckedSnapshot[]): string[] {
  const known = new Set(snapshots.map(({ name }) => name));
  return fs
    .readdirSync(directory, { withFileTypes: true })
    .filter((entry) => !entry.isDirectory() && !known.has(entry.name))
    .filter(({ name }) => !SERVER_FILE.test(name))
    .map(({ name }) => `Not checked: "${name}" is not a snapshot, or its header is damaged`);
}

function whyNotNewest(
  directory: string,
  chosen: CheckedSnapshot,
  others: readonly CheckedSnapshot[],
): string | null {
  const nested = fs
    .readdirSync(directory)
    .find((name) => BACKUP_PARTS.some((part) => fs.existsSync(path.join(directory, name, part))));
  if (nested !== undefined)
    return `it has the snapshot "${chosen.name}" and the backup "${nested}"`;
  const intact = others.filter(({ fault }) => fault === null);
  if (intact.length === 0) return null;
  const treeOf = ({ name }: CheckedSnapshot): DataTree =>
    readSnapshotFile(path.join(directory, name)).tree;
  const tree = treeOf(chosen);
  const own = lastWrite(tree);
  // Another snapshot may have later data: it was since deleted, or a rebuild restarted the zxids.
  const later = intact.find((other) => {
    const otherTree = treeOf(other);
    const { zxid, timeMs } = lastWrite(otherTree);
    if (timeMs <= own.timeMs) return false;
    return zxid <= own.zxid || !descends(tree, otherTree, other.heldZxid);
  });
  if (later === undefined) return null;
  const reason = `"${later.name}" has later data, from a different history`;
  return `"${chosen.name}" has the highest zxid, but ${reason}`;
}

/** Whether the trees share a history: each znode created up to `zxid` is also in `earlier`. */
function descends({ nodes }: DataTree, { nodes: earlier }: DataTree, zxid: number): boolean {
  const times = new Map<number, number>();
  earlier.forEachInSubtree(earlier.root, (ref) => {
    times.set(earlier.czxid(ref), earlier.ctimeMs(ref));
  });
  let isKnown = true;
  nodes.forEachInSubtree(nodes.root, (ref) => {
    const czxid = nodes.czxid(ref);
    if (czxid > 0 && czxid <= zxid) isKnown &&= times.get(czxid) === nodes.ctimeMs(ref);
  });
  return isKnown;
}

function lastWrite({ nodes }: DataTree): { zxid: number; timeMs: number } {
  const last = { zxid: 0, timeMs: 0 };
  nodes.forEachInSubtree(nodes.root, (ref) => {
    if (nodes.mzxid(ref) <= last.zxid) return;
    last.zxid = nodes.mzxid(ref);
    last.timeMs = nodes.mtimeMs(ref);
  });
  return last;
}
