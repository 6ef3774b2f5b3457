/**
 * Provides the base class that the memory monitor and the disk space monitor share (ADR 33). From
 * the remaining capacity (headroom), it classifies the resource as ample, low or full, and logs
 * each change. The thresholds have hysteresis, so that the level does not flap.
 */

import type { LogLevel } from '../api/ready.ts';

/** As the metrics `zabra_memory_state` and `zabra_disk_state` show it. */
export const Level = { AMPLE: 0, LOW: 1, FULL: 2 } as const;

export type HeadroomLog = (level: LogLevel, source: string, message: string) => void;

const MIB = 1 << 20;

export function mibText(bytes: number): string {
  return `${(bytes / MIB).toFixed(Math.abs(bytes) < 10 * MIB ? 1 : 0)} MiB`;
}

export interface Thresholds {
  /** The level is LOW below this headroom. */
  readonly lowBytes: number;
  /** Hysteresis: to leave a level, headroom must exceed its threshold by this much. */
  readonly marginBytes: number;
}

export abstract class ResourceHeadroom {
  level: number = Level.AMPLE;
  /** Bytes until growth is refused; negative while the reserve is in use, Infinity if unknown. */
  headroomBytes = Number.POSITIVE_INFINITY;
  readonly #name: 'Memory' | 'Disk';
  readonly #log: HeadroomLog;

  constructor(name: 'Memory' | 'Disk', log: HeadroomLog) {
    this.#name = name;
    this.#log = log;
  }

  /** The kinds of writes (`Demand`) for which this server has no space. */
  abstract get refusals(): number;

  /** The bytes that writes in flight may still add: the headroom plus part of the reserve. */
  abstract get slackBytes(): number;

  /** Describes the current usage and the operator's remedies. */
  protected abstract describe(): string;

  protected setHeadroom(bytes: number, { lowBytes, marginBytes }: Thresholds): void {
    this.headroomBytes = bytes;
    const before = this.level;
    const isFull = bytes <= (before === Level.FULL ? marginBytes : 0);
    const isLow = bytes < lowBytes + (before === Level.AMPLE ? 0 : marginBytes);
    this.level = isFull ? Level.FULL : Number(isLow);
    if (this.level === before) return;
    const name = this.#name;
    if (isFull) this.#log('error', 'Headroom', `${name} is full: ${this.describe()}`);
    else if (isLow) this.#log('warn', 'Headroom', `${name} is low: ${this.describe()}`);
    else this.#log('info', 'Headroom', `${name} is no longer low`);
  }
}
