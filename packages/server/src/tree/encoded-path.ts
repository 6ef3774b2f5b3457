/**
 * EncodedPath: encodes one path at a time as UTF-8 into a reusable buffer. The path index and the
 * other tables use bytes as keys, so operations that receive a path as a string convert it here.
 */

import { utf8Write } from '@zabra/protocol';

const SLASH = 0x2f;
const UNIT_BYTES_MAX = 3;
const INITIAL_BYTES = 4096;

export class EncodedPath {
  /** The path is bytes[0, length), until the next `set`. */
  bytes: Uint8Array = new Uint8Array(INITIAL_BYTES);
  length = 0;
  /** The steps of one operation often encode the same path. */
  #path = '';

  set(path: string): this {
    if (path === this.#path) return this;
    this.#path = path;
    const bytesMax = path.length * UNIT_BYTES_MAX;
    if (bytesMax > this.bytes.length) this.bytes = new Uint8Array(bytesMax);
    this.length = utf8Write(this.bytes, 0, path);
    return this;
  }

  /** Offset of the last slash before `end`; -1 when there is none. */
  lastSlash(end: number): number {
    let index = end - 1;
    while (index >= 0 && this.bytes[index] !== SLASH) index--;
    return index;
  }
}
