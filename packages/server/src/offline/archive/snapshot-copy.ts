/**
 * Copies a snapshot into the archive of a scheduled backup, and checks it for damage. The backup
 * runs its own observer to receive the ensemble's data, and the snapshot comes from that observer's
 * data directory.
 */

import fs from 'node:fs';
import path from 'node:path';
import type { DiskReader } from '../../log/disk.ts';
import { SnapshotFileCheck } from '../../log/file-checks.ts';
import { snapshotName } from '../../log/file-names.ts';
import { END_BYTES } from '../../log/snapshot-format.ts';
import { HashedFile } from './hashed-file.ts';
import { type ArchivedSnapshot, pathOf, type Range } from './manifest.ts';

const CHUNK_BYTES = 1 << 20;

/** Throws if the snapshot is damaged, without leaving a copy. */
export function copySnapshot(
  work: DiskReader,
  directory: string,
  zxid: number,
  timeMs: number,
): ArchivedSnapshot {
  const name = snapshotName(zxid);
  const target = path.join(directory, name);
  const file = new HashedFile(target);
  const check = new SnapshotFileCheck(work, name, true);
  try {
    const size = work.sizeBytes('snap', name);
    for (let at = 0; at < size; at += CHUNK_BYTES) {
      const chunk = new Uint8Array(Math.min(CHUNK_BYTES, size - at));
      work.read('snap', name, at, chunk);
      check.push(chunk);
      file.append(chunk);
    }
    check.end();
    if (check.fault !== null) throw new Error(`Cannot archive "${name}": ${check.fault}`);
    return { name, ...file.sync(), zxid, timeMs };
  } catch (error) {
    fs.rmSync(target, { force: true });
    throw error;
  } finally {
    file.close();
  }
}

/** Whether the range ends with a snapshot that the recorder still has. Compares trailing bytes. */
export function hasLastSnapshot(work: DiskReader, archive: string, range: Range): boolean {
  const snapshot = range.snapshots.at(-1) as ArchivedSnapshot;
  const { name, bytes, zxid } = snapshot;
  const file = pathOf(archive, range, snapshot);
  if (zxid !== range.lastZxid || work.sizeBytes('snap', name) !== bytes) return false;
  if (!fs.existsSync(file)) return false;
  const [ours, theirs] = [Buffer.alloc(END_BYTES), Buffer.alloc(END_BYTES)];
  work.read('snap', name, bytes - END_BYTES, theirs);
  const fd = fs.openSync(file, 'r');
  try {
    fs.readSync(fd, ours, 0, END_BYTES, bytes - END_BYTES);
  } finally {
    fs.closeSync(fd);
  }
  return ours.equals(theirs);
}
