/**
 * The types that `Storage` shares with its users: options, the sink for recovery, the source for
 * snapshots, and results. To this module, a tree is an opaque snapshot body and transactions are
 * byte ranges.
 */

import type { JuteWriter } from '@zabra/protocol';

export type LogLevel = 'error' | 'warn' | 'info' | 'debug';
export type StorageLog = (level: LogLevel, source: string, message: string) => void;

export interface StorageOptions {
  /** False for a standalone server: no epoch files, zxids stay in epoch 0. */
  readonly isEnsemble: boolean;
  /** The two directories differ: then neither may hold files of the other kind. */
  readonly isLogDirectorySeparate: boolean;
  /** Bytes by which a log file grows ahead of its entries; 0 or less: no preallocation. */
  readonly preAllocBytes: number;
  /** Entries after which, at the latest, the log rolls and a snapshot is due; at least 2. */
  readonly snapCount: number;
  /** Bytes of log files after which the same happens; 0 or less: never. */
  readonly snapSizeLimitBytes: number;
  /** Bytes of one log file after which it rolls without a snapshot; 0 or less: never. */
  readonly txnLogSizeLimitBytes: number;
  /** False: log writes are not synced (`forceSync=no`). */
  readonly forceSync: boolean;
  /** Longest log entry and longest field that recovery accepts, bytes. */
  readonly recordBytesMax: number;
  /**
   * Limit for log files sent instead of a snapshot, as a fraction of its size; 0: any; <0: none.
   */
  readonly snapshotSizeFactor: number;
  /** `snapshot.trust.empty`: entries without any snapshot are replayed from an empty state. */
  readonly snapshotTrustEmpty: boolean;
  /** `db.autocreate`: a directory without history starts at zxid 0, else only with a marker. */
  readonly dbAutocreate: boolean;
  /** An `initialize` file stood beside the log directory at start. */
  readonly initializeMarker: boolean;
  /** Snapshots carry a digest section and end with the zxid they were taken at (3.9). */
  readonly serializeLastProcessedZxid: boolean;
  /** A damaged history is not a failure: the server waits for a leader to replace it. */
  readonly awaitsRepair: boolean;
  /** Pause between two passes of the scrub; 0: there is no scrub. */
  readonly scrubIntervalMs: number;
  readonly scrubBytesPerSecond: number;
  readonly listener: StorageListener;
}

/** What `Storage` reports by itself, always out of `onDisk`, `stepWork` or `flush`. */
export interface StorageListener {
  /** Everything that the command which returned this token promised is on stable storage. */
  onStored(token: number): void;
  /**
   * The truncation has finished. True: the log durably ends at the zxid, and the caller must
   * recover into a fresh state. False: it was impossible, nothing on disk has changed, and a
   * snapshot from the leader is needed.
   */
  onTruncated(done: boolean): void;
}

/** What must last cannot be written: the disk is full, read-only or broken. */
export const EXIT_WRITE = 10;

/** Why storage cannot continue; the process ends with this exit code. Never retried. */
export interface StorageFailure {
  /** 1 recovery, 3 data directories mixed up, 10 see `EXIT_WRITE`. */
  readonly code: number;
  readonly message: string;
}

/**
 * What `step` has to say: call again soon; call again after the next `onDisk`; recovery is complete
 * and storage is ready; `failure` says why not.
 */
export type RecoveryStep = 'more' | 'wait' | 'done' | 'failed';

/** The receiver of the recovered history. */
export interface RecoverySink {
  /** An empty state: the four built-in znodes, zxid 0. Called again when a snapshot was bad. */
  begin(): void;
  /**
   * The next bytes of a snapshot's body (sessions, ACLs, znodes, terminator), cut anywhere. Returns
   * how many were taken: all of them, unless the body ended or is in error. Not to be kept.
   */
  push(buffer: Uint8Array, start: number, end: number): number;
  readonly ended: boolean;
  readonly error: string | null;
  /**
   * The body is complete and its checksums are valid. It is the state as of `zxid`, but a fuzzy
   * snapshot may include later changes up to `exactZxid` (ZXID_MAX: unknown).
   */
  installBody(zxid: number, exactZxid: number): void;
  /**
   * The next transaction of the log: header, body, digest, checksum verified. The range stays
   * unchanged forever, so that it may be kept for learners; it pins up to 2 MiB of memory.
   */
  applyTxn(buffer: Uint8Array, start: number, end: number): void;
  /** Not null: the last transaction was not decodable as its type says. Recovery refuses then. */
  readonly txnError: string | null;
  /** Digest of the current state, for messages. */
  readonly digest: TreeDigest;
}

export interface TreeDigest {
  readonly hi: number;
  readonly lo: number;
}

/** The state as of one zxid in flight to disk: sessions, ACL table, znodes, terminator. */
export interface BodyStream {
  /** Appends up to about `bytesMax` bytes; false when the last was written. */
  next(w: JuteWriter, bytesMax: number): boolean;
  /** The copy was aborted (memory bound): what came is worthless. */
  readonly failed: boolean;
  close(): void;
}

/** One transaction in the log: `buffer[start, end)` is header, body and digest, never changed. */
export interface LogEntry {
  readonly zxid: number;
  readonly buffer: Uint8Array;
  readonly start: number;
  readonly end: number;
}
