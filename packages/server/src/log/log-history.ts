/**
 * LogHistory: lets a leader synchronize a learner from the log files, when the transactions that
 * the learner needs are no longer in memory. It also tracks the open readers, so that no file is
 * removed while a learner synchronizes from it.
 *
 * The leader uses the log files only when all of these are true:
 * - Zabra, not Apache ZooKeeper, wrote the first file that the learner needs.
 * - No transactions are missing between that file and the end of the log (see `watermark`).
 * - Sending the log is cheaper than sending a snapshot, or the leader's disk is filling up (the
 *   learner then probably has no space for a snapshot).
 *
 * To compare the costs, the leader adds up the sizes of the log files that the learner needs,
 * including padding but leaving out the first file. The log counts as cheaper if this sum is at
 * most `snapshotSizeFactor` times the size of the newest snapshot. Apache uses the same rule
 * (quorum-protocol.md 7, `ZKDatabase.calculateTxnLogSizeLimit`).
 *
 * A learner that is in sync but lags follows the log without these conditions (ADR 52). It may lag
 * for ever, so it keeps no file from being purged.
 */

import { ZXID_MAX, ZXID_NONE } from '@zabra/protocol';
import { segmentName } from './file-names.ts';
import { type CursorOwner, LogCursor } from './log-cursor.ts';
import { READ_BYTES_MAX } from './segment-reader.ts';
import type { StorageParts } from './storage-parts.ts';
import { listSegments, type NamedFile, newestSnapshotBytes } from './survey.ts';

/** The size of each read for a learner that synchronizes. */
const WINDOW_BYTES = 256 * 1024;
/** A read holds at least the header of a file or an entry. */
const WINDOW_BYTES_MIN = 512;

export class LogHistory implements CursorOwner {
  readonly #parts: StorageParts;
  readonly #cursors = new Set<LogCursor>();
  /** The cursors that hold no files. */
  readonly #followers = new Set<LogCursor>();
  /** The file in which a cursor failed, or ZXID_NONE. New cursors must start in a later file. */
  #brokenZxid = ZXID_NONE;
  readonly #onBroken: () => void;

  constructor(parts: StorageParts, onBroken: () => void) {
    this.#onBroken = onBroken;
    this.#parts = parts;
  }

  /** Implements CursorOwner. */
  get syncedZxid(): number {
    return this.#parts.txnLog.syncedZxid;
  }

  /** Log files from this zxid on are being read and must be kept; ZXID_MAX if there are none. */
  get heldZxid(): number {
    let held = ZXID_MAX;
    for (const { segmentZxid } of this.#cursors) held = Math.min(held, segmentZxid);
    return held;
  }

  /**
   * Starts a search for the entries after `afterZxid`, which is older than `untilZxid`. Returns
   * null if the files may not be used. With `isPreferred`, their size does not matter.
   */
  open(afterZxid: number, untilZxid: number, isPreferred: boolean): LogCursor | null {
    const { port, options, txnLog } = this.#parts;
    if (options.snapshotSizeFactor < 0 || untilZxid > this.syncedZxid) return null;
    const segments = listSegments(port.reader);
    const first = segments.findLastIndex(({ zxid }) => zxid <= afterZxid + 1);
    const segment = segments[first];
    if (segment === undefined || !this.#isUsable(segment)) return null;
    if (!isPreferred && !this.#isWorthIt(segments.slice(first + 1))) return null;
    const position = txnLog.index.positionOf(afterZxid, segment.zxid);
    const start = { segment, position, windowBytes: WINDOW_BYTES };
    const cursor = new LogCursor(port, options.recordBytesMax, this, afterZxid, start);
    this.#cursors.add(cursor);
    return cursor;
  }

  /**
   * Starts reading the entries after `afterZxid`, all of which this process has logged. Returns
   * null until the first one is synced.
   */
  follow(afterZxid: number, readBytesMax: number): LogCursor | null {
    const { port, options, txnLog } = this.#parts;
    if (afterZxid >= this.syncedZxid) return null;
    const segments = listSegments(port.reader);
    // If the entry has been purged, the search finds that out in the oldest file.
    const segment = segments.findLast(({ zxid }) => zxid <= afterZxid + 1) ??
      segments[0] ?? { name: segmentName(afterZxid + 1), zxid: afterZxid + 1 };
    const position = txnLog.index.positionOf(afterZxid + 1, segment.zxid);
    const windowBytes = Math.floor(
      Math.max(WINDOW_BYTES_MIN, Math.min(readBytesMax, READ_BYTES_MAX)),
    );
    const start = { segment, position, windowBytes };
    const cursor = new LogCursor(port, options.recordBytesMax, this, afterZxid, start);
    this.#followers.add(cursor);
    return cursor;
  }

  /** Implements CursorOwner. */
  holdsFilesOf(cursor: LogCursor): boolean {
    return this.#cursors.has(cursor);
  }

  /** Closes all cursors before the history changes. */
  closeAll(): void {
    for (const cursor of [...this.#cursors, ...this.#followers]) cursor.close();
  }

  /** Closes the cursors that hold one of these files. */
  release(names: readonly string[]): void {
    for (const cursor of this.#cursors) {
      if (names.includes(segmentName(cursor.segmentZxid))) cursor.close();
    }
  }

  /** Implements CursorOwner. */
  onFailed(cursor: LogCursor): void {
    this.#brokenZxid = Math.max(this.#brokenZxid, cursor.segmentZxid);
    this.#onBroken();
  }

  /** Implements CursorOwner. */
  onClosed(cursor: LogCursor): void {
    this.#cursors.delete(cursor);
    this.#followers.delete(cursor);
  }

  #isUsable({ zxid }: NamedFile): boolean {
    return zxid >= this.#parts.watermark.historySinceZxid && zxid > this.#brokenZxid;
  }

  #isWorthIt(behind: readonly NamedFile[]): boolean {
    const { reader } = this.#parts.port;
    const limitBytes = Math.trunc(
      newestSnapshotBytes(reader) * this.#parts.options.snapshotSizeFactor,
    );
    // As in Apache, 0 means unlimited.
    if (limitBytes === 0) return true;
    let bytes = 0;
    for (const { name } of behind) bytes += Math.max(0, reader.sizeBytes('log', name));
    return bytes <= limitBytes;
  }
}
