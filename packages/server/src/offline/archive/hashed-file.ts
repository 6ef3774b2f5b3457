/** HashedFile: writes a new file of a backup archive, and hashes the data as it is appended. */

import { createHash } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import { syncPath } from '../../config/make-directory.ts';
import { PRIVATE_FILE } from '../../host/new-file.ts';

const BUFFERED_BYTES_MAX = 1 << 20;

export class HashedFile {
  readonly #fd: number;
  readonly #hash = createHash('sha256');
  #buffered: Uint8Array[] = [];
  #bytes = 0;
  #writtenBytes = 0;

  constructor(file: string) {
    this.#fd = fs.openSync(file, 'w', PRIVATE_FILE);
    syncPath(path.dirname(file));
  }

  /** The bytes must not change afterwards. */
  append(bytes: Uint8Array): void {
    this.#buffered.push(bytes);
    this.#bytes += bytes.length;
    if (this.#bytes - this.#writtenBytes > BUFFERED_BYTES_MAX) this.#write();
  }

  /** Returns the size and hash that the manifest may now record. */
  sync(): { readonly bytes: number; readonly sha256: string } {
    this.#write();
    fs.fdatasyncSync(this.#fd);
    return { bytes: this.#bytes, sha256: this.#hash.copy().digest('hex') };
  }

  /** False if the file was deleted or truncated since the last write, so appending is useless. */
  get isIntact(): boolean {
    const { nlink, size } = fs.fstatSync(this.#fd);
    return nlink > 0 && size === this.#writtenBytes;
  }

  close(): void {
    fs.closeSync(this.#fd);
  }

  #write(): void {
    const bytes = Buffer.concat(this.#buffered);
    this.#buffered = [];
    fs.writeFileSync(this.#fd, bytes);
    this.#hash.update(bytes);
    this.#writtenBytes = this.#bytes;
  }
}
