/**
 * Represents a znode as it will be once all proposed writes are applied, so that further writes can
 * be validated against it. The znode's data is not stored: its length is enough for quota checks,
 * and a CRC is enough to compute the znode's digest (storage-and-config.md 7).
 */

import { type Acl, crc32, crc32OfView, JuteWriter } from '@zabra/protocol';

export class PendingNode {
  readonly path: string;
  /** False for a tombstone. */
  exists = false;
  /** True while the node is stored in `PendingChanges`. */
  held = false;
  /** The zxid of the last pending change. */
  zxid = 0;
  /** The number of that change in the queue of `PendingChanges`. */
  queueNumber = 0;
  czxid = 0;
  mzxid = 0;
  pzxid = 0;
  ctimeMs = 0;
  mtimeMs = 0;
  version = 0;
  /** The stored cversion, which counts only creations of children. */
  cversion = 0;
  aversion = 0;
  ownerHi = 0;
  ownerLo = 0;
  childCount = 0;
  /** -1 for null data. */
  dataBytes = 0;
  /** Null if the znode's ACL was missing from a damaged snapshot. */
  acl: readonly Acl[] | null = null;
  /** The CRC-32 of path and data; -1 until it is needed. */
  contentCrc = -1;
  /** The node digest after the pending changes; 0 for a tombstone. */
  nodeDigest = 0;

  constructor(path: string) {
    this.path = path;
  }

  copyFrom(other: PendingNode): void {
    this.exists = other.exists;
    this.held = other.held;
    this.zxid = other.zxid;
    this.queueNumber = other.queueNumber;
    this.czxid = other.czxid;
    this.mzxid = other.mzxid;
    this.pzxid = other.pzxid;
    this.ctimeMs = other.ctimeMs;
    this.mtimeMs = other.mtimeMs;
    this.version = other.version;
    this.cversion = other.cversion;
    this.aversion = other.aversion;
    this.ownerHi = other.ownerHi;
    this.ownerLo = other.ownerLo;
    this.childCount = other.childCount;
    this.dataBytes = other.dataBytes;
    this.acl = other.acl;
    this.contentCrc = other.contentCrc;
    this.nodeDigest = other.nodeDigest;
  }
}

const scratch = new JuteWriter(256);

/** CRC-32 over the path, "/" counting as empty, and data[start, start + length). */
export function contentCrc(path: string, data: Uint8Array, start: number, length: number): number {
  scratch.reset();
  scratch.string(path === '/' ? '' : path);
  const pathCrc = crc32(scratch.buffer, 4, scratch.position);
  return length > 0 ? crc32(data, start, start + length, pathCrc) : pathCrc;
}

/** Computes the node digest. Its field order differs from that of all other records. */
export function digestOf(node: PendingNode): number {
  scratch.reset();
  scratch.zxid(node.czxid);
  scratch.zxid(node.mzxid);
  scratch.zxid(node.pzxid);
  scratch.number(node.ctimeMs);
  scratch.number(node.mtimeMs);
  scratch.int(node.version);
  scratch.int(node.cversion);
  scratch.int(node.aversion);
  scratch.long(node.ownerHi, node.ownerLo);
  return crc32OfView(scratch.view, 0, scratch.position, node.contentCrc);
}
