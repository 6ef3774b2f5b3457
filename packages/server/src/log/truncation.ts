/**
 * Truncation: handles a TRUNC packet from the leader by removing all transactions after a given
 * zxid from the disk. It also removes the snapshots that contain those transactions, so that a
 * restart cannot bring the transactions back (quorum-protocol.md 22, scenario S2).
 *
 * Before it changes any file, this class checks that the server can recover from the files that
 * will remain. That requires an older snapshot with valid checksums, followed by a log without
 * gaps. If the check passes, this class records the planned truncation in the file `zabra.intent`,
 * and then changes the files. That record lets the server complete the truncation after a crash.
 */

import { counterOf, ZXID_NONE } from '@zabra/protocol';
import { isSegmentName, isSnapshotName } from './file-names.ts';
import { type Intent, SAME_HISTORY } from './intent.ts';
import { Replay, type ReplaySink } from './replay.ts';
import { RollForward } from './roll-forward.ts';
import { SnapshotCheck } from './snapshot-reader.ts';
import { SnapshotSource } from './snapshot-source.ts';
import type { StorageParts } from './storage-parts.ts';
import { type NamedFile, type Survey, segmentsFrom, surveyDirectories } from './survey.ts';

/** `impossible`: nothing has changed on disk. */
export type TruncationStep = 'more' | 'wait' | 'done' | 'impossible';

const NO_SINK: ReplaySink = { applyTxn: () => undefined, txnError: null, digest: { hi: 0, lo: 0 } };

export class Truncation {
  readonly #parts: StorageParts;
  readonly #zxid: number;
  readonly #survey: Survey;
  /** Snapshots not above the zxid, newest first. */
  readonly #bases: NamedFile[];
  #base: NamedFile | null = null;
  #check: SnapshotCheck | null = null;
  #replay: Replay | null = null;
  #isCutting = false;
  #isDone = false;

  constructor(parts: StorageParts, zxid: number) {
    this.#parts = parts;
    this.#zxid = zxid;
    this.#survey = surveyDirectories(parts.port.reader);
    this.#bases = this.#survey.snapshots.filter((file) => file.zxid <= zxid);
  }

  /** Once it is done, the last zxid in the files. */
  get lastZxid(): number {
    return this.#replay?.lastZxid ?? ZXID_NONE;
  }

  /** Once it is done, the zxid of the snapshot from which the server would recover. */
  get baseZxid(): number {
    return this.#base?.zxid ?? ZXID_NONE;
  }

  step(bytesMax: number): TruncationStep {
    if (this.#isDone) return 'done';
    if (this.#isCutting) return 'wait';
    if (this.#replay !== null) return this.#stepReplay(this.#replay, bytesMax);
    return this.#stepCheck(bytesMax) ? 'more' : 'impossible';
  }

  #stepCheck(bytesMax: number): boolean {
    if (this.#check === null) {
      this.#base = this.#bases.shift() ?? null;
      if (this.#base === null) return false;
      const { reader } = this.#parts.port;
      this.#check = new SnapshotCheck(new SnapshotSource(reader, this.#base.name));
    }
    const result = this.#check.step(bytesMax);
    if (result === 'bad') this.#check = null;
    else if (result === 'good') this.#startReplay(this.#base as NamedFile);
    return true;
  }

  #startReplay(base: NamedFile): void {
    const { port, options, watermark } = this.#parts;
    const segments = segmentsFrom(this.#survey.segments, base.zxid);
    const bounds = {
      baseZxid: base.zxid,
      syncedZxid: null,
      ownSinceZxid: watermark.ownSinceZxid,
      isFirstFree: false,
      hasOlder: false,
      checkpoint: null,
      snapshotZxids: this.#survey.snapshots.map(({ zxid }) => zxid),
      zxidMax: this.#zxid,
      recordBytesMax: options.recordBytesMax,
    };
    this.#replay = new Replay(port.reader, segments, bounds, NO_SINK);
  }

  #stepReplay(replay: Replay, bytesMax: number): TruncationStep {
    const result = replay.step(bytesMax);
    if (result === 'more') return 'more';
    // No entry has a zxid with counter 0, so just remove everything above it (trap T13).
    const isThere = replay.lastZxid === this.#zxid || counterOf(this.#zxid) === 0;
    if (result === 'refused' || !isThere) return 'impossible';
    this.#cut(replay);
    return 'wait';
  }

  #cut({ end, lastZxid }: Replay): void {
    const intent: Intent = {
      kind: 'truncate',
      zxid: lastZxid,
      // If no entry is kept, remove the files that start after the base.
      keptSegmentZxid: end?.segmentZxid ?? lastZxid + 1,
      keptBytes: end?.bytes ?? 0,
      isWatermarked: this.#parts.watermark.isInForce,
      segmentNames: this.#survey.logNames.filter(isSegmentName),
      snapshotNames: this.#survey.snapNames.filter(isSnapshotName),
      keptZxid: ZXID_NONE,
      repairNumber: 0,
      historyId: SAME_HISTORY,
    };
    this.#isCutting = true;
    new RollForward(this.#parts, intent, () => {
      this.#isDone = true;
    }).start();
  }
}

/** Returns false if the file names already show that the truncation is impossible. */
export function mayTruncate(survey: Survey, zxid: number, lastZxid: number): boolean {
  if (zxid <= ZXID_NONE || zxid > lastZxid) return false;
  return survey.snapshots.some((file) => file.zxid <= zxid);
}
