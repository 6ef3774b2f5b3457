/**
 * Decides what to do when the process is larger than the ledger explains, because of garbage or
 * fragmentation (ADR 49): first collect, and then lower the capacity.
 *
 * The resident size may not fall after deletes. The lowered capacity is therefore fixed when the
 * process reaches a new height, so that deleting data makes room again.
 */

import * as Tuning from '../ops/base/tuning.ts';
import { capacityOf } from '../peer/overload/budget.ts';

export interface ProcessSample {
  readonly limitBytes: number;
  readonly residentBytes: number;
  /** Heap plus buffers, including garbage. */
  readonly allocatedBytes: number;
}

/** The resident size above which memory is short. A large server needs less than a tenth. */
export function lineOf(limitBytes: number): number {
  const quarterOverheadBytes = (limitBytes - capacityOf(limitBytes)) / 4;
  return Math.max(limitBytes * Tuning.CEILING_PART, limitBytes - quarterOverheadBytes);
}

/** The kernel's queues are charged this far below the line, which leaves room for another turn. */
const NEAR_PART = 1 / 16;

/** Whether the kernel's queues must be charged to their clients (ADR 54). */
export function isNearLimit({ limitBytes, residentBytes }: ProcessSample): boolean {
  return residentBytes > lineOf(limitBytes) - limitBytes * NEAR_PART;
}

export class Backstop {
  ceilingBytes = Number.POSITIVE_INFINITY;
  /** The smallest sizes since the last collection. */
  #floor = { residentBytes: 0, allocatedBytes: 0 };
  #collectAtMs = 0;
  #highBytes = 0;

  /** A collection blocks the event loop. Only growth justifies one soon after the last. */
  wantsCollection({ limitBytes, residentBytes, allocatedBytes }: ProcessSample, nowMs: number) {
    const floor = this.#floor;
    floor.residentBytes = Math.min(floor.residentBytes, residentBytes);
    floor.allocatedBytes = Math.min(floor.allocatedBytes, allocatedBytes);
    if (residentBytes <= limitBytes * Tuning.COLLECT_PART) return false;
    const stepBytes = limitBytes * Tuning.COLLECT_STEP_PART;
    const grownBytes = Math.max(
      residentBytes - floor.residentBytes,
      allocatedBytes - floor.allocatedBytes,
    );
    const isNear = residentBytes > lineOf(limitBytes) - stepBytes;
    return grownBytes > stepBytes || (isNear && nowMs >= this.#collectAtMs);
  }

  onCollected({ residentBytes, allocatedBytes }: ProcessSample, startMs: number, endMs: number) {
    this.#floor = { residentBytes, allocatedBytes };
    const pauseMs = Math.max(Tuning.COLLECT_PAUSE_MS, (endMs - startMs) / Tuning.COLLECT_TIME_PART);
    this.#collectAtMs = startMs + pauseMs;
  }

  /** `storedBytes` is the part of the capacity that is in use. */
  onSample({ limitBytes, residentBytes }: ProcessSample, storedBytes: number): void {
    const stepBytes = limitBytes * Tuning.CEILING_STEP_PART;
    const excessBytes = residentBytes - lineOf(limitBytes);
    if (excessBytes < -limitBytes * Tuning.CEILING_RELEASE_PART) {
      this.ceilingBytes = Number.POSITIVE_INFINITY;
      this.#highBytes = 0;
    } else if (excessBytes > 0 && residentBytes > this.#highBytes + stepBytes) {
      this.#highBytes = residentBytes;
      // A small tree can always reuse the gaps in a large process.
      const floorBytes = capacityOf(limitBytes) * Tuning.CAPACITY_PART_MIN;
      this.ceilingBytes = Math.max(floorBytes, storedBytes - excessBytes);
    }
  }
}
