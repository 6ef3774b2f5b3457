/**
 * Computes the digests of znodes and of the tree (storage-and-config.md 7). A znode's digest is a
 * CRC-32 over its path, its data and 60 bytes of its stat. The stat fields are hashed in a special
 * order, and the root's path counts as empty. Each znode caches the CRC of its path and data. A
 * stat change therefore hashes only 60 bytes, regardless of the data size.
 *
 * The tree digest is the sum of the znode digests, modulo 2^64. The sum omits the system znodes
 * that may differ between servers.
 */

import { crc32OfView, utf8Encode } from '@zabra/protocol';

/** Marks a CRC-32 of path and data that has not been computed yet. */
export const CRC_UNKNOWN = -1;

const UINT32_SPAN = 0x100000000;

/** Byte offsets of the Stat fields that the node digest covers. */
const CTIME = 16;
const DATA_LENGTH = 52;
const PZXID = 60;
const STAT_END = 68;

/** Each server changes the data under this prefix locally. */
const UNDIGESTED_PREFIX = utf8Encode('/zookeeper/');

/** True when the path buffer[start, end) counts in the tree digest; the root is the empty path. */
export function isDigested(buffer: Uint8Array, start: number, end: number): boolean {
  const length = UNDIGESTED_PREFIX.length;
  if (end - start < length) return true;
  for (let index = 0; index < length; index++) {
    if (buffer[start + index] !== UNDIGESTED_PREFIX[index]) return true;
  }
  return false;
}

/**
 * Computes the node digest from the CRC-32 of path and data, and from the stored values of the Stat
 * at `offset`: czxid, mzxid, pzxid, ctime, mtime, version, cversion, aversion, ephemeralOwner.
 */
export function nodeDigestOf(contentCrc: number, view: DataView, offset: number): number {
  let crc = crc32OfView(view, offset, offset + CTIME, contentCrc);
  crc = crc32OfView(view, offset + PZXID, offset + STAT_END, crc);
  return crc32OfView(view, offset + CTIME, offset + DATA_LENGTH, crc);
}

export class TreeDigest {
  /** The halves of the digest, uint32 each. */
  hi = 0;
  lo = 0;

  add(nodeDigest: number): void {
    const sum = this.lo + nodeDigest;
    this.lo = sum >>> 0;
    this.hi = (this.hi + Math.floor(sum / UINT32_SPAN)) >>> 0;
  }

  subtract(nodeDigest: number): void {
    const difference = this.lo - nodeDigest;
    this.lo = difference >>> 0;
    if (difference < 0) this.hi = (this.hi - 1) >>> 0;
  }
}
