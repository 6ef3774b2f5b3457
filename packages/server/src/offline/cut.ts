/**
 * Loads a server's data as it was at a chosen zxid or time, without changing any file. To do so, it
 * gives the server's startup code a file reader that hides all later transactions.
 *
 * The reader also hides `zabra.watermark`, the file that records how far the log was synced. If the
 * startup code saw that file, it would report the hidden transactions as lost.
 */

import { ZXID_MAX, ZXID_NONE, zxidFromHex } from '@zabra/protocol';
import { parseTime } from '../host/time-text.ts';
import type { DiskDirectory, DiskReader } from '../log/disk.ts';
import {
  isSegmentName,
  isSnapshotName,
  LOG_MARK,
  WATERMARK_FILE,
  zxidOfSegmentName,
  zxidOfSnapshotName,
} from '../log/file-names.ts';
import { txnTimeMs } from '../log/log-entry.ts';
import { RECORD_BYTES_MAX, SegmentReader } from '../log/segment-reader.ts';
import { listSegments } from '../log/survey.ts';

/** A zxid, or ms since 1970. */
export type Moment = { readonly zxid: number } | { readonly timeMs: number };

export interface Cut {
  /** The zxid and time of the last transaction that is kept. */
  readonly zxid: number;
  readonly timeMs: number;
  /** The log file of that transaction, and the offset of its end. */
  readonly segment: string;
  readonly bytes: number;
}

/** Parses a zxid such as `0x1f`, or a time in a format that `parseTime` accepts. */
export function parseMoment(text: string, nowMs = Date.now()): Moment {
  const hex = /^0x0*([0-9a-f]{1,14})$/i.exec(text)?.[1];
  if (hex !== undefined && zxidFromHex(hex) < ZXID_MAX) return { zxid: zxidFromHex(hex) };
  const timeMs = parseTime(text, nowMs);
  if (typeof timeMs === 'number') return { timeMs };
  const expected = 'Expected 2026-12-24T10:00:05Z, 10:00:05, or a zxid such as 0x1f';
  throw new Error(`Cannot use the time or zxid "${text}": ${timeMs}. ${expected}`);
}

/** Returns null if the whole log is newer; an earlier snapshot may then match. */
export function findCut(reader: DiskReader, moment: Moment): Cut | null {
  for (const { name, zxid } of listSegments(reader).toReversed()) {
    if ('zxid' in moment && zxid > moment.zxid) continue;
    const cut = lastIn(reader, name, moment);
    if (cut !== null) return cut;
  }
  return null;
}

/** For a point before the log begins: keeps everything before its first transaction. */
export function cutBeforeLog(reader: DiskReader, moment: Moment): Cut {
  const before = (firstAfter(reader, ZXID_NONE)?.zxid ?? ZXID_MAX) - 1;
  const [zxid, timeMs] = 'zxid' in moment ? [moment.zxid, Infinity] : [before, moment.timeMs];
  return { zxid, timeMs, segment: '', bytes: 0 };
}

/** The first transaction after a zxid, or null. */
export function firstAfter(reader: DiskReader, zxid: number): Cut | null {
  for (const { name } of listSegments(reader)) {
    for (const entry of entriesOf(reader, name)) if (entry.zxid > zxid) return entry;
  }
  return null;
}

function lastIn(reader: DiskReader, name: string, moment: Moment): Cut | null {
  let cut: Cut | null = null;
  for (const entry of entriesOf(reader, name)) {
    const isWanted = 'zxid' in moment ? entry.zxid <= moment.zxid : entry.timeMs <= moment.timeMs;
    if (isWanted) cut = entry;
  }
  return cut;
}

function* entriesOf(reader: DiskReader, name: string): Generator<Cut, void, void> {
  const segment = new SegmentReader(reader, RECORD_BYTES_MAX);
  segment.open(name);
  while (segment.next() === 'entry') {
    const { buffer, start, zxid, position: bytes } = segment;
    yield { zxid, timeMs: txnTimeMs(buffer, start), segment: name, bytes };
  }
}

export class CutReader implements DiskReader {
  readonly decompressors: DiskReader['decompressors'];
  readonly #base: DiskReader;
  readonly #cut: Cut;
  readonly #snapshotZxidMax: number;

  /** Snapshots above `snapshotZxidMax` are hidden as well. */
  constructor(base: DiskReader, cut: Cut, snapshotZxidMax: number) {
    this.#base = base;
    this.decompressors = base.decompressors;
    this.#cut = cut;
    this.#snapshotZxidMax = Math.min(cut.zxid, snapshotZxidMax);
  }

  list(directory: DiskDirectory): string[] {
    return this.#base.list(directory).filter((name) => !this.#isHidden(name));
  }

  sizeBytes(directory: DiskDirectory, name: string): number {
    if (this.#isHidden(name)) return -1;
    const bytes = this.#base.sizeBytes(directory, name);
    return name === this.#cut.segment ? Math.min(bytes, this.#cut.bytes) : bytes;
  }

  read(directory: DiskDirectory, name: string, position: number, target: Uint8Array): number {
    const count = Math.min(target.length, this.sizeBytes(directory, name) - position);
    if (count <= 0) return 0;
    return this.#base.read(directory, name, position, target.subarray(0, count));
  }

  #isHidden(name: string): boolean {
    if (name === WATERMARK_FILE || name === LOG_MARK) return this.#cut.zxid !== ZXID_MAX;
    if (isSnapshotName(name)) return zxidOfSnapshotName(name) > this.#snapshotZxidMax;
    return isSegmentName(name) && zxidOfSegmentName(name) > this.#cut.zxid;
  }
}
