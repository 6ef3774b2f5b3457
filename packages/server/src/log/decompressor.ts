/**
 * The interface for decompressing snapshots. It is synchronous and does bounded work per call, so
 * that recovery stays incremental and deterministic. Node offers only asynchronous streams and
 * functions that inflate a whole file at once.
 */

export type Compression = 'none' | 'gz' | 'snappy';

export interface Decompressor {
  /** The next compressed bytes; only when `read` has nothing more to give. Not kept. */
  push(buffer: Uint8Array, start: number, end: number): void;
  /** Writes up to `length` uncompressed bytes at `offset`; 0: push more, or it is over. */
  read(target: Uint8Array, offset: number, length: number): number;
  /** The stream is complete, or could be: it is cut off when the file ends while this is false. */
  readonly ended: boolean;
  readonly error: string | null;
}

/** The driver supplies these, because they use libraries. */
export type Decompressors = Readonly<Record<'gz' | 'snappy', () => Decompressor>>;

/** The magic number of snappy-java's stream format. */
export const SNAPPY_START = [0x82, 0x53, 0x4e, 0x41, 0x50, 0x50, 0x59, 0];
