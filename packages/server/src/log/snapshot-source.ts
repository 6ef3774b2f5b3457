/**
 * SnapshotSource: returns the uncompressed bytes of one snapshot file in order, without
 * interpreting them. This file also contains `passesQuickTest`, a validity check that reads only a
 * few bytes of a snapshot.
 */

import { assert } from '@zabra/protocol';
import { type Decompressor, SNAPPY_START } from './decompressor.ts';
import type { DiskReader } from './disk.ts';
import { compressionOfName } from './file-names.ts';

/** Compressed bytes that are read at a time. */
const COMPRESSED_READ_BYTES = 64 * 1024;
/** The size of the smallest uncompressed file that passes the quick test. */
const PLAIN_BYTES_MIN = 10;
/** The last bytes of an uncompressed file, and the first bytes of a compressed one. */
const SIGNS = { none: [0, 0, 0, 1, 0x2f], gz: [0x1f, 0x8b], snappy: SNAPPY_START };

export class SnapshotSource {
  readonly #reader: DiskReader;
  readonly #name: string;
  readonly #decompressor: Decompressor | null;
  readonly #compressed: Uint8Array;
  #position = 0;
  /** Null unless reading has failed. */
  error: string | null = null;

  constructor(reader: DiskReader, name: string) {
    this.#reader = reader;
    this.#name = name;
    this.#decompressor = decompressorFor(reader, name);
    this.#compressed = new Uint8Array(this.#decompressor === null ? 0 : COMPRESSED_READ_BYTES);
  }

  /**
   * Writes up to `length` bytes, at most 1 MiB, at `offset`. Returns 0 at the end or on an error.
   */
  read(target: Uint8Array, offset: number, length: number): number {
    const decompressor = this.#decompressor;
    if (decompressor === null) return this.#readFile(target, offset, length);
    while (this.error === null) {
      const got = decompressor.read(target, offset, length);
      if (got > 0) return got;
      this.error = decompressor.error;
      const compressedBytes = this.#readFile(this.#compressed, 0, COMPRESSED_READ_BYTES);
      if (compressedBytes === 0) {
        if (!decompressor.ended) this.error ??= 'the compressed stream is cut off';
        return 0;
      }
      decompressor.push(this.#compressed, 0, compressedBytes);
    }
    return 0;
  }

  #readFile(target: Uint8Array, offset: number, length: number): number {
    try {
      const part = target.subarray(offset, offset + length);
      const got = this.#reader.read('snap', this.#name, this.#position, part);
      this.#position += got;
      return got;
    } catch (error) {
      this.error = (error as Error).message;
      return 0;
    }
  }
}

export function decompressorFor({ decompressors }: DiskReader, name: string): Decompressor | null {
  const compression = compressionOfName(name);
  if (compression === 'none') return null;
  assert(decompressors !== null, `Cannot read "${name}": decompression is not available here`);
  return decompressors[compression]();
}

/**
 * Apache's test of whether a file is worth loading and counts for purge. It checks the first bytes
 * of a compressed file, or the last bytes of an uncompressed one.
 */
export function passesQuickTest(reader: DiskReader, name: string): boolean {
  const compression = compressionOfName(name);
  const sign = SIGNS[compression];
  const found = new Uint8Array(sign.length);
  try {
    const sizeBytes = reader.sizeBytes('snap', name);
    if (compression === 'none' && sizeBytes < PLAIN_BYTES_MIN) return false;
    const position = compression === 'none' ? sizeBytes - sign.length : 0;
    const got = reader.read('snap', name, position, found);
    return got === sign.length && sign.every((byte, index) => byte === found[index]);
  } catch {
    // An unreadable file is as useless as a truncated one.
    return false;
  }
}
