/**
 * Starts a new epoch before the 32-bit counter in the zxid overflows. Well before the overflow, the
 * leader transfers leadership to itself. This transfer needs no election and disconnects no
 * clients.
 *
 * A transfer may be impossible, for example because some followers run Apache ZooKeeper. In that
 * case, the leader continues until just before the overflow, commits its outstanding proposals, and
 * steps down. This causes an election, as every overflow does in Apache ZooKeeper.
 */

import { counterOf } from '@zabra/protocol';
import type { IdentityHost, LoggerHost, TimingHost } from '../zab-host.ts';
import type { HandOver } from './hand-over.ts';

/** Rollover starts with this many zxids left, which lasts seconds on the busiest ensemble. */
const RESERVE_MAX = 2 ** 20;
/** For short epochs, the reserve is the epoch's size divided by this. */
const RESERVE_ONE_IN = 4;
/** When only 1/N of the reserve is left, the leader steps down without a transfer. */
const LAST_ONE_IN = 16;
/** The interval between attempts, in ms. */
const RETRY_MS = 1000;

type RolloverHost = IdentityHost & TimingHost & LoggerHost;

export class Rollover {
  readonly #host: RolloverHost;
  readonly #handOver: HandOver;
  readonly #reserve: number;
  #retryAtMs = 0;

  constructor(host: RolloverHost, handOver: HandOver) {
    const { zxidsPerEpoch } = host.limits;
    this.#host = host;
    this.#handOver = handOver;
    this.#reserve = Math.min(RESERVE_MAX, Math.floor(zxidsPerEpoch / RESERVE_ONE_IN));
  }

  /** Call once per turn while the leader is established. */
  tick(lastProposed: number): void {
    const left = this.#host.limits.zxidsPerEpoch - counterOf(lastProposed);
    const now = this.#host.nowMs();
    if (left > this.#reserve || !this.#handOver.isIdle) return;
    if (left <= this.#reserve / LAST_ONE_IN) {
      this.#host.log(
        'warn',
        'Rollover',
        `Stepping down: only ${left} zxids of this epoch are left`,
      );
      this.#handOver.drainAway();
      return;
    }
    if (now < this.#retryAtMs) return;
    this.#retryAtMs = now + RETRY_MS;
    const objection = this.#handOver.begin(this.#host.sid);
    const what =
      objection === null ? 'a new epoch begins' : `cannot start a new epoch: ${objection}`;
    this.#host.log('warn', 'Rollover', `${left} zxids of this epoch are left: ${what}`);
  }
}
