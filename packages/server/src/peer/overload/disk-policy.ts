/**
 * The disk policy: pure functions from free space, file sizes and settings to a level and to the
 * next action (ADR 49). A server exits if it cannot write to its log, so it sets space aside for
 * snapshots, for deleting the whole tree, and as a reserve. None of them borrows from another.
 *
 * Autopurge keeps the newest N snapshots and the logs since the oldest of them. A *series* of N new
 * snapshots therefore lets it delete everything that exists now.
 */

import {
  ALLOWANCE_PART,
  DISK_RESERVE_BYTES_MAX,
  DISK_RESERVE_PART,
  KEPT_SNAPSHOTS,
  LOG_SPARE_BYTES,
} from '../../ops/base/tuning.ts';
import { Level, levelOf, mibText } from './pressure.ts';

export interface DiskSpace {
  readonly freeBytes: number;
  readonly sizeBytes: number;
}

export interface DiskSpaces {
  readonly log: DiskSpace;
  readonly snap: DiskSpace;
  /** Both directories are on one file system. */
  readonly isShared: boolean;
}

/** The free space excludes what the log and a snapshot in progress will still write. */
export interface DiskFacts extends DiskSpaces {
  /** The size that a snapshot would have now. */
  readonly snapshotBytes: number;
  /** The log space that deleting the whole tree would take. */
  readonly deletionBytes: number;
  /** `autopurge.snapRetainCount`; 0 without autopurge. */
  readonly retainCount: number;
  /** The total size of the snapshots that are purged before a series is complete. */
  readonly replacedBytes: number;
  readonly isInSeries: boolean;
}

export interface DiskVerdict {
  readonly level: number;
  /** How much the data may grow; negative once that is refused. */
  readonly roomBytes: number;
  /** If other files have taken space that deletes need, locks may still go down to this much. */
  readonly lockFloorBytes: number | null;
}

export type SnapshotPurpose = 'regular' | 'purge' | 'repair';

export function reserveOf({ sizeBytes }: DiskSpace): number {
  return Math.min(DISK_RESERVE_BYTES_MAX, Math.floor(sizeBytes * DISK_RESERVE_PART));
}

/** The most that snapshots will add before a purge can remove the present log files. */
export function seriesBytesOf({ retainCount, snapshotBytes, replacedBytes }: DiskFacts): number {
  return Math.max(snapshotBytes, retainCount * snapshotBytes - replacedBytes);
}

function keptBytesOf(facts: DiskFacts): number {
  const bytesMax = facts.isInSeries ? Infinity : KEPT_SNAPSHOTS * facts.snapshotBytes;
  return Math.min(seriesBytesOf(facts), bytesMax);
}

export function judgeDisk(facts: DiskFacts, before: DiskVerdict): DiskVerdict {
  const { log, snap, isShared, snapshotBytes, deletionBytes } = facts;
  const floorBytes = Math.max(before.lockFloorBytes ?? 0, log.freeBytes * (1 - ALLOWANCE_PART));
  const lockFloorBytes = log.freeBytes < deletionBytes ? floorBytes : null;
  const ofLog = log.freeBytes - reserveOf(log) - deletionBytes;
  const ofSnap = (isShared ? ofLog : snap.freeBytes - reserveOf(snap)) - keptBytesOf(facts);
  const roomBytes = Math.min(ofLog, ofSnap);
  const reserve = reserveOf(ofLog < ofSnap ? log : snap);
  // The series starts when the disk is low and must still fit then, unless it can never fit.
  const seriesBytes = seriesBytesOf(facts);
  const unkeptBytes =
    isShared && seriesBytes < snap.sizeBytes ? seriesBytes - keptBytesOf(facts) : 0;
  const spareBytes = roomBytes - 2 * reserve - snapshotBytes - unkeptBytes;
  const level = levelOf(before.level, roomBytes, spareBytes, reserve / 4);
  const verdict = { level, roomBytes, lockFloorBytes };
  return { ...verdict, level: levelAfter(facts, verdict, 0) };
}

/** Updates must leave space for deletes, and for the snapshots that a purge or a rejoin needs. */
export function updateBytesOf(facts: DiskFacts): number {
  const [bytes, seriesBytes] = [facts.log.freeBytes - facts.deletionBytes, seriesBytesOf(facts)];
  return facts.isShared && bytes >= seriesBytes ? bytes - seriesBytes : bytes;
}

/** The level once the log has grown by `logBytes`. */
export function levelAfter(facts: DiskFacts, verdict: DiskVerdict, logBytes: number): number {
  if (verdict.level < Level.FULL && logBytes <= verdict.roomBytes) return verdict.level;
  const { log, isShared, deletionBytes, retainCount } = facts;
  const freeBytes = log.freeBytes - logBytes;
  const reserve = reserveOf(log);
  if (freeBytes < reserve / 16) return Level.SPENT;
  const isAboveFloor = freeBytes > (verdict.lockFloorBytes ?? Number.POSITIVE_INFINITY);
  if (freeBytes - (isAboveFloor ? 0 : deletionBytes) < reserve / 4) return Level.CRITICAL;
  const leftBytes = updateBytesOf(facts) - logBytes;
  if (leftBytes < reserve / 2) return Level.SCARCE;
  const isPurging = retainCount > 0 && isShared;
  return isPurging || leftBytes < reserve ? Level.TIGHT : Level.FULL;
}

/** Why a snapshot would take space that the log needs; null if it fits. */
export function lackFor(facts: DiskFacts, bytes: number, purpose: SnapshotPurpose) {
  const { log, deletionBytes } = facts;
  const reserve = reserveOf(log);
  const hasLocks = log.freeBytes - deletionBytes >= reserve / 4;
  // Once locks are refused anyway, a small snapshot after deletes can still free the whole disk.
  const lastBytes = Math.min(reserve / 16, LOG_SPARE_BYTES) + bytes / 4;
  const spareBytes = {
    regular: deletionBytes + reserve / 2,
    purge: deletionBytes + (hasLocks ? reserve / 3 : lastBytes),
    repair: Math.min(reserve / 4, 8 * LOG_SPARE_BYTES),
  };
  // If no purge follows, the space kept for a snapshot belongs to one from the leader, and half of
  // the room beyond it to the writes in flight.
  const keptBytes = purpose === 'regular' && facts.retainCount === 0 ? 2 * bytes : 0;
  const neededBytes = bytes + keptBytes + spareBytes[facts.isShared ? purpose : 'repair'];
  const freeBytes = Math.max(0, facts.snap.freeBytes);
  if (freeBytes >= neededBytes) return null;
  return `it needs ${mibText(neededBytes)} in dataDir, but ${mibText(freeBytes)} are free`;
}

/**
 * Whether a learner must replace its log with a snapshot from the leader while that still fits.
 * `isAlone`: the ensemble accepts large writes, and no purge of our own is about to free space.
 */
export function mustFetch(facts: DiskFacts, level: number, isAlone: boolean): boolean {
  const { log, isShared, snapshotBytes, retainCount } = facts;
  const neededBytes = (isShared ? snapshotBytes + reserveOf(log) / 4 : 0) + reserveOf(log) / 2;
  const isDue = (isAlone && log.freeBytes < neededBytes) || level >= Level.CRITICAL;
  return retainCount > 0 && isDue && lackFor(facts, snapshotBytes, 'repair') === null;
}

/** Describes the usage and the operator's remedies. */
export function describeDisk(facts: DiskFacts): string {
  const { log, snap, isShared, retainCount } = facts;
  const free = ({ freeBytes }: DiskSpace, name: string): string =>
    `${mibText(Math.max(0, freeBytes))} are free in ${name}`;
  const places = [free(snap, 'dataDir'), ...(isShared ? [] : [free(log, 'dataLogDir')])].join(', ');
  const kept = `${mibText(reserveOf(log))} as margin, ${mibText(keptBytesOf(facts))} for snapshots`;
  const forLog = isShared ? '' : ', and room in the transaction log for deletes';
  const purge = retainCount === 0 ? 'set autopurge.purgeInterval and ' : '';
  const remedy = `Enlarge the disk, or ${purge}delete znodes`;
  return `${places}. The server reserves ${kept}${forLog}. ${remedy}`;
}
