/**
 * Repairs: cleans up the data directories at startup, after the transaction log has been replayed.
 * It truncates a partly written last entry and removes leftover files. It also syncs the files and
 * directories, because the last writes of a crashed server may still be only in the page cache.
 * Afterwards, every transaction that was loaded into memory is safely on disk.
 */

import { ZXID_MAX, ZXID_NONE } from '@zabra/protocol';
import type { DiskPort } from './disk-port.ts';
import { type Epochs, encodeEpoch, type SettledEpochs } from './epoch-files.ts';
import {
  ACCEPTED_EPOCH_FILE,
  CURRENT_EPOCH_FILE,
  INTENT_FILE,
  NEWEST_LOG_MARK,
  RECEIVED_SNAPSHOT,
  SNAPSHOT_TEMPORARY,
  WATERMARK_FILE,
} from './file-names.ts';
import { readNewestLog } from './log-mark.ts';
import type { Cut } from './replay.ts';
import { type NamedFile, readSignature } from './survey.ts';
import type { Watermark } from './watermark.ts';

/** How many of the newest log files may have unsynced entries. A roll in Apache leaves two. */
const UNSYNCED_SEGMENTS_MAX = 2;
const LEFTOVERS = [SNAPSHOT_TEMPORARY, RECEIVED_SNAPSHOT, INTENT_FILE];

export interface RepairPlan {
  readonly cut: Cut | null;
  readonly lastZxid: number;
  /** The older log files and all future entries form one history without a gap. */
  readonly isWhole: boolean;
  /** The base snapshot, or null. */
  readonly snapshotName: string | null;
  readonly segments: readonly NamedFile[];
  /** There is no history, so any log files are empty and are removed. */
  readonly hasEmptySegments: boolean;
  readonly epochs: SettledEpochs;
  readonly epochsOnDisk: Epochs;
  /** The epoch to record in the watermark. A standalone server records none. */
  readonly statedEpoch: number;
  readonly recordBytesMax: number;
}

export class Repairs {
  readonly #port: DiskPort;
  readonly #watermark: Watermark;
  readonly #plan: RepairPlan;
  readonly #onDone: () => void;
  /** Log files that remain, oldest first. */
  readonly #segments: readonly NamedFile[];
  #pendingCount = 0;

  constructor(port: DiskPort, watermark: Watermark, plan: RepairPlan, onDone: () => void) {
    this.#port = port;
    this.#watermark = watermark;
    this.#plan = plan;
    this.#onDone = onDone;
    const { cut, segments, hasEmptySegments } = plan;
    const gone = cut !== null && cut.bytes === 0 ? cut.name : null;
    this.#segments = hasEmptySegments ? [] : segments.filter(({ name }) => name !== gone);
  }

  get newestSegmentZxid(): number {
    return this.#segments.at(-1)?.zxid ?? ZXID_NONE;
  }

  start(): void {
    // Start at one, so that the count cannot reach zero before all requests are sent.
    this.#pendingCount = 1;
    this.#repairLog();
    this.#repairSnapshots();
    this.#onePendingLess();
  }

  #repairLog(): void {
    const { cut, segments } = this.#plan;
    const kept = new Set(this.#segments);
    const gone = segments.filter((file) => !kept.has(file)).map(({ name }) => name);
    this.#port.remove('log', gone, this.#expect());
    this.#port.syncNames('log', this.#expect());
    if (cut !== null && cut.bytes > 0) {
      this.#port.truncate('log', cut.name, cut.bytes, this.#expect());
    }
    for (const { name } of this.#segments.slice(-UNSYNCED_SEGMENTS_MAX)) {
      this.#port.sync('log', name, this.#expect());
    }
    this.#repairWatermark();
  }

  /** The slot that was read may not be on stable storage yet, and the next write uses the other. */
  #repairWatermark(): void {
    const { lastZxid, isWhole, recordBytesMax, statedEpoch: currentEpoch } = this.#plan;
    // The epoch files must never be ahead of the watermark.
    const finished = this.#expect();
    const repairEpochs = () => this.#repairEpochs(finished);
    if (!this.#watermark.isInForce) {
      this.#watermark.rewrite({ currentEpoch }, repairEpochs);
      return;
    }
    this.#port.sync('log', WATERMARK_FILE, this.#expect());
    const signature = readSignature(this.#port.reader, this.#segments, recordBytesMax);
    const { wholeSinceZxid, checkpoint } = this.#watermark.fields;
    const change = {
      ...signature,
      syncedZxid: lastZxid,
      wholeSinceZxid: isWhole ? wholeSinceZxid : ZXID_MAX,
      currentEpoch,
      isClosed: true,
      // After a power cut without syncs, a standalone server may reuse the checkpoint's zxid.
      checkpoint: (checkpoint?.zxid ?? 0) > lastZxid ? null : checkpoint,
    };
    this.#watermark.rewrite(change, repairEpochs);
  }

  #repairSnapshots(): void {
    const { snapshotName, lastZxid } = this.#plan;
    // If the mark is ahead of the log, another server has truncated the log since it was written.
    const stale = readNewestLog(this.#port.reader) > lastZxid ? [NEWEST_LOG_MARK] : [];
    this.#port.remove('snap', [...LEFTOVERS, ...stale], this.#expect());
    if (snapshotName !== null) this.#port.sync('snap', snapshotName, this.#expect());
  }

  #repairEpochs(finished: () => void): void {
    const { epochs, epochsOnDisk } = this.#plan;
    const storeCurrent = () => {
      if (epochs.current === epochsOnDisk.current) finished();
      else this.#port.replace('snap', CURRENT_EPOCH_FILE, encodeEpoch(epochs.current), finished);
    };
    this.#watermark.raiseEpoch(epochs.accepted, () => {
      if (epochs.accepted === epochsOnDisk.accepted) storeCurrent();
      else {
        const bytes = encodeEpoch(epochs.accepted);
        this.#port.replace('snap', ACCEPTED_EPOCH_FILE, bytes, storeCurrent);
      }
    });
  }

  #expect(): () => void {
    this.#pendingCount++;
    return () => this.#onePendingLess();
  }

  #onePendingLess(): void {
    this.#pendingCount--;
    if (this.#pendingCount === 0) this.#onDone();
  }
}
