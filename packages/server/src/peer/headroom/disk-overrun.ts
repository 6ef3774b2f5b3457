/**
 * Decides when a follower whose disk is nearly full disconnects from the leader to free space. On
 * rejoining, the follower replaces its transaction log with a snapshot from the leader (ADR 33).
 *
 * The follower must not disconnect while it is needed for a quorum. If it is needed, the leader
 * starts refusing writes as soon as the follower reports a full disk. The follower therefore
 * disconnects only if writes keep arriving for a while after the report, or if its emergency
 * reserve of disk space is almost used up.
 */

import { Demand } from '../../ops/demand.ts';
import type { Headroom } from './headroom.ts';

/** The time that the leader has to react to a report. */
const REACTION_MS = 250;
/** A fraction of the disk's reserve. Logging less than this is not yet dangerous. */
const LOGGED_PART = 1 / 8;

export class DiskOverrun {
  readonly #headroom: Headroom;
  /** When the ensemble began to accept writes that this member's disk cannot afford. */
  #since: { readonly ms: number; readonly cost: number } | null = null;

  constructor(headroom: Headroom) {
    this.#headroom = headroom;
  }

  /** Once a turn while serving. Returns why the role must end, or null. */
  tick(nowMs: number): string | null {
    const headroom = this.#headroom;
    const { disk, refusals, appliedCost } = headroom;
    const unheeded = disk.refusals & ~refusals;
    if ((unheeded & (Demand.BULKY | Demand.NEUTRAL)) === 0) {
      this.#since = null;
      return null;
    }
    this.#since ??= { ms: nowMs, cost: appliedCost };
    const isIgnored =
      nowMs >= this.#since.ms + REACTION_MS &&
      appliedCost > this.#since.cost + disk.reserveBytes * LOGGED_PART;
    // Do not wait if the reserve is almost used up.
    const isUrgent = (unheeded & Demand.NEUTRAL) !== 0 && (disk.refusals & Demand.RESERVE) !== 0;
    const isDue = (isIgnored || isUrgent) && headroom.needsLogReplaced;
    return isDue ? 'the transaction log has almost filled the disk' : null;
  }
}
