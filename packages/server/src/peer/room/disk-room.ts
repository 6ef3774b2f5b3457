/**
 * DiskRoom: how much this server may still write. A failed write to the log ends the process, so it
 * keeps a reserve and room for one snapshot, and gives up the reserve step by step (ADR 33).
 */

import { Demand } from '../../ops/demand.ts';
import { Level, mibText, ResourceRoom, type RoomLog } from './resource-room.ts';

const RESERVE_BYTES_MAX = 256 << 20;
/** Of a small disk. */
const RESERVE_PART = 1 / 20;
/** A snapshot that repairs damage leaves only this much for the log. */
const REPAIR_SPARE_BYTES = 1 << 20;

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

export class DiskRoom extends ResourceRoom {
  #spaces: DiskSpaces | null = null;
  /** Logged since the system reported the spaces. */
  loggedBytes = 0;
  #snapshotBytes = 0;

  constructor(log: RoomLog) {
    super('Disk', log);
  }

  /** Of the fuller disk, as the system last reported it; -1 if unknown. */
  get freeBytes(): number {
    const spaces = this.#spaces;
    return spaces === null ? -1 : Math.min(spaces.log.freeBytes, spaces.snap.freeBytes);
  }

  /** Infinity until the system has reported the space. */
  get reserveBytes(): number {
    return this.#spaces === null ? Number.POSITIVE_INFINITY : reserveOf(this.#spaces.log);
  }

  get refusals(): number {
    if (this.#spaces === null || this.level !== Level.FULL) return 0;
    const { log } = this.#spaces;
    const reserveLeft = (log.freeBytes - this.loggedBytes) / reserveOf(log);
    const bulky = reserveLeft < 1 ? Demand.BULKY : 0;
    const neutral = reserveLeft < 1 / 2 ? Demand.NEUTRAL : 0;
    return Demand.GROWING | bulky | neutral | (reserveLeft < 1 / 4 ? Demand.RESERVE : 0);
  }

  get slackBytes(): number {
    return this.headroomBytes + (this.#spaces === null ? 0 : reserveOf(this.#spaces.log) / 4);
  }

  onSpaces(spaces: DiskSpaces): void {
    this.#spaces = spaces;
    this.loggedBytes = 0;
  }

  measure(snapshotBytes: number): void {
    if (this.#spaces === null) return;
    const { log, snap } = this.#spaces;
    this.#snapshotBytes = snapshotBytes;
    const ofLog = log.freeBytes - this.loggedBytes - reserveOf(log);
    const ofSnap = this.#snapFreeBytes(this.#spaces) - snapshotBytes - reserveOf(snap);
    const reserve = reserveOf(ofLog < ofSnap ? log : snap);
    const thresholds = { lowBytes: 2 * reserve + snapshotBytes, marginBytes: reserve / 4 };
    this.setHeadroom(Math.min(ofLog, ofSnap), thresholds);
  }

  /** Null if a snapshot of that size would leave the log enough. */
  whyNoSnapshot(bytes: number, isRepair: boolean): string | null {
    const spaces = this.#spaces;
    if (spaces === null) return null;
    const isSparing = spaces.isShared && !isRepair;
    const needed = bytes + (isSparing ? reserveOf(spaces.log) / 2 : REPAIR_SPARE_BYTES);
    const free = this.#snapFreeBytes(spaces);
    if (free >= needed) return null;
    return `it needs ${mibText(needed)} in dataDir, and ${mibText(Math.max(free, 0))} are free`;
  }

  protected describe(): string {
    const { log, snap, isShared } = this.#spaces as DiskSpaces;
    const free = ({ freeBytes }: DiskSpace, name: string): string =>
      `${mibText(freeBytes)} are free in ${name}`;
    const places = isShared
      ? [free({ ...snap, freeBytes: snap.freeBytes - this.loggedBytes }, 'dataDir')]
      : [free(snap, 'dataDir'), free(log, 'dataLogDir')];
    const kept = `${mibText(reserveOf(log))} and a snapshot of ${mibText(this.#snapshotBytes)}`;
    const remedy = 'Enlarge the disk, set autopurge.purgeInterval, or delete znodes';
    return `${places.join(', ')}, and the server keeps room for ${kept}. ${remedy}`;
  }

  #snapFreeBytes({ snap, isShared }: DiskSpaces): number {
    return snap.freeBytes - (isShared ? this.loggedBytes : 0);
  }
}
