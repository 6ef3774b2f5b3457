/**
 * Reads and writes the file `zabra.intent`, which makes it crash-safe to truncate the transaction
 * log or to install a snapshot from the leader (ADR 8). The server records the planned operation in
 * this file before it changes any data file. After a crash, it reads the plan and completes the
 * operation (`roll-forward.ts`).
 *
 * The plan also lists the existing log files and snapshots. If the server finds an unlisted one at
 * startup, it ignores the plan, because other software such as Apache ZooKeeper has used the
 * directory since the crash.
 *
 * The file contains one checksummed record (`side-record.ts`). A list is an int count followed by
 * that many strings.
 *
 *   int  kind           1 for a truncation, 2 for a snapshot installation
 *   zxid zxid           the server's last zxid after the operation
 *   zxid keptSegment    the log file that a truncation shortens; ZXID_NONE if no file remains
 *   long keptBytes      the size of that log file after the truncation
 *   bool watermark      whether the log had a valid `zabra.watermark` file
 *   list segmentNames   the existing log files
 *   list snapshotNames  the existing snapshots
 *   zxid keptZxid       the last zxid in the old files, if they are to be kept under new names;
 *                       ZXID_NONE if they are to be removed (since version 2)
 *   int  repairNumber   above 0 if the snapshot replaces damaged files, which are then kept as
 *                       `zabra.damaged.<repairNumber>.<name>` (since version 3)
 *   long historyId      the history ID after the operation; -1 if it stays (since version 4)
 */

import { type JuteReader, type JuteWriter, ZXID_NONE } from '@zabra/protocol';
import { type DiskReader, readFileStart } from './disk.ts';
import {
  INTENT_FILE,
  isSegmentName,
  isSnapshotName,
  segmentName,
  snapshotName,
  zxidOfSegmentName,
  zxidOfSnapshotName,
} from './file-names.ts';
import { LOG_HEADER_BYTES } from './log-format.ts';
import { DAMAGED, type RecordKind, readRecord, whyUnread, writeRecord } from './side-record.ts';

const RECORD: RecordKind = { magic: 0x5a42494e, version: 4, oldestReader: 1 };
/** A version 1 reader would remove the files that must be kept. */
const KEEPING_RECORD: RecordKind = { ...RECORD, oldestReader: 2 };
const FILE_BYTES_MAX = 1 << 20;
const KIND_TRUNCATE = 1;
const KIND_INSTALL = 2;

/** The `historyId` of an operation that leaves the ID as it is. */
export const SAME_HISTORY = -1;

export interface Intent {
  readonly kind: 'truncate' | 'install';
  readonly zxid: number;
  readonly keptSegmentZxid: number;
  readonly keptBytes: number;
  readonly isWatermarked: boolean;
  readonly segmentNames: readonly string[];
  readonly snapshotNames: readonly string[];
  readonly keptZxid: number;
  readonly repairNumber: number;
  readonly historyId: number;
}

export function encodeIntent(intent: Intent): Uint8Array {
  return writeRecord(intent.keptZxid === ZXID_NONE ? RECORD : KEEPING_RECORD, (w) => {
    w.int(intent.kind === 'truncate' ? KIND_TRUNCATE : KIND_INSTALL);
    w.zxid(intent.zxid);
    w.zxid(intent.keptSegmentZxid);
    w.number(intent.keptBytes);
    w.bool(intent.isWatermarked);
    writeNames(w, intent.segmentNames);
    writeNames(w, intent.snapshotNames);
    w.zxid(intent.keptZxid);
    w.int(intent.repairNumber);
    w.number(intent.historyId);
  });
}

/** Returns null if there is no intent or it is unreadable; see `whyIntentUnread`. */
export function readIntent(reader: DiskReader): Intent | null {
  const bytes = readFileStart(reader, INTENT_FILE, FILE_BYTES_MAX);
  return bytes === null ? null : decodeIntent(bytes);
}

/**
 * Returns why the server must not start if the intent is unreadable, else null. The intent is
 * written to a temporary file and renamed, so a crash cannot leave a partial one.
 */
export function whyIntentUnread(reader: DiskReader): string | null {
  const bytes = readFileStart(reader, INTENT_FILE, FILE_BYTES_MAX);
  if (bytes === null) return null;
  const why = whyUnread(RECORD, bytes, 0) ?? (decodeIntent(bytes) === null ? DAMAGED : null);
  return why === null
    ? null
    : `Cannot finish the operation recorded in "${INTENT_FILE}": ${why}. The operation may be ` +
        'partly applied. To finish it, start the Zabra version that wrote this file. If that is ' +
        'impossible, move "version-2" away, so that the leader sends a new copy of the data';
}

/** False for an intent that only a later version can read. */
export function isIntentDamaged(reader: DiskReader): boolean {
  const bytes = readFileStart(reader, INTENT_FILE, FILE_BYTES_MAX);
  if (bytes === null || decodeIntent(bytes) !== null) return false;
  return (whyUnread(RECORD, bytes, 0) ?? DAMAGED) === DAMAGED;
}

function decodeIntent(bytes: Uint8Array): Intent | null {
  const r = readRecord(RECORD, bytes, 0);
  if (r === null) return null;
  const kind = r.int();
  if (kind !== KIND_TRUNCATE && kind !== KIND_INSTALL) return null;
  const intent: Intent = {
    kind: kind === KIND_TRUNCATE ? 'truncate' : 'install',
    zxid: r.zxid(),
    keptSegmentZxid: r.zxid(),
    keptBytes: r.number(),
    isWatermarked: r.bool(),
    segmentNames: readNames(r),
    snapshotNames: readNames(r),
    keptZxid: r.remaining() > 0 ? r.zxid() : ZXID_NONE,
    repairNumber: r.remaining() > 0 ? r.int() : 0,
    historyId: r.remaining() > 0 ? r.number() : SAME_HISTORY,
  };
  return r.failed ? null : intent;
}

/** Whether the directories contain no file that was created after the intent. */
export function isOfThisDirectory(
  intent: Intent,
  logNames: readonly string[],
  snapNames: readonly string[],
): boolean {
  const known = new Set([...intent.segmentNames, ...intent.snapshotNames]);
  if (intent.kind === 'install') known.add(snapshotName(intent.zxid));
  const isKnown = (name: string) => known.has(name);
  return (
    logNames.filter(isSegmentName).every(isKnown) && snapNames.filter(isSnapshotName).every(isKnown)
  );
}

/** Whether the log file is kept, possibly truncated. Installing a snapshot keeps none. */
export function keepsSegment(intent: Intent, name: string): boolean {
  if (!isSegmentName(name)) return false;
  const zxid = zxidOfSegmentName(name);
  if (zxid < intent.keptSegmentZxid) return true;
  return name === segmentName(intent.keptSegmentZxid) && intent.keptBytes > LOG_HEADER_BYTES;
}

export function keepsSnapshot(intent: Intent, name: string): boolean {
  if (intent.kind === 'install') return name === snapshotName(intent.zxid);
  return zxidOfSnapshotName(name) <= intent.zxid;
}

function writeNames(w: JuteWriter, names: readonly string[]): void {
  w.int(names.length);
  for (const name of names) w.string(name);
}

function readNames(r: JuteReader): string[] {
  const count = r.count(4);
  const names: string[] = [];
  for (let index = 0; index < count && !r.failed; index++) names.push(r.string() ?? '');
  return names;
}
