/**
 * Encodes and reads `zabra.restored`, which gives a restored snapshot its history ID until the
 * server has a log and a watermark (ADR 68). It is a record in the format of `side-record.ts`:
 *
 *   payload = zxid snapshot, long historyId
 */

import { type DiskReader, readFileStart } from './disk.ts';
import { RESTORE_MARK } from './file-names.ts';
import { type RecordKind, readRecord, writeRecord } from './side-record.ts';
import type { Survey } from './survey.ts';

const BYTES_MAX = 512;
/** "ZBRS" */
const RECORD: RecordKind = { magic: 0x5a425253, version: 1, oldestReader: 1 };

export function encodeRestoreMark(zxid: number, historyId: number): Uint8Array {
  return writeRecord(RECORD, (w) => {
    w.zxid(zxid);
    w.number(historyId);
  });
}

/** Returns 0 unless the marked snapshot is the newest data file. */
export function readRestoredId(reader: DiskReader, { snapshots, segments }: Survey): number {
  const bytes = readFileStart(reader, RESTORE_MARK, BYTES_MAX);
  const r = bytes === null ? null : readRecord(RECORD, bytes, 0);
  if (r === null) return 0;
  const markedZxid = r.zxid();
  const isNewest =
    snapshots[0]?.zxid === markedZxid && segments.every(({ zxid }) => zxid <= markedZxid);
  return isNewest ? r.number() : 0;
}
