/**
 * Defines the record format of side files, the small metadata files that Zabra adds to the data
 * directories (ADR 8). A checksum detects torn writes, and two version fields allow a record to be
 * read after an upgrade or a downgrade of Zabra.
 *
 *   record = int magic, int version, int oldestReader,
 *            int length, payload of that length, int CRC-32 of all preceding bytes
 *
 * `version` is the writer's format version, and `oldestReader` is the minimum format version that a
 * reader must support. A new version may append fields to the payload, which older readers ignore.
 * Any other change must raise `oldestReader`. If a record is unreadable, `whyUnread` reports
 * whether it is damaged or too new, and the caller decides what to do (ADR 19).
 */

import { crc32, JuteReader, JuteWriter } from '@zabra/protocol';

const HEAD_BYTES = 16;
const CHECKSUM_BYTES = 4;
/** Longest payload that is accepted, bytes. */
const PAYLOAD_BYTES_MAX = 1 << 20;

/** The watermark is written after most syncs, so its buffer is reused. */
const WRITER = new JuteWriter(256);

/** The reason given for an invalid or incomplete record. */
export const DAMAGED = 'it is damaged';

export interface RecordKind {
  /** Four letters as an int32. */
  readonly magic: number;
  readonly version: number;
  readonly oldestReader: number;
}

export function writeRecord(kind: RecordKind, writePayload: (w: JuteWriter) => void): Uint8Array {
  const w = WRITER;
  w.reset();
  w.int(kind.magic);
  w.int(kind.version);
  w.int(kind.oldestReader);
  w.int(0);
  writePayload(w);
  w.patchInt(HEAD_BYTES - 4, w.position - HEAD_BYTES);
  w.int(crc32(w.buffer, 0, w.position) | 0);
  return w.toBytes();
}

/** Returns a reader for the payload of the record at `start`, or null if it is unreadable. */
export function readRecord(kind: RecordKind, bytes: Uint8Array, start: number): JuteReader | null {
  if (whyUnread(kind, bytes, start) !== null) return null;
  const payloadEnd = payloadEndOf(kind.magic, bytes, start);
  return new JuteReader().reset(bytes, start + HEAD_BYTES, payloadEnd);
}

/** Returns why the record at `start` is unreadable, or null. */
export function whyUnread(kind: RecordKind, bytes: Uint8Array, start: number): string | null {
  if (payloadEndOf(kind.magic, bytes, start) < 0) return DAMAGED;
  const r = new JuteReader().reset(bytes, start + 4, bytes.length);
  const version = r.int();
  const oldestReader = r.int();
  if (oldestReader <= kind.version) return null;
  return (
    `it has format ${version}, which requires a reader of format ${oldestReader} or later, ` +
    `and this version reads format ${kind.version}`
  );
}

/** Returns -1 if there is no intact record of that kind. */
function payloadEndOf(magic: number, bytes: Uint8Array, start: number): number {
  const r = new JuteReader().reset(bytes, start, bytes.length);
  const isOfKind = r.int() === magic;
  r.int();
  r.int();
  const length = r.int();
  if (r.failed || !isOfKind || length < 0 || length > PAYLOAD_BYTES_MAX) return -1;
  const payloadEnd = start + HEAD_BYTES + length;
  if (payloadEnd + CHECKSUM_BYTES > bytes.length) return -1;
  const checksum = r.reset(bytes, payloadEnd, payloadEnd + CHECKSUM_BYTES).int();
  return checksum === (crc32(bytes, start, payloadEnd) | 0) ? payloadEnd : -1;
}
