/**
 * TxnFile: reads the entries of one log file for inspection and repair tools. Unlike the server's
 * reader, it continues after a checksum mismatch.
 */

import fs from 'node:fs';
import { adler32 } from '@zabra/protocol';
import {
  END_MARKER,
  ENTRY_HEAD_BYTES,
  ENTRY_OVERHEAD_BYTES,
  isLogMagic,
  LOG_HEADER_BYTES,
} from '../log/log-format.ts';

export interface TxnEntry {
  readonly payload: Buffer;
  /** The stored checksum and the computed one. */
  readonly found: number;
  readonly wanted: number;
  /** Whether the end-of-record marker is present. */
  readonly isEnded: boolean;
}

export class TxnFile {
  readonly header: Buffer;
  readonly #fd: number;
  #position = LOG_HEADER_BYTES;

  /** Throws if the file cannot be read. Check `isLog` before calling `next`. */
  constructor(file: string) {
    this.#fd = fs.openSync(file, 'r');
    this.header = this.#read(0, LOG_HEADER_BYTES);
  }

  get isLog(): boolean {
    return this.header.length === LOG_HEADER_BYTES && isLogMagic(this.header.readInt32BE(0));
  }

  /** Returns null at the end of the file, or where it was truncated. */
  next(): TxnEntry | null {
    const head = this.#read(this.#position, ENTRY_HEAD_BYTES);
    const length = head.length < ENTRY_HEAD_BYTES ? 0 : head.readInt32BE(8);
    if (length === 0) return null;
    const rest = length < 0 ? head : this.#read(this.#position + ENTRY_HEAD_BYTES, length + 1);
    if (rest.length <= length) return null;
    this.#position += length + ENTRY_OVERHEAD_BYTES;
    const wanted = adler32(rest, 0, length);
    const payload = rest.subarray(0, length);
    return { payload, found: head.readUInt32BE(4), wanted, isEnded: rest[length] === END_MARKER };
  }

  #read(position: number, length: number): Buffer {
    const { size } = fs.fstatSync(this.#fd);
    const bytes = Buffer.alloc(Math.max(0, Math.min(length, size - position)));
    const count = fs.readSync(this.#fd, bytes, 0, bytes.length, position);
    return bytes.subarray(0, count);
  }
}

export function entryBytes({ payload, wanted }: TxnEntry): Buffer {
  const head = Buffer.alloc(ENTRY_HEAD_BYTES);
  head.writeUInt32BE(wanted, 4);
  head.writeInt32BE(payload.length, 8);
  return Buffer.concat([head, payload, Buffer.of(END_MARKER)]);
}
