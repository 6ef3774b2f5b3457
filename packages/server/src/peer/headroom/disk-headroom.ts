/**
 * Computes how much disk space is left for client writes (ADR 33). A server exits if it cannot
 * write to its transaction log, so it starts refusing writes before the disk is full. It sets aside
 * space for snapshots and an emergency reserve. Writes that add data are refused first. As the
 * reserve is used up, other writes are refused too, and finally even deletes.
 */

import { Demand } from '../../ops/demand.ts';
import { type HeadroomLog, Level, mibText, ResourceHeadroom } from './resource-headroom.ts';

const RESERVE_BYTES_MAX = 256 << 20;
/** The fraction of a small disk that is reserved. */
const RESERVE_PART = 1 / 20;
/** The fraction of the remaining space for deletes that elections may borrow. */
const LOAN_PART = 1 / 32;
/** A snapshot that repairs damage leaves only this much for the log. */
const REPAIR_SPARE_BYTES = 1 << 20;
const PURGE_SPARE_BYTES = 128 << 10;
/** A high `autopurge.snapRetainCount` must not make an almost empty disk count as full. */
const KEPT_SNAPSHOTS_MAX = 3;

export type SnapshotPurpose = 'regular' | 'purge' | 'repair';

export interface Autopurge {
  readonly retainCount: number;
  /** Newest first. */
  snapshotSizes(): readonly number[];
}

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

function reserveOf({ sizeBytes }: DiskSpace): number {
  return Math.min(RESERVE_BYTES_MAX, Math.floor(sizeBytes * RESERVE_PART));
}

export class DiskHeadroom extends ResourceHeadroom {
  #spaces: DiskSpaces | null = null;
  /** Log bytes that the last report of free space does not include. */
  loggedBytes = 0;
  #snapshotBytes = 0;
  #deletionBytes = 0;
  /**
   * If other files have taken part of the space for deletes, elections may still use a little of
   * it, until free space falls to this floor. Null while the space for deletes is intact.
   */
  #loanFloorBytes: number | null = null;
  /** Snapshot sizes, newest first. Collected only if space is scarce enough for them to matter. */
  #snapshotSizes: readonly number[] = [];
  /** Expected free space in dataDir after snapshots that the last report does not fully include. */
  #afterSnapshotBytes = Number.POSITIVE_INFINITY;
  isWritingSnapshot = false;
  /** The series of snapshots before an early purge has begun; the log must leave space for it. */
  isInSeries = false;
  /** Null without autopurge. */
  readonly #purge: Autopurge | null;

  constructor(log: HeadroomLog, purge: Autopurge | null) {
    super('Disk', log);
    this.#purge = purge;
  }

  /** The most that snapshots will add before a purge can remove the present log files. */
  get seriesBytes(): number {
    const replacedBytes = this.#snapshotSizes.slice(1).reduce((sum, bytes) => sum + bytes, 0);
    const newBytes = (this.#purge?.retainCount ?? 1) * this.#snapshotBytes;
    return Math.max(this.#snapshotBytes, newBytes - replacedBytes);
  }

  get #keptBytes(): number {
    if (this.isInSeries) return this.seriesBytes;
    return Math.min(this.seriesBytes, KEPT_SNAPSHOTS_MAX * this.#snapshotBytes);
  }

  /** The last reported free space of the fuller disk; -1 if unknown. */
  get freeBytes(): number {
    const spaces = this.#spaces;
    return spaces === null ? -1 : Math.min(spaces.log.freeBytes, spaces.snap.freeBytes);
  }

  /** Infinity until the system has reported the space. */
  get reserveBytes(): number {
    return this.#spaces === null ? Number.POSITIVE_INFINITY : reserveOf(this.#spaces.log);
  }

  get refusals(): number {
    return this.level === Level.FULL ? this.refusalsAfter(0) : 0;
  }

  /** The kinds of writes (`Demand`) to refuse once the writes in flight have been logged. */
  refusalsAfter(inFlightBytes: number): number {
    const isFull = this.level === Level.FULL || inFlightBytes > this.headroomBytes;
    if (this.#spaces === null || !isFull) return 0;
    const { log } = this.#spaces;
    const freeBytes = this.#logFreeBytes(this.#spaces) - inFlightBytes;
    /** Returns `demand` if less than `part` of the reserve is free beyond `keptBytes`, else 0. */
    const below = (part: number, keptBytes: number, demand: number): number =>
      freeBytes - keptBytes < part * reserveOf(log) ? demand : 0;
    // Rewrites must leave space for the snapshots that let a purge free the disk.
    const isPurging = this.#isPurgingLogDisk(this.#spaces);
    const isOnLoan = freeBytes > (this.#loanFloorBytes ?? Number.POSITIVE_INFINITY);
    return (
      Demand.GROWING |
      (isPurging ? Demand.BULKY : below(1, this.#deletionBytes, Demand.BULKY)) |
      below(1 / 2, this.#remedyBytes(this.#spaces), Demand.NEUTRAL) |
      below(1 / 4, isOnLoan ? 0 : this.#deletionBytes, Demand.RESERVE) |
      below(1 / 16, 0, Demand.DELETION)
    );
  }

  get slackBytes(): number {
    return this.headroomBytes + (this.#spaces === null ? 0 : reserveOf(this.#spaces.log) / 4);
  }

  /** `unwrittenBytes` are still queued for the log, so the report shows their space as free. */
  onSpaces(spaces: DiskSpaces, unwrittenBytes: number): void {
    this.#spaces = spaces;
    if (!this.isWritingSnapshot) {
      this.#afterSnapshotBytes = Number.POSITIVE_INFINITY;
      const count = Math.max(KEPT_SNAPSHOTS_MAX, this.#purge?.retainCount ?? 0);
      const ampleBytes = 2 * count * this.#snapshotBytes + 6 * reserveOf(spaces.snap);
      const isAmple = this.level === Level.AMPLE && spaces.snap.freeBytes > ampleBytes;
      // The first reports may come before the tree is loaded.
      const isKnown = this.#snapshotBytes > 0;
      this.#snapshotSizes = isAmple && isKnown ? [] : (this.#purge?.snapshotSizes() ?? []);
    } else if (spaces.isShared) {
      this.#afterSnapshotBytes -= Math.max(0, this.loggedBytes - unwrittenBytes);
    }
    this.loggedBytes = unwrittenBytes;
  }

  /** Called when a snapshot starts. Its full size counts as used from now on. */
  onSnapshot(bytes: number): void {
    if (this.#spaces === null) return;
    const { freeBytes } = this.#spaces.snap;
    this.#afterSnapshotBytes = Math.min(freeBytes, this.#afterSnapshotBytes) - bytes;
    this.#snapshotSizes = [bytes, ...this.#snapshotSizes];
    this.isWritingSnapshot = true;
  }

  /** `deletionBytes` is the log space needed to delete the whole tree. */
  measure(snapshotBytes: number, deletionBytes: number): void {
    if (this.#spaces === null) return;
    const { log, snap, isShared } = this.#spaces;
    [this.#snapshotBytes, this.#deletionBytes] = [snapshotBytes, deletionBytes];
    const freeBytes = this.#logFreeBytes(this.#spaces);
    const floorBytes = Math.max(this.#loanFloorBytes ?? 0, freeBytes * (1 - LOAN_PART));
    this.#loanFloorBytes = freeBytes < deletionBytes ? floorBytes : null;
    const ofLog = freeBytes - reserveOf(log) - deletionBytes;
    const ofSnap = this.#snapFreeBytes(this.#spaces) - this.#keptBytes - reserveOf(snap);
    const reserve = reserveOf(ofLog < ofSnap ? log : snap);
    // The series starts when the disk is low and must still fit then, unless it can never fit.
    const { seriesBytes } = this;
    const unkeptBytes = seriesBytes < snap.sizeBytes ? seriesBytes - this.#keptBytes : 0;
    const lowBytes = 2 * reserve + snapshotBytes + (isShared ? unkeptBytes : 0);
    const thresholds = { lowBytes, marginBytes: reserve / 4 };
    this.setHeadroom(Math.min(ofLog, ofSnap), thresholds);
  }

  /** Whether the log is about to fill its disk, or to leave no room for a snapshot. */
  isLogCrowding(snapshotBytes: number): boolean {
    const spaces = this.#spaces;
    // A purge is about to free the space that this server's snapshots use.
    const isPurging = this.isInSeries || Number.isFinite(this.#afterSnapshotBytes);
    if (spaces === null || isPurging) return false;
    const neededBytes = spaces.isShared ? snapshotBytes + REPAIR_SPARE_BYTES : 0;
    return this.#logFreeBytes(spaces) < neededBytes + reserveOf(spaces.log) / 2;
  }

  /** Returns null if the snapshot leaves enough space for the log, and at least `logBytes`. */
  whyNoSnapshot(bytes: number, purpose: SnapshotPurpose, logBytes = 0): string | null {
    const spaces = this.#spaces;
    if (spaces === null) return null;
    const reserve = reserveOf(spaces.log);
    const spareBytes = {
      regular: Math.max(reserve / 2, logBytes),
      // Space for concurrent log writes. After deletes, a small snapshot can free the whole disk.
      purge: Math.max(Math.min(reserve / 4, PURGE_SPARE_BYTES + bytes / 4), logBytes),
      repair: REPAIR_SPARE_BYTES,
    };
    const needed = bytes + spareBytes[spaces.isShared ? purpose : 'repair'];
    const free = this.#snapFreeBytes(spaces);
    if (free >= needed) return null;
    return `it needs ${mibText(needed)} in dataDir, but ${mibText(Math.max(free, 0))} are free`;
  }

  protected describe(): string {
    const spaces = this.#spaces as DiskSpaces;
    const { isShared } = spaces;
    const log = { ...spaces.log, freeBytes: Math.max(0, this.#logFreeBytes(spaces)) };
    const snap = { ...spaces.snap, freeBytes: Math.max(0, this.#snapFreeBytes(spaces)) };
    const free = ({ freeBytes }: DiskSpace, name: string): string =>
      `${mibText(freeBytes)} are free in ${name}`;
    const places = isShared
      ? [free(snap, 'dataDir')]
      : [free(snap, 'dataDir'), free(log, 'dataLogDir')];
    const kept = `${mibText(reserveOf(log))} as margin, ${mibText(this.#keptBytes)} for snapshots`;
    const forLog = isShared ? '' : ', and room in the transaction log for deletes';
    const purge = this.#purge === null ? 'set autopurge.purgeInterval and ' : '';
    const remedy = `Enlarge the disk, or ${purge}delete znodes`;
    return `${places.join(', ')}. The server reserves ${kept}${forLog}. ${remedy}`;
  }

  /** Space needed to free the log's disk: for deletes, or a snapshot series if that still fits. */
  #remedyBytes(spaces: DiskSpaces): number {
    const hasSeries =
      this.#isPurgingLogDisk(spaces) && this.whyNoSnapshot(this.seriesBytes, 'purge') === null;
    return Math.max(this.#deletionBytes, hasSeries ? this.seriesBytes : 0);
  }

  /** Whether the snapshots that precede a purge are written to the log's file system. */
  #isPurgingLogDisk({ isShared }: DiskSpaces): boolean {
    return this.#purge !== null && isShared;
  }

  #logFreeBytes({ log, isShared }: DiskSpaces): number {
    const freeBytes = isShared ? Math.min(log.freeBytes, this.#afterSnapshotBytes) : log.freeBytes;
    return freeBytes - this.loggedBytes;
  }

  #snapFreeBytes({ snap, isShared }: DiskSpaces): number {
    return Math.min(snap.freeBytes, this.#afterSnapshotBytes) - (isShared ? this.loggedBytes : 0);
  }
}
