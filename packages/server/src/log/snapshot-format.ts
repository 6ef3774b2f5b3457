/**
 * Defines the byte layout of a snapshot (storage-and-config.md 5). A header and the body are
 * followed by two optional sections: the tree's digest and the last zxid. The body and each section
 * end in a "seal", which holds the Adler-32 of all uncompressed bytes before it. All integers are
 * big-endian.
 *
 *   file    = header body seal [digest seal [zxid seal]]
 *   header  = 5A 4B 53 4E ("ZKSN"), int version 2, long database ID  only "ZKSN" is checked
 *   body    = sessions, ACL table, znodes, the end marker "/"        not parsed by this module
 *   seal    = long checksum, ustring "/"
 *   digest  = long zxid, int version, long tree digest
 *   zxid    = long last processed zxid
 *
 * No field says which optional sections are present; Zabra infers it from the remaining length.
 * Zabra never writes the zxid section alone, because Apache ZooKeeper infers the sections from its
 * own settings and could misread it as a digest.
 *
 * The database ID is normally -1, and Apache ignores it. When Zabra omits both optional sections,
 * it stores the snapshot's zxid in the database ID field, encoded as in a log file's header
 * (`log-format.ts`).
 */

import {
  adler32,
  counterOf,
  DIGEST_VERSION,
  JuteReader,
  type JuteWriter,
  ZXID_NONE,
  zxidToHex,
} from '@zabra/protocol';
import { readLink, writeLink } from './log-format.ts';

export const SNAPSHOT_HEADER_BYTES = 16;
export const SNAPSHOT_MAGIC = 0x5a4b534e;
export const SEAL_BYTES = 13;
export const ZXID_SECTION_BYTES = 8;
/** The longest trailer that is read. It allows for the oldest digest format, which is text. */
export const TAIL_BYTES_MAX = 256;

const SNAPSHOT_VERSION = 2;
const DIGEST_SECTION_BYTES = 20;

/** Pass `zxid` only if the trailer will not contain it, and ZXID_NONE otherwise. */
export function writeSnapshotHeader(w: JuteWriter, zxid: number): void {
  w.int(SNAPSHOT_MAGIC);
  w.int(SNAPSHOT_VERSION);
  w.long(-1, -1);
  if (zxid !== ZXID_NONE) writeLink(w.view, w.position - SNAPSHOT_HEADER_BYTES, zxid);
}

/** Returns the zxid stored in the header, or ZXID_NONE if there is none. */
export function zxidInHeader(header: Uint8Array): number {
  if (header.length < SNAPSHOT_HEADER_BYTES) return ZXID_NONE;
  return readLink(new DataView(header.buffer, header.byteOffset), 0);
}

/** `sum` is the Adler-32 of all preceding bytes. Returns the Adler-32 including the seal. */
export function writeSeal(w: JuteWriter, sum: number): number {
  const start = w.position;
  w.long(0, sum | 0);
  w.string('/');
  return adler32(w.buffer, start, w.position, sum);
}

export function writeDigestSection(w: JuteWriter, zxid: number, hi: number, lo: number): void {
  w.zxid(zxid);
  w.int(DIGEST_VERSION);
  w.long(hi, lo);
}

export interface SnapshotDigest {
  readonly zxid: number;
  readonly version: number;
  readonly hi: number;
  readonly lo: number;
}

export interface SnapshotTail {
  readonly digest: SnapshotDigest | null;
  readonly lastProcessedZxid: number | null;
}

/** Reads the trailer, given the Adler-32 up to the body's end. A string result is an error. */
export function readTail(r: JuteReader, sum: number): SnapshotTail | string {
  const seals = new SealReader(r, sum);
  if (!seals.next()) return 'the checksum of the body is wrong';
  let digest: SnapshotDigest | null = null;
  let lastProcessedZxid: number | null = null;
  const zxidAloneBytes = ZXID_SECTION_BYTES + SEAL_BYTES;
  if (r.remaining() > 0 && r.remaining() !== zxidAloneBytes) {
    digest = readDigestSection(r);
    if (!seals.next()) return 'the checksum of the digest section is wrong';
  }
  if (r.remaining() > 0) {
    lastProcessedZxid = r.zxid();
    if (!seals.next()) return 'the checksum of the zxid section is wrong';
  }
  return { digest, lastProcessedZxid };
}

/** The number of trailing bytes that `digestAtEnd` examines. */
export const END_BYTES = 3 * SEAL_BYTES + DIGEST_SECTION_BYTES + ZXID_SECTION_BYTES;

/**
 * Finds the digest section in the last bytes of a sealed file. Returns null if none has version 2.
 */
export function digestAtEnd(end: Uint8Array): SnapshotDigest | null {
  const r = new JuteReader();
  const isSeal = (at: number): boolean => {
    if (at < 0) return false;
    r.reset(end, at, at + SEAL_BYTES).long();
    return r.hi === 0 && r.string() === '/' && !r.failed;
  };
  for (const restBytes of [ZXID_SECTION_BYTES + SEAL_BYTES, 0]) {
    const stop = end.length - restBytes - SEAL_BYTES;
    const start = stop - DIGEST_SECTION_BYTES;
    if (isSeal(start - SEAL_BYTES) && isSeal(stop)) {
      return readDigestSection(r.reset(end, start, stop));
    }
  }
  return null;
}

/**
 * Whether the digest is 0. Apache writes that before any transaction, and Zabra when it does not
 * know the digest.
 */
export function isUnknown({ hi, lo }: SnapshotDigest): boolean {
  return hi === 0 && lo === 0;
}

/** Returns why a snapshot with this digest and header cannot be the one for `zxid`, or null. */
export function whyMisnamed(
  zxid: number,
  digest: SnapshotDigest | null,
  headerZxid: number,
): string | null {
  if (headerZxid !== ZXID_NONE && headerZxid !== zxid) {
    return `it holds the state at zxid 0x${zxidToHex(headerZxid)}`;
  }
  // At the start of an epoch, Apache's digest is that of the last transaction before it.
  if (counterOf(zxid) === 0 || digest === null || isUnknown(digest)) return null;
  return digest.zxid < zxid ? `it holds the state at zxid 0x${zxidToHex(digest.zxid)}` : null;
}

/** Version 1, which was never released, stores the digest as text. It is never compared. */
function readDigestSection(r: JuteReader): SnapshotDigest {
  const zxid = r.zxid();
  const version = r.int();
  if (version < DIGEST_VERSION) {
    r.string();
    return { zxid, version, hi: 0, lo: 0 };
  }
  r.long();
  return { zxid, version, hi: r.hi, lo: r.lo };
}

/** Carries the running checksum from one seal to the next. */
class SealReader {
  readonly #r: JuteReader;
  #sum: number;
  #sumPosition: number;

  constructor(r: JuteReader, sum: number) {
    this.#r = r;
    this.#sum = sum;
    this.#sumPosition = r.position;
  }

  next(): boolean {
    const r = this.#r;
    if (r.failed) return false;
    const sum = adler32(r.buffer, this.#sumPosition, r.position, this.#sum);
    const sealStart = r.position;
    r.long();
    if (r.failed || r.hi !== 0 || r.lo >>> 0 !== sum) return false;
    r.string();
    this.#sum = adler32(r.buffer, sealStart, r.position, sum);
    this.#sumPosition = r.position;
    return !r.failed;
  }
}
