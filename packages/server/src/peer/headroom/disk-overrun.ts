/**
 * Decides when a follower disconnects from its leader to replace its transaction log with a
 * snapshot (ADR 33). It must not do so while the quorum depends on it. In that case, the leader
 * refuses writes as soon as the follower reports a full disk. The follower therefore leaves only
 * if the leader has kept sending writes for a while after that report, or if its disk reserve is
 * almost used up.
 */

import { Demand } from '../../ops/demand.ts';
import type { Headroom } from './headroom.ts';

/** The time that the leader has to react to a report. */
const REACTION_MS = 250;
/** Of the disk's reserve. Less traffic than this is no danger yet. */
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
    // The end of the reserve leaves no time to wait.
    const isUrgent = (unheeded & Demand.NEUTRAL) !== 0 && (disk.refusals & Demand.RESERVE) !== 0;
    const isDue = (isIgnored || isUrgent) && headroom.needsLogReplaced;
    return isDue ? 'the transaction log has almost filled the disk' : null;
  }
}
