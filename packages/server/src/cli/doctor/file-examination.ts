/**
 * Checks files for damage that a server may not notice at startup, for `zabra doctor`. It reads old
 * logs, old snapshots, the epoch files, and `zabra.watermark` (a record of how far the log was
 * synced).
 *
 * An Apache server can leave incomplete files when it is killed. Those files do not count as
 * damage.
 */

import { epochOf, makeZxid, ZXID_MAX, ZXID_NONE, zxidToHex } from '@zabra/protocol';
import type { DiskDirectory, DiskReader } from '../../log/disk.ts';
import { correctedEpochs, readEpochs } from '../../log/epoch-files.ts';
import {
  checkFile,
  LogFileCheck,
  SnapshotFileCheck,
  whyOutOfSequence,
} from '../../log/file-checks.ts';
import { compressionOfName, WATERMARK_FILE } from '../../log/file-names.ts';
import { isMediaError } from '../../log/media-errors.ts';
import { SalvageReader } from '../../log/salvage-reader.ts';
import { SegmentReader } from '../../log/segment-reader.ts';
import { DAMAGED } from '../../log/side-record.ts';
import { passesQuickTest } from '../../log/snapshot-source.ts';
import type { StorageOptions } from '../../log/storage-types.ts';
import { type NamedFile, surveyDirectories } from '../../log/survey.ts';
import { readWatermark, whyWatermarkUnread } from '../../log/watermark.ts';
import type { OfflineStore } from '../../offline/offline-store.ts';
import type { Findings } from './findings.ts';

export class FileExamination {
  readonly #reader: DiskReader;
  readonly #options: StorageOptions;
  readonly #findings: Findings;

  constructor(reader: DiskReader, options: StorageOptions, findings: Findings) {
    this.#reader = reader;
    this.#options = options;
    this.#findings = findings;
  }

  /** Files from `ownSinceZxid` on were written by Zabra. */
  run(ownSinceZxid: number, isLive: boolean): void {
    const { segments, snapshots } = surveyDirectories(this.#reader);
    // The trial recovery has checked the newest log, whose end may be torn or growing.
    const wholeSinceZxid = readWatermark(this.#reader)?.wholeSinceZxid ?? ZXID_MAX;
    for (const [index, file] of segments.slice(0, -1).entries()) {
      const next = file.zxid >= wholeSinceZxid ? segments[index + 1] : undefined;
      this.#examine('log', file.name, () => this.#logFault(file, file.zxid >= ownSinceZxid, next));
    }
    for (const file of snapshots) {
      this.#examine('snap', file.name, () => this.#snapshotFault(file, ownSinceZxid));
    }
    this.#examineSideFiles(ownSinceZxid !== ZXID_MAX && !isLive);
  }

  /** Reports a replayed epoch change that no log header link or digest has checked for gaps. */
  noteUnchecked({ state, storage, baseZxid }: OfflineStore): void {
    const { agreed, isMismatching } = state.agreement;
    if (isMismatching) return;
    const { segments } = surveyDirectories(this.#reader);
    const segment = new SegmentReader(this.#reader, this.#options.recordBytesMax);
    const checkedZxid = Math.max(baseZxid, agreed.zxid, 0);
    const unlinked = segments.find(({ name, zxid }, index) => {
      const isMatchPoint = zxid === makeZxid(epochOf(zxid), 1) && zxid > checkedZxid + 1;
      if (!isMatchPoint || index === 0 || zxid > storage.lastLoggedZxid) return false;
      if (this.#reader.sizeBytes('log', name) < 0) return false;
      segment.open(name);
      return segment.link === ZXID_NONE;
    });
    if (unlinked === undefined) return;
    const zxid = zxidToHex(unlinked.zxid);
    this.#findings.add('HISTORY-UNCHECKED', `Cannot check for missing log files before 0x${zxid}`);
  }

  #examine(directory: DiskDirectory, name: string, faultOf: () => string | null): void {
    let fault: string | null;
    try {
      fault = faultOf();
    } catch (error) {
      // A running server may have purged it.
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') return;
      fault = (error as Error).message;
      if (!isMediaError(fault)) {
        this.#findings.add('FILE-UNREAD', `"${name}" was not checked: ${fault}`);
        return;
      }
    }
    if (fault === null || this.#reader.sizeBytes(directory, name) < 0) return;
    const repair =
      this.#options.scrubIntervalMs > 0
        ? 'A running Zabra server checks its files in the background and sets damaged ones aside'
        : 'The background file check (scrub) is off, so the server will not repair this file';
    this.#findings.add('FILE-DAMAGED', `"${name}": ${fault}. ${repair}`);
  }

  /** `next`, if given, is the file that must follow this one without a gap. */
  #logFault(file: NamedFile, isOwn: boolean, next: NamedFile | undefined): string | null {
    const { recordBytesMax } = this.#options;
    const check = new LogFileCheck({ isOwn, untilZxid: Infinity, recordBytesMax });
    const fault = checkFile(this.#reader, 'log', file.name, check);
    if (fault !== null) return fault;
    if (isOwn) return next === undefined ? null : whyOutOfSequence(this.#reader, check, file, next);
    // The check mistakes some damage in Apache's files for a torn end, but no entry follows a real
    // torn end.
    const salvage = new SalvageReader(this.#reader, file, recordBytesMax);
    for (let step = salvage.step(); step !== 'end'; step = salvage.step()) {
      if (step === 'entry' && salvage.isAfterDamage) {
        return `some entries before zxid 0x${zxidToHex(salvage.lastZxid)} are unreadable`;
      }
    }
    return null;
  }

  /**
   * Apache writes a snapshot under its final name, so one may be incomplete. Either server may have
   * written the snapshot just before `ownSinceZxid`. The scrub judges it in the same way.
   */
  #snapshotFault({ name, zxid }: NamedFile, ownSinceZxid: number): string | null {
    const mayBeOwn = ownSinceZxid !== ZXID_MAX && zxid >= ownSinceZxid - 1;
    const check = new SnapshotFileCheck(this.#reader, name, mayBeOwn);
    const fault = checkFile(this.#reader, 'snap', name, check);
    if (fault === null || zxid >= ownSinceZxid) return fault;
    const isCut = compressionOfName(name) !== 'none' && fault.includes('cut off');
    return isCut || !passesQuickTest(this.#reader, name) ? null : fault;
  }

  /** `mayCompare`: the watermark is valid, and no server is writing it. */
  #examineSideFiles(mayCompare: boolean): void {
    if (whyWatermarkUnread(this.#reader) === DAMAGED) {
      const sentence = `"${WATERMARK_FILE}" is damaged. The server will replace it at startup`;
      this.#findings.add('FILE-DAMAGED', sentence);
    }
    if (!this.#options.isEnsemble) return;
    const found = readEpochs(this.#reader);
    const slot = mayCompare ? readWatermark(this.#reader) : null;
    const { damage } =
      slot === null ? found : correctedEpochs(found, slot.acceptedEpochMax, slot.currentEpoch);
    if (damage === null) return;
    const repair = 'The server will repair this file at its next successful start';
    this.#findings.add('FILE-DAMAGED', `${damage}. ${repair}`);
  }
}
