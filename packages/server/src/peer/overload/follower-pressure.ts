/**
 * A learner's side of `leader-pressure.ts` (ADR 49). A follower reports its room whenever the
 * leader's estimate, the last report minus the writes since, is clearly wrong.
 *
 * If the leader needs a follower whose disk is full, it stops sending. If writes keep arriving, the
 * quorum can do without this member, which then leaves to replace its log with a snapshot.
 */

import { Demand, OUT_OF_MEMORY } from '../../ops/demand.ts';
import { MEASURE_MS, MEASURE_PART, READ_BYTES } from '../../ops/base/tuning.ts';
import type { Slack } from '../../zab/own-packets.ts';
import type { Overload } from './overload.ts';
import { Level, UPDATES } from './pressure.ts';

export class FollowerPressure {
  /** Null unless the leader takes reports from this member. */
  send: ((refusals: number, slack: Slack) => void) | null = null;
  readonly #own: Overload;
  #version = -1;
  #told = { refusals: 0, slackBytes: Infinity, logSlackBytes: Infinity, atCost: 0 };
  /** When the ensemble began to accept updates that this member's disk cannot afford. */
  #unheeded: { readonly ms: number; readonly loggedBytes: number } | null = null;

  constructor(own: Overload) {
    this.#own = own;
  }

  /** Whether a snapshot from the leader should replace the log. */
  get needsLogReplaced(): boolean {
    return this.#own.disk.mustFetch((this.#own.writes.refusals & Demand.BULKY) === 0);
  }

  /** Once a turn while serving. Returns why the role must end, or null. */
  tick(): string | null {
    if (this.#version === this.#own.version) return null;
    this.#version = this.#own.version;
    this.#report();
    const isDue = this.#isOverrun() && this.needsLogReplaced;
    return isDue ? 'the transaction log has almost filled the disk' : null;
  }

  #report(): void {
    const { ownRefusals, slackBytes, logSlackBytes, writes, ledger } = this.#own;
    if (this.send === null || slackBytes === Number.POSITIVE_INFINITY) return;
    const refusals = ownRefusals | (ledger.level >= Level.FULL ? OUT_OF_MEMORY : 0);
    const told = this.#told;
    const now = { refusals, slackBytes, logSlackBytes, atCost: writes.appliedCost };
    const isStale = (slack: keyof Slack): boolean =>
      Math.abs(told[slack] - (now.atCost - told.atCost) - now[slack]) >
      Math.max(READ_BYTES, now[slack] * MEASURE_PART);
    if (refusals === told.refusals && !isStale('slackBytes') && !isStale('logSlackBytes')) return;
    this.#told = now;
    this.send(refusals, now);
  }

  #isOverrun(): boolean {
    const { disk, writes, ledger, ownRefusals } = this.#own;
    const unheeded = ownRefusals & ~writes.refusals;
    if ((unheeded & UPDATES) === 0) {
      this.#unheeded = null;
      return false;
    }
    if ((unheeded & Demand.NEUTRAL) !== 0 && disk.level >= Level.CRITICAL) return true;
    const since = (this.#unheeded ??= { ms: ledger.nowMs, loggedBytes: disk.loggedBytes });
    // The leader reacts within one measurement of its own.
    const hasHadTime = ledger.nowMs >= since.ms + 2 * MEASURE_MS;
    return hasHadTime && disk.loggedBytes > since.loggedBytes + disk.reserveBytes * MEASURE_PART;
  }
}
