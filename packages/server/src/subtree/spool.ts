/**
 * Spool: an append-only store of bytes that can be read at any position. Once it exceeds 4 MiB, the
 * bytes are kept in an unlinked temporary file.
 */

import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { PRIVATE_FILE } from '../host/new-file.ts';

const MEMORY_BYTES = 4 << 20;

export class Spool {
  size = 0;
  /** The bytes after `#fileBytes`. No record is split between the file and this buffer. */
  readonly #tail = Buffer.allocUnsafe(MEMORY_BYTES);
  #fileBytes = 0;
  #fd = -1;

  append(record: Uint8Array): void {
    if (this.size - this.#fileBytes + record.length > MEMORY_BYTES) {
      this.#write(this.#tail.subarray(0, this.size - this.#fileBytes));
    }
    if (record.length > MEMORY_BYTES) this.#write(record);
    else this.#tail.set(record, this.size - this.#fileBytes);
    this.size += record.length;
  }

  /** Reads within one record. */
  read(position: number, length: number): Buffer {
    const bytes = Buffer.allocUnsafe(length);
    const inTail = position - this.#fileBytes;
    if (inTail >= 0) this.#tail.copy(bytes, 0, inTail, inTail + length);
    else if (fs.readSync(this.#fd, bytes, 0, length, position) < length) {
      throw new Error('Cannot read the temporary file: it is shorter than what was written');
    }
    return bytes;
  }

  close(): void {
    if (this.#fd >= 0) fs.closeSync(this.#fd);
    this.#fd = -1;
  }

  #write(bytes: Uint8Array): void {
    try {
      if (this.#fd < 0) this.#fd = openUnnamed();
      fs.writeFileSync(this.#fd, bytes);
    } catch (error) {
      const reason = `${(error as Error).message}. Set TMPDIR to a directory with more free space`;
      throw new Error(`Cannot write a temporary file: ${reason}`, { cause: error });
    }
    this.#fileBytes += bytes.length;
  }
}

function openUnnamed(): number {
  const directory = fs.mkdtempSync(path.join(os.tmpdir(), 'zabra-import-'));
  try {
    return fs.openSync(path.join(directory, 'spool'), 'wx+', PRIVATE_FILE);
  } finally {
    fs.rmSync(directory, { recursive: true });
  }
}
