/**
 * Defines the interface for decompressing snapshots. The interface is synchronous and does bounded
 * work per call, so that recovery stays incremental and deterministic. Node's own API is
 * unsuitable, because it either streams asynchronously or inflates a whole file at once.
 */

export type Compression = 'none' | 'gz' | 'snappy';

export interface Decompressor {
  /** Adds compressed input, without retaining the buffer. Call it only after `read` returns 0. */
  push(buffer: Uint8Array, start: number, end: number): void;
  /**
   * Writes up to `length` uncompressed bytes at `offset`. Returns 0 at the end or if input is
   * needed.
   */
  read(target: Uint8Array, offset: number, length: number): number;
  /** Whether the stream may end here. If the file ends while this is false, it is truncated. */
  readonly ended: boolean;
  readonly error: string | null;
}

/** The driver supplies these, because they use libraries. */
export type Decompressors = Readonly<Record<'gz' | 'snappy', () => Decompressor>>;

/** The magic number of snappy-java's stream format. */
export const SNAPPY_START = [0x82, 0x53, 0x4e, 0x41, 0x50, 0x50, 0x59, 0];
