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
  /** Less headroom than this is low. */
  readonly lowBytes: number;
  /** A level is left only with this much more headroom than it began at. */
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

  /** The demands that this server cannot afford (`Demand`). */
  abstract get refusals(): number;

  /** What writes in flight may still add: the headroom and a part of the reserve. */
  abstract get slackBytes(): number;

  /** The figures, and what an operator can do. */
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
