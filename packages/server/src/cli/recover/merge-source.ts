/**
 * Examines one member's data directory for `zabra recover --merge`, which combines the transaction
 * logs of several members. It lists the intact transactions and determines the member's last zxid,
 * which can only be estimated if files are damaged. It changes no file.
 */

import fs from 'node:fs';
import path from 'node:path';
import { counterOf, epochOf, ZXID_MAX, ZXID_NONE } from '@zabra/protocol';
import type { DataDirectories } from '../../config/data-directories.ts';
import type { DiskReader } from '../../log/disk.ts';
import { readEpochs } from '../../log/epoch-files.ts';
import { txnTimeMs } from '../../log/log-entry.ts';
import { readDiverged } from '../../log/log-mark.ts';
import { TolerantReader } from '../../log/media-errors.ts';
import { SalvageReader } from '../../log/salvage-reader.ts';
import { SegmentReader } from '../../log/segment-reader.ts';
import { type NamedFile, surveyDirectories } from '../../log/survey.ts';
import { readWatermark } from '../../log/watermark.ts';
import { DryRunDisk, OfflineStore, type StoreOptions } from '../../offline/offline-store.ts';
import type { ReadProgress } from '../../offline/read-progress.ts';

/** Beyond this many, only a sample of the transactions is compared between directories. */
const TIMES_MAX = 1 << 18;
const SAMPLE_PERIOD = 1024;

/** Intact entries with consecutive zxids, adjacent in one file. */
export interface Run {
  readonly name: string;
  readonly position: number;
  readonly firstZxid: number;
  lastZxid: number;
  endPosition: number;
  /** The zxid of the preceding entry; ZXID_NONE if the run follows damage or the header. */
  readonly afterZxid: number;
  /** Nothing but padding follows it in the file. */
  isFileEnd: boolean;
}

export type MergeSource = Awaited<ReturnType<typeof examineSource>>;

/** Throws if the directory is unusable for a reason other than damage. */
export async function examineSource(
  directories: DataDirectories,
  options: StoreOptions,
  progress: ReadProgress,
) {
  const disk = new DryRunDisk(directories, false, progress.watch);
  const isLogDirectorySeparate = directories.log !== directories.snap;
  const storage = { ...options.storage, isLogDirectorySeparate };
  const store = new OfflineStore(disk, { ...options, storage, toleratesDamage: true });
  const failure = await store.recover();
  if (failure !== null) throw new Error(`Cannot use "${directories.snap}": ${failure.message}`);
  const reader = new TolerantReader(disk.reader);
  const { segments, snapshots } = surveyDirectories(reader);
  const slot = store.storage.ownSinceZxid === ZXID_MAX ? null : readWatermark(reader);
  return {
    place: directories.snap,
    sid: readSid(directories),
    reader,
    close: () => disk.close(),
    recordBytesMax: storage.recordBytesMax,
    segments,
    snapshots,
    historyId: store.storage.historyId,
    /** Apache's server does not record how far its log has reached. */
    hasWatermark: slot !== null,
    checkpoint: slot?.checkpoint ?? null,
    /** A diverged member's entries are usable, but its snapshots and file order are not trusted. */
    isDiverged: readDiverged(reader) !== null,
    ...boundsOf(store, reader, segments.length > 0),
    ...indexLog(reader, segments, storage.recordBytesMax),
  };
}

function boundsOf({ storage }: OfflineStore, reader: DiskReader, hasLog: boolean) {
  const { damage, acceptedEpoch, currentEpoch, lastLoggedZxid } = storage;
  const slot = readWatermark(reader);
  const zxid = Math.max(0, damage?.zxidMin ?? lastLoggedZxid);
  // An erased disk, or snapshots without their dataLogDir, look like a short intact history.
  const hasEvidence = hasLog || slot !== null;
  const isEndKnown = hasEvidence && (damage === null || damage.zxidMax === zxid);
  // The epoch files have no checksum, so currentEpoch counts only if nothing contradicts it.
  const { accepted, current } = readEpochs(reader);
  const stored = (slot?.currentEpoch ?? -1) >= 0 ? slot?.currentEpoch : current;
  const isEpochKnown =
    damage === null || (stored === currentEpoch && currentEpoch <= (accepted ?? acceptedEpoch));
  return {
    damage: damage?.reason ?? (hasEvidence ? null : 'It has no log files'),
    acceptedEpoch,
    /** The history reached this zxid, and ended there if `isEndKnown`. */
    zxid,
    isEndKnown,
    /** Upper bound of the current epoch; Infinity: nothing is known. */
    epochMax: hasEvidence || currentEpoch > 0 ? currentEpoch : Infinity,
    /** The leader of this epoch is known to have had the history up to `zxid`. */
    epoch: Math.max(epochOf(zxid), isEndKnown && isEpochKnown ? currentEpoch : 0),
  };
}

function indexLog(reader: DiskReader, segments: readonly NamedFile[], recordBytesMax: number) {
  const runs: Run[] = [];
  /** Keyed by the zxid in the file name. */
  const links = new Map<number, number>();
  /** Timestamps distinguish transactions of different histories that have the same zxid. */
  const times = new Map<number, number>();
  for (const file of segments) {
    const salvage = new SalvageReader(reader, file, recordBytesMax);
    const { segment } = salvage;
    if (segment.link !== ZXID_NONE) links.set(file.zxid, segment.link);
    let run: Run | null = null;
    for (let step = salvage.step(); step !== 'end'; step = salvage.step()) {
      if (step === 'more') continue;
      const { zxid, entryPosition: position } = segment;
      if (times.size < TIMES_MAX || counterOf(zxid) % SAMPLE_PERIOD === 1) {
        times.set(zxid, txnTimeMs(segment.buffer, segment.start));
      }
      const afterZxid: number = run === null || salvage.isAfterDamage ? ZXID_NONE : run.lastZxid;
      if (run !== null && afterZxid !== ZXID_NONE && zxid <= afterZxid + 1) run.lastZxid = zxid;
      else {
        const start = { name: file.name, position, firstZxid: zxid, afterZxid };
        run = { ...start, lastZxid: zxid, endPosition: 0, isFileEnd: false };
        runs.push(run);
      }
      run.endPosition = segment.position;
    }
    if (run !== null) run.isFileEnd = salvage.isTailClean;
  }
  return { runs, links, times };
}

/** Returns a reader positioned before the first entry of the run. */
export function openRun({ reader, recordBytesMax }: MergeSource, run: Run): SegmentReader {
  const segment = new SegmentReader(reader, recordBytesMax);
  segment.open(run.name);
  segment.seek(run.position);
  return segment;
}

/** Reads the server ID from the `myid` next to `version-2`; null if there is none. */
function readSid({ snap }: DataDirectories): number | null {
  const file = path.join(path.dirname(snap), 'myid');
  if (path.basename(snap) !== 'version-2' || !fs.existsSync(file)) return null;
  const text = fs.readFileSync(file, 'utf8').trim();
  return /^\d+$/.test(text) ? Number(text) : null;
}
