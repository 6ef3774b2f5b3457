/**
 * The disk interface of the state machine: requests that are submitted through a lane, their
 * completions, and bounded synchronous reads for recovery. `io/disk/file-disk` and
 * `sim/world/sim-disk` implement it and pass the same contract suite
 * (`test/local/contracts/disk-contract`).
 *
 * Requests on one channel are executed and completed strictly in submission order; the two channels
 * ('log' and 'snap') are independent. A request completes only when everything that it guarantees
 * is on stable storage, including directory entries. A failed request is never retried: the
 * completion carries the error and the process exits (ADR 6). The exception is a request with
 * `mayFail`: nothing relies on its file yet, so the caller removes the file and continues.
 *
 * A serving server also reads through requests. Reads are independent of the channels: they neither
 * block writes nor wait for them, and a failed read implies nothing about writes.
 */

import type { Decompressors } from './decompressor.ts';

/** Two directories: transaction logs, and everything else (snapshots, epochs, side files). */
export type DiskDirectory = 'log' | 'snap';

export interface DiskRequestBase {
  /** Unique, positive, never reused within a process. Returned by the completion. */
  readonly token: number;
  readonly directory: DiskDirectory;
}

/** Create (or overwrite) a file of `preallocateBytes` zeros, write `bytes` at 0, sync it. */
export interface CreateFile extends DiskRequestBase {
  readonly kind: 'create';
  readonly name: string;
  readonly preallocateBytes: number;
  readonly bytes: Uint8Array;
  readonly mayFail?: true;
}

/** Write ranges one after another at `position`; with `sync`, fdatasync before completing. */
export interface WriteFile extends DiskRequestBase {
  readonly kind: 'write';
  readonly name: string;
  readonly position: number;
  readonly pieces: readonly Uint8Array[];
  readonly sync: boolean;
  /** When the file must first grow (sparse) to this many bytes, else 0. */
  readonly growToBytes: number;
  readonly mayFail?: true;
}

/** Replace a small file atomically: `<name>.tmp`, write, fsync, rename, fsync the directory. */
export interface ReplaceFile extends DiskRequestBase {
  readonly kind: 'replace';
  readonly name: string;
  readonly bytes: Uint8Array;
}

/** fsync `name`, rename it to `to`, fsync the directory: the end of a snapshot written in parts. */
export interface FinishFile extends DiskRequestBase {
  readonly kind: 'finish';
  readonly name: string;
  readonly to: string;
}

/** Cut the file after `bytes`, fsync. */
export interface TruncateFile extends DiskRequestBase {
  readonly kind: 'truncate';
  readonly name: string;
  readonly bytes: number;
}

/** Remove the files (missing ones are fine), fsync the directory. */
export interface RemoveFiles extends DiskRequestBase {
  readonly kind: 'remove';
  readonly names: readonly string[];
  readonly mayFail?: true;
}

/**
 * fsync one existing file and the directory that names it: after a kill a file may be there of
 * which neither is on stable storage (trap T30).
 */
export interface SyncFile extends DiskRequestBase {
  readonly kind: 'sync';
  readonly name: string;
}

/**
 * Read from `position` on into `target`, as far as the file goes. What writes that have completed
 * left is seen; of one in progress, any part may be.
 */
export interface ReadFile extends DiskRequestBase {
  readonly kind: 'read';
  readonly name: string;
  readonly position: number;
  /** Belongs to the disk until the read is complete; at most 1 MiB. */
  readonly target: Uint8Array;
  /** Read from the medium, not from the page cache, where the system allows that. */
  readonly isUncached: boolean;
  /** Set by the disk before it completes the read. */
  bytesRead: number;
}

/** What changes the directory. */
export type DiskChange = Exclude<DiskRequest, ReadFile>;

export type DiskRequest =
  | CreateFile
  | WriteFile
  | ReplaceFile
  | FinishFile
  | TruncateFile
  | RemoveFiles
  | SyncFile
  | ReadFile;

/** Whether later requests are still carried out after this one has failed. */
export function mayFail(request: DiskChange): boolean {
  return 'mayFail' in request;
}

/** Bounded synchronous reads. The caller slices its work; no read exceeds 1 MiB. */
export interface DiskReader {
  /** Null for a disk that never has compressed snapshots. */
  readonly decompressors: Decompressors | null;
  /** Names of the files in the directory (no subdirectories), unordered. */
  list(directory: DiskDirectory): string[];
  /** Size in bytes, or -1 when the file does not exist. */
  sizeBytes(directory: DiskDirectory, name: string): number;
  /** Reads up to `length` bytes at `position` into `target` at `offset`; returns bytes read. */
  read(
    directory: DiskDirectory,
    name: string,
    position: number,
    target: Uint8Array,
    offset: number,
    length: number,
  ): number;
}
