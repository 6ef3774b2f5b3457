/**
 * GzipDecompressor: reads one gzip member (RFC 1952) with pako, which verifies its CRC and length.
 * Bytes after the member are ignored.
 */

import type * as Pako from 'pako';
import type { Decompressor } from '../../log/decompressor.ts';

/** A window of 32 KiB, and a gzip header instead of a zlib header. */
const GZIP_WINDOW_BITS = 15 + 16;

export class GzipDecompressor implements Decompressor {
  readonly #pako: typeof Pako;
  readonly #stream: Pako.ZStream;
  ended = false;
  error: string | null = null;

  constructor(pako: typeof Pako) {
    this.#pako = pako;
    this.#stream = new pako.ZStream();
    pako.zlibInflateInit2(this.#stream, GZIP_WINDOW_BITS);
    this.#stream.input = new Uint8Array(0);
  }

  push(buffer: Uint8Array, start: number, end: number): void {
    // A copy, because the caller reuses its buffer.
    this.#stream.input = new Uint8Array(buffer.subarray(start, end));
    this.#stream.next_in = 0;
    this.#stream.avail_in = end - start;
  }

  read(target: Uint8Array, offset: number, length: number): number {
    if (this.ended || this.error !== null) return 0;
    const { zlibInflate, Z_NO_FLUSH, Z_OK, Z_BUF_ERROR, Z_STREAM_END } = this.#pako;
    const stream = this.#stream;
    stream.output = target as Uint8Array<ArrayBuffer>;
    stream.next_out = offset;
    stream.avail_out = length;
    const status = zlibInflate(stream, Z_NO_FLUSH);
    this.ended = status === Z_STREAM_END;
    // Z_BUF_ERROR only means that more input is needed.
    if (!this.ended && status !== Z_OK && status !== Z_BUF_ERROR) {
      this.error = `the gzip stream is invalid: ${stream.msg}`;
    }
    return length - stream.avail_out;
  }
}
