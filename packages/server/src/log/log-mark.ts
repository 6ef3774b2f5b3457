/**
 * Marks: small files in the snapshot directory that outlive the loss of the log and its watermark.
 * Without them, an old snapshot would pass for the whole history.
 *
 *   zabra.newest-log     in an ensemble: a side record with the zxid of the newest log file
 *   zabra.log-elsewhere  with two directories: the watermark's sequence when that file began
 *   zabra.diverged       text: why the other members have found this history wrong
 */

import { utf8Decode, utf8Encode, ZXID_NONE } from '@zabra/protocol';
import type { DiskReader } from './disk.ts';
import type { DiskPort } from './disk-port.ts';
import { DIVERGED_MARK, LOG_MARK, NEWEST_LOG_MARK } from './file-names.ts';
import { type RecordKind, readRecord, writeRecord } from './side-record.ts';

const BYTES_MAX = 512;
const RECORD: RecordKind = { magic: 0x5a424e4c, version: 1, oldestReader: 1 };

/** Call both only after the log file exists: a crash before that has lost nothing. */
export function markLog(port: DiskPort, sequence: number): void {
  port.replace('snap', LOG_MARK, utf8Encode(`${sequence}\n`), nothing);
}

export function markNewestLog(port: DiskPort, zxid: number): void {
  const record = writeRecord(RECORD, (w) => w.zxid(zxid));
  port.replace('snap', NEWEST_LOG_MARK, record, nothing);
}

export function markDiverged(port: DiskPort, reason: string, onDone: () => void): void {
  port.replace('snap', DIVERGED_MARK, utf8Encode(`${reason}\n`), onDone);
}

/** 0 if there is none. */
export function readLogMark(reader: DiskReader): number {
  return Number.parseInt(readText(reader, LOG_MARK) ?? '', 10) || 0;
}

/** ZXID_NONE if there is none, or if it is damaged. */
export function readNewestLog(reader: DiskReader): number {
  const bytes = readBytes(reader, NEWEST_LOG_MARK);
  return (bytes === null ? null : readRecord(RECORD, bytes, 0))?.zxid() ?? ZXID_NONE;
}

/** Null if there is none. */
export function readDiverged(reader: DiskReader): string | null {
  return readText(reader, DIVERGED_MARK)?.trim() ?? null;
}

function readText(reader: DiskReader, name: string): string | null {
  const bytes = readBytes(reader, name);
  return bytes === null ? null : utf8Decode(bytes, 0, bytes.length);
}

function readBytes(reader: DiskReader, name: string): Uint8Array | null {
  if (reader.sizeBytes('snap', name) < 0) return null;
  const bytes = new Uint8Array(BYTES_MAX);
  return bytes.subarray(0, reader.read('snap', name, 0, bytes, 0, BYTES_MAX));
}

function nothing(): void {}
