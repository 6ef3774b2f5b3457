/**
 * ScrubPass: performs one pass of the background check for damaged log files and snapshots
 * (`scrub`). It first reads the files that recovery would need, and checks that no transaction is
 * missing from them. It then reads older files, newest first, up to a limit per pass. The next pass
 * continues with the remaining older files. Files are read one chunk at a time.
 */

import { ZXID_MAX, ZXID_NONE, zxidToHex } from '@zabra/protocol';
import { whyDiscontinuous } from './continuity.ts';
import type { DiskDirectory } from './disk.ts';
import {
  type FileCheck,
  LogFileCheck,
  SnapshotFileCheck,
  whyOutOfSequence,
} from './file-checks.ts';
import { snapshotName } from './file-names.ts';
import { isMediaError } from './media-errors.ts';
import { passesQuickTest } from './snapshot-source.ts';
import type { StorageParts } from './storage-parts.ts';
import { type NamedFile, segmentsFrom, surveyDirectories } from './survey.ts';

const CHUNK_BYTES = 128 * 1024;
const OLDER_BYTES_MAX = 2 ** 30;
/** Preallocated space is sparse and costs only CPU, so it counts less towards the rate. */
const PADDING_DISCOUNT = 4;
/** Old files may be from a time when `jute.maxbuffer` was larger. */
const OLD_RECORD_BYTES_MAX = 256 << 20;
/** A read error counts as damage only if it repeats. */
const READ_ATTEMPTS = 3;

export interface ScrubFinding {
  readonly directory: DiskDirectory;
  /** Null if the fault is a gap or a missing file. */
  readonly name: string | null;
  readonly message: string;
}

interface Target extends NamedFile {
  readonly directory: DiskDirectory;
  readonly isNeeded: boolean;
  /** See `LogExpectation`. */
  readonly untilZxid: number;
}

export class ScrubPass {
  readonly findings: ScrubFinding[] = [];
  /** A read failed for a reason other than damage, so the pass is incomplete. */
  error: string | null = null;
  /** The next pass reads the older files below this zxid. */
  resumeZxid: number = ZXID_MAX;
  /** Bytes that count towards the rate limit. */
  costBytes = 0;
  readonly #parts: StorageParts;
  readonly #baseZxid: number;
  readonly #segments: readonly NamedFile[];
  readonly #syncedZxid: number;
  /** The files left to check, used as a stack. */
  readonly #targets: Target[];
  readonly #chunk = new Uint8Array(CHUNK_BYTES);
  #current: { readonly target: Target; readonly check: FileCheck } | null = null;
  #position = 0;
  #isFileEnd = false;
  #isReading = false;
  #failedReads = 0;
  /** The last zxid that the files needed for recovery have reached so far. */
  #reachedZxid: number;
  #isNeededUnread = false;
  #isBaseMissing: boolean;
  /** The first gap in the log files that recovery would need. */
  #gap: string | null = null;

  constructor(parts: StorageParts, baseZxid: number, olderBelowZxid: number) {
    const { segments, snapshots } = surveyDirectories(parts.port.reader);
    this.#parts = parts;
    this.#baseZxid = baseZxid;
    this.#segments = segments;
    this.#reachedZxid = baseZxid;
    this.#syncedZxid = parts.txnLog.syncedZxid;
    const synced = segments.filter(({ zxid }) => zxid <= this.#syncedZxid);
    const logs = segmentsFrom(synced, baseZxid);
    const bases = snapshots.filter(({ zxid }) => zxid === baseZxid);
    this.#isBaseMissing = bases.length === 0;
    const targets = (files: readonly NamedFile[], directory: DiskDirectory, isNeeded: boolean) =>
      files.map((file) => {
        const isGrowing = directory === 'log' && file === synced.at(-1);
        return { ...file, directory, isNeeded, untilZxid: isGrowing ? this.#syncedZxid : Infinity };
      });
    const older = [
      ...targets(synced.slice(0, synced.length - logs.length), 'log', false),
      ...targets(
        snapshots.filter(({ zxid }) => zxid !== baseZxid),
        'snap',
        false,
      ),
    ];
    const needed = [...targets(bases, 'snap', true), ...targets(logs, 'log', true)];
    this.#targets = [...needed, ...this.#withinBudget(older, olderBelowZxid)].reverse();
  }

  /** `more`: call again soon. `wait`: a read is in flight, or `mayRead` is false. */
  step(mayRead: boolean): 'more' | 'wait' | 'done' {
    if (this.#isReading) return 'wait';
    const current = this.#current ?? this.#openNext();
    if (current === null) return 'done';
    const { target, check } = current;
    if (check.fault === null && check.work()) return 'more';
    if (this.#isFileEnd || check.isDone || check.fault !== null) {
      if (!check.isDone) check.end();
      this.#close(target, check, check.fault ?? this.#whyOutOfSequence(target, check));
      return 'more';
    }
    if (mayRead) this.#read(target, check);
    return 'wait';
  }

  /**
   * Reports missing data that recovery would need, even if no file that was read is damaged. Null
   * once a newer snapshot exists, because the files are then obsolete and may have been purged.
   */
  missingAt(snapshotZxid: number): ScrubFinding | null {
    if (snapshotZxid !== this.#baseZxid || this.#isNeededUnread) return null;
    const [reached, synced] = [zxidToHex(this.#reachedZxid), zxidToHex(this.#syncedZxid)];
    const short = `the log ends at zxid 0x${reached}, but transaction 0x${synced} was written`;
    const gap = this.#gap ?? (this.#reachedZxid < this.#syncedZxid ? short : null);
    if (gap !== null) return { directory: 'log', name: null, message: `Data is missing: ${gap}` };
    const message = `Data is missing: the file "${snapshotName(snapshotZxid)}" no longer exists`;
    return this.#isBaseMissing ? { directory: 'snap', name: null, message } : null;
  }

  #withinBudget(older: readonly Target[], belowZxid: number): Target[] {
    const chosen: Target[] = [];
    let bytes = 0;
    for (const target of older.toSorted((a, b) => b.zxid - a.zxid)) {
      if (target.zxid >= belowZxid) continue;
      if (bytes >= OLDER_BYTES_MAX) {
        this.resumeZxid = target.zxid + 1;
        break;
      }
      bytes += this.#parts.port.reader.sizeBytes(target.directory, target.name);
      chosen.push(target);
    }
    return chosen;
  }

  #openNext(): { readonly target: Target; readonly check: FileCheck } | null {
    const target = this.#targets.pop();
    if (target === undefined) return null;
    const { watermark, options, port } = this.#parts;
    const { name, zxid, directory, untilZxid } = target;
    const recordBytesMax = Math.max(options.recordBytesMax, OLD_RECORD_BYTES_MAX);
    const isOwn = zxid >= watermark.ownSinceZxid;
    const check =
      directory === 'snap'
        ? // The first snapshot of our own precedes the first log file.
          new SnapshotFileCheck(port.reader, name, zxid >= watermark.ownSinceZxid - 1)
        : new LogFileCheck({ isOwn, untilZxid, recordBytesMax });
    this.#position = 0;
    this.#isFileEnd = false;
    this.#failedReads = 0;
    this.#current = { target, check };
    return this.#current;
  }

  #read(target: Target, check: FileCheck): void {
    const isPadding = check instanceof LogFileCheck && check.isInPadding;
    this.#isReading = true;
    const { directory, name } = target;
    const where = { directory, name, position: this.#position };
    this.#parts.port.read({ ...where, target: this.#chunk, isUncached: true }, (count, error) => {
      this.#isReading = false;
      this.costBytes += isPadding ? count / PADDING_DISCOUNT : count;
      if (error !== null) {
        this.#onReadError(target, check, error);
        return;
      }
      this.#failedReads = 0;
      this.#position += count;
      this.#isFileEnd = count < CHUNK_BYTES;
      if (count > 0) check.push(this.#chunk.subarray(0, count));
    });
  }

  #onReadError(target: Target, check: FileCheck, error: string): void {
    const isGone = this.#parts.port.reader.sizeBytes(target.directory, target.name) < 0;
    if (!isGone && ++this.#failedReads < READ_ATTEMPTS) return;
    if (!isGone && isMediaError(error)) {
      this.#close(target, check, error);
      return;
    }
    if (!isGone) {
      this.error ??= error;
      this.#isNeededUnread ||= target.isNeeded;
    } else if (target.isNeeded && target.directory === 'snap') this.#isBaseMissing = true;
    else if (target.isNeeded) this.#gap ??= `"${target.name}" is missing`;
    this.#current = null;
  }

  /** Checks an old log for gaps. Files that recovery needs are checked against the snapshot. */
  #whyOutOfSequence(target: Target, check: FileCheck): string | null {
    const { port, watermark } = this.#parts;
    const next = this.#segments.find(({ zxid }) => zxid > target.zxid);
    const isChecked = !target.isNeeded && target.zxid >= watermark.historySinceZxid;
    if (!isChecked || next === undefined || !(check instanceof LogFileCheck)) return null;
    return whyOutOfSequence(port.reader, check, target, next);
  }

  /** Apache leaves an incomplete file if it is stopped during a snapshot. */
  #isLeftover({ directory, name, zxid, isNeeded }: Target): boolean {
    const { port, watermark } = this.#parts;
    const isForeign = directory === 'snap' && zxid < watermark.ownSinceZxid;
    return isForeign && !isNeeded && !passesQuickTest(port.reader, name);
  }

  #close(target: Target, check: FileCheck, fault: string | null): void {
    const { directory, name, isNeeded } = target;
    this.#current = null;
    if (fault !== null && !this.#isLeftover(target)) {
      this.findings.push({ directory, name, message: `"${name}" is damaged: ${fault}` });
    }
    if (!isNeeded || !(check instanceof LogFileCheck)) return;
    const { firstZxid, lastZxid, link } = check;
    if (firstZxid !== ZXID_NONE && firstZxid > this.#reachedZxid) {
      const gap = whyDiscontinuous(this.#reachedZxid, firstZxid, link);
      if (gap !== null) this.#gap ??= `in "${name}", ${gap}`;
    }
    this.#reachedZxid = Math.max(this.#reachedZxid, lastZxid);
  }
}
