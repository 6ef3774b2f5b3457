/**
 * Damages the real files of a running or stopped member. As in the simulation, damage to a log
 * starts below the watermark, because beyond it damage is indistinguishable from a torn write.
 */

import fs from 'node:fs';
import path from 'node:path';
import type { Prng } from '@zabra/protocol';
import { FileReader } from '#server/io/disk/file-reader.js';
import { isSegmentName, isSnapshotName, WATERMARK_FILE } from '#server/log/file-names.js';
import { SegmentReader } from '#server/log/segment-reader.js';
import { surveyDirectories } from '#server/log/survey.js';
import { readWatermark } from '#server/log/watermark.js';

const KINDS = ['flipped bit', 'zeroed block', 'misdirected block', 'truncated', 'deleted'] as const;
const SIDE_FILES = ['acceptedEpoch', 'currentEpoch', WATERMARK_FILE, 'zabra.newest-log'];
const BLOCK_BYTES = 4096;
const SIDE_RECORD_BYTES = 128;

/** Returns a description of the damage; null if no file qualified or a purge removed it first. */
export function damageOneFile(directory: string, prng: Prng): string | null {
  const reader = new FileReader({ log: directory, snap: directory });
  try {
    const { segments, snapshots } = surveyDirectories(reader);
    const slot = readWatermark(reader);
    const accepted = Number(fs.readFileSync(path.join(directory, 'acceptedEpoch'), 'latin1'));
    const isInForce =
      slot?.segmentZxid === segments.at(-1)?.zxid && accepted <= (slot?.acceptedEpochMax ?? -1);
    if (slot === null || !isInForce) return null;
    const files = [...segments.slice(-3), ...segments.slice(-2), ...snapshots.slice(0, 2)];
    const name = prng.pick([...files.map((file) => file.name), prng.pick(SIDE_FILES)]);
    const limit = limitOf(reader, name, slot.syncedZxid);
    if (limit <= 0) return null;
    const [kind, position] = [prng.pick(KINDS), prng.below(limit)];
    const stray = fs.readFileSync(path.join(directory, prng.pick(files).name));
    strike(path.join(directory, name), kind, position, stray);
    return `${name}: ${kind} at ${position}`;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null;
    throw error;
  } finally {
    reader.close();
  }
}

function limitOf(reader: FileReader, name: string, syncedZxid: number): number {
  if (isSnapshotName(name)) return reader.sizeBytes('snap', name);
  if (!isSegmentName(name)) return Math.min(reader.sizeBytes('snap', name), SIDE_RECORD_BYTES);
  const segment = new SegmentReader(reader, 1 << 20);
  segment.open(name);
  let limit = 0;
  while (segment.next() === 'entry' && segment.zxid <= syncedZxid) limit = segment.position;
  return limit;
}

function strike(file: string, kind: (typeof KINDS)[number], position: number, stray: Buffer): void {
  if (kind === 'deleted') return fs.rmSync(file);
  if (kind === 'truncated') return fs.truncateSync(file, position);
  const fd = fs.openSync(file, 'r+');
  try {
    const start = kind === 'flipped bit' ? position : position - (position % BLOCK_BYTES);
    const length =
      kind === 'flipped bit' ? 1 : Math.min(BLOCK_BYTES, fs.fstatSync(fd).size - start);
    const bytes = Buffer.alloc(Math.max(0, length));
    if (kind === 'misdirected block') stray.copy(bytes);
    if (kind === 'flipped bit') {
      fs.readSync(fd, bytes, 0, 1, start);
      bytes[0] = (bytes[0] ?? 0) ^ 1;
    }
    fs.writeSync(fd, bytes, 0, bytes.length, start);
  } finally {
    fs.closeSync(fd);
  }
}
