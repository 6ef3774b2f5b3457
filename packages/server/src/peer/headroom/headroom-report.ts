/**
 * Decides when a follower reports its free memory and disk capacity (headroom) to the leader. The
 * leader uses these reports to refuse writes that the followers could not store. A follower sends a
 * new report in two cases:
 *
 * - The follower becomes able or unable to store some kind of write.
 * - The follower's free capacity differs significantly from the leader's estimate. That estimate is
 *   the last reported capacity minus the writes since that report.
 */

import type { Headroom } from './headroom.ts';

const STALE_COST_MIN = 64 * 1024;

export class HeadroomReport {
  readonly #headroom: Headroom;
  readonly #send: (refusals: number, slackBytes: number) => void;
  #version = -1;
  /** The last report, on which the leader bases its estimate. */
  #told = { refusals: 0, slackBytes: Number.POSITIVE_INFINITY, atCost: 0 };

  constructor(headroom: Headroom, send: (refusals: number, slackBytes: number) => void) {
    this.#headroom = headroom;
    this.#send = send;
  }

  /** Once a turn. */
  tick(): void {
    if (this.#version === this.#headroom.version) return;
    const { version, ownRefusals: refusals, slackBytes, appliedCost } = this.#headroom;
    this.#version = version;
    if (slackBytes === Number.POSITIVE_INFINITY) return;
    const told = this.#told;
    const assumedBytes = told.slackBytes - (appliedCost - told.atCost);
    const isStale = Math.abs(assumedBytes - slackBytes) > Math.max(STALE_COST_MIN, slackBytes / 8);
    if (refusals === told.refusals && !isStale) return;
    this.#told = { refusals, slackBytes, atCost: appliedCost };
    this.#send(refusals, Math.floor(slackBytes));
  }
}
