/**
 * TxnFile: the entries of one log file for who looks into it or mends it: unlike a server's reader
 * it goes on behind a wrong checksum.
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
  /** As the file has it, and as it should be. */
  readonly found: number;
  readonly wanted: number;
  /** The mark behind it is there. */
  readonly isEnded: boolean;
}

export class TxnFile {
  readonly header: Buffer;
  readonly #fd: number;
  #position = LOG_HEADER_BYTES;

  /** Throws when it cannot be read. `isLog` is to be asked before `next`. */
  constructor(file: string) {
    this.#fd = fs.openSync(file, 'r');
    this.header = this.#read(0, LOG_HEADER_BYTES);
  }

  get isLog(): boolean {
    return this.header.length === LOG_HEADER_BYTES && isLogMagic(this.header.readInt32BE(0));
  }

  /** Null at the end, or where the file was cut. */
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

  close(): void {
    fs.closeSync(this.#fd);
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
