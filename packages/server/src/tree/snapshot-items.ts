/**
 * ItemSizes: tells the snapshot loader how long the next record is, so that the loader can wait for
 * the whole record before parsing it. Only the record's length fields are read. Each method returns
 * one of these results:
 * - The size of the record in bytes.
 * - `INCOMPLETE`, if more input is needed.
 * - `INVALID`, if the record is malformed. The `error` property then gives the reason.
 */

import { STAT_PERSISTED_BYTES } from '@zabra/protocol';

export const INCOMPLETE = 0;
export const INVALID = -1;

const COUNT_BYTES = 4;
const SESSION_BYTES = 12;
const ACL_ID_BYTES = 8;
const PERMS_BYTES = 4;

/** The sizes of the fields after a znode's data. */
export const NODE_TAIL_BYTES = { aclId: ACL_ID_BYTES, stat: STAT_PERSISTED_BYTES } as const;

/** The largest ACL in the table, in bytes. Java has no limit, but buffering requires one. */
const ACL_BYTES_MAX = 64 * 1024 * 1024;
const ACL_ENTRY_BYTES_MIN = 12;

export class ItemSizes {
  error: string | null = null;
  readonly #bytesMax: number;
  /** The end of the last length-prefixed field that `#field` skipped. */
  #fieldEnd = 0;

  /** `bytesMax` bounds each string and buffer. */
  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  count(start: number, end: number): number {
    return end - start < COUNT_BYTES ? INCOMPLETE : COUNT_BYTES;
  }

  session(start: number, end: number): number {
    return end - start < SESSION_BYTES ? INCOMPLETE : SESSION_BYTES;
  }

  acl(view: DataView, start: number, end: number): number {
    let position = start + ACL_ID_BYTES;
    if (position + COUNT_BYTES > end) return INCOMPLETE;
    const count = view.getInt32(position);
    position += COUNT_BYTES;
    if (count * ACL_ENTRY_BYTES_MIN > ACL_BYTES_MAX) {
      return this.#refuse(`Invalid ACL entry count ${count}`);
    }
    for (let index = 0; index < count; index++) {
      for (let field = 0; field < 2; field++) {
        const from = field === 0 ? position + PERMS_BYTES : position;
        const found = this.#field(view, from, end);
        if (found <= INCOMPLETE) return found;
        position = this.#fieldEnd;
      }
      if (position - start > ACL_BYTES_MAX) return this.#refuse('Oversized ACL');
    }
    return position > end ? INCOMPLETE : position - start;
  }

  /** The terminator consists of a path only. */
  node(view: DataView, start: number, end: number): number {
    const path = this.#field(view, start, end);
    if (path <= INCOMPLETE) return path;
    const pathEnd = this.#fieldEnd;
    if (view.getInt32(start) < 0) return this.#refuse('Missing znode path');
    if (pathEnd > end) return INCOMPLETE;
    if (pathEnd - start === COUNT_BYTES + 1 && view.getUint8(start + COUNT_BYTES) === 0x2f) {
      return pathEnd - start;
    }
    const data = this.#field(view, pathEnd, end);
    if (data <= INCOMPLETE) return data;
    const nodeEnd = this.#fieldEnd + NODE_TAIL_BYTES.aclId + NODE_TAIL_BYTES.stat;
    return nodeEnd > end ? INCOMPLETE : nodeEnd - start;
  }

  /**
   * Skips a string or buffer, which may extend past `end`. The result is positive if it is valid.
   */
  #field(view: DataView, start: number, end: number): number {
    if (start + COUNT_BYTES > end) return INCOMPLETE;
    const length = view.getInt32(start);
    if (length < -1) return this.#refuse(`Invalid length ${length}`);
    if (length > this.#bytesMax) {
      const limit = `jute.maxbuffer and jute.maxbuffer.extrasize allow ${this.#bytesMax}`;
      return this.#refuse(`Invalid length ${length} (${limit})`);
    }
    this.#fieldEnd = start + COUNT_BYTES + Math.max(length, 0);
    return COUNT_BYTES;
  }

  #refuse(reason: string): number {
    this.error = `${reason} in a snapshot`;
    return INVALID;
  }
}
