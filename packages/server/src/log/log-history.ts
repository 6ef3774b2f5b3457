/**
 * LogHistory: provides transactions from the log files that are no longer in memory. It decides
 * whether the files may be used, and tracks readers so that their files are not removed.
 *
 * Files may be used starting with the first one that Zabra wrote and after which there is no gap
 * (`watermark`), and only if that is cheaper than a snapshot. As in Apache (quorum-protocol.md 7,
 * upstream `ZKDatabase.calculateTxnLogSizeLimit`), the files after the starting file, including
 * padding, must not exceed a fraction of the newest snapshot's size.
 */

import { ZXID_MAX, ZXID_NONE } from '@zabra/protocol';
import { type CursorOwner, LogCursor } from './log-cursor.ts';
import type { StorageParts } from './storage-parts.ts';
import { listSegments, type NamedFile, plausibleSnapshots, surveyDirectories } from './survey.ts';

export class LogHistory implements CursorOwner {
  readonly #parts: StorageParts;
  readonly #cursors = new Set<LogCursor>();
  /** A cursor has failed in this file: none begins there or before; ZXID_NONE: none has. */
  #brokenZxid = ZXID_NONE;
  readonly #onBroken: () => void;

  constructor(parts: StorageParts, onBroken: () => void) {
    this.#onBroken = onBroken;
    this.#parts = parts;
  }

  /** From CursorOwner. */
  get syncedZxid(): number {
    return this.#parts.txnLog.syncedZxid;
  }

  /** Log files from this one on are being read and have to stay; ZXID_MAX: none is. */
  get heldZxid(): number {
    let held = ZXID_MAX;
    for (const { segmentZxid } of this.#cursors) held = Math.min(held, segmentZxid);
    return held;
  }

  /**
   * Begins to search for what follows `afterZxid`, which is older than `untilZxid`; null when the
   * files may not be used for it.
   */
  open(afterZxid: number, untilZxid: number): LogCursor | null {
    const { port, options } = this.#parts;
    if (options.snapshotSizeFactor < 0 || untilZxid > this.syncedZxid) return null;
    const segments = listSegments(port.reader);
    const first = segments.findLastIndex(({ zxid }) => zxid <= afterZxid + 1);
    const segment = segments[first];
    if (segment === undefined || !this.#isUsable(segment)) return null;
    if (!this.#isWorthIt(segments.slice(first + 1))) return null;
    const cursor = new LogCursor(port, options.recordBytesMax, this, afterZxid, segment);
    this.#cursors.add(cursor);
    return cursor;
  }

  /** The history is about to be changed: nobody reads on. */
  closeAll(): void {
    for (const cursor of this.#cursors) cursor.close();
  }

  /** From CursorOwner. */
  onFailed(cursor: LogCursor): void {
    this.#brokenZxid = Math.max(this.#brokenZxid, cursor.segmentZxid);
    this.#onBroken();
  }

  /** From CursorOwner. */
  onClosed(cursor: LogCursor): void {
    this.#cursors.delete(cursor);
  }

  #isUsable({ zxid }: NamedFile): boolean {
    return zxid >= this.#parts.watermark.historySinceZxid && zxid > this.#brokenZxid;
  }

  #isWorthIt(behind: readonly NamedFile[]): boolean {
    const { reader } = this.#parts.port;
    const limitBytes = Math.trunc(this.#snapshotBytes() * this.#parts.options.snapshotSizeFactor);
    // Apache's rule as well: a limit of 0 is none.
    if (limitBytes === 0) return true;
    let bytes = 0;
    for (const { name } of behind) bytes += Math.max(0, reader.sizeBytes('log', name));
    return bytes <= limitBytes;
  }

  /** Of the newest snapshot; 0 without one. */
  #snapshotBytes(): number {
    const { reader } = this.#parts.port;
    const { snapshots } = surveyDirectories(reader);
    const newest = plausibleSnapshots(reader, snapshots, 1)[0];
    return newest === undefined ? 0 : Math.max(0, reader.sizeBytes('snap', newest.name));
  }
}
