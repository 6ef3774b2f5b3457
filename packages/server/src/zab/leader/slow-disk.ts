/**
 * Replaces a leader whose own disk holds the ensemble back (ADR 52). The followers can commit
 * without the leader's disk, until its unsynced transactions fill their account. Commits then wait.
 *
 * That alone does not blame the leader, because all disks may be equally slow. What counts is the
 * time for which commits wait although a quorum of followers has stored every proposal, and so has
 * nothing to do. That time adds up, and is forgiven at half the rate while they have work.
 *
 * The leader also steps down if a commit has waited for syncLimit and its disk still lacks that
 * transaction. Voters that it cannot reach may then form a quorum with its followers.
 */

import type { LoggerHost, TimingHost } from '../zab-host.ts';
import type { HandOver } from './hand-over.ts';

/** The leader transfers leadership once it has kept its followers idle for this many ticks. */
const TRANSFER_TICKS = 1 / 2;
/** So a leader stays if its followers are idle for less than a third of the time. */
const FORGIVEN_PART = 1 / 2;

type SlowDiskHost = TimingHost & LoggerHost;

export class SlowDisk {
  readonly #host: SlowDiskHost;
  readonly #handOver: HandOver;
  #tickedMs: number;
  #idleMs = 0;
  /** Whether the followers were idle in the previous turn. */
  #wasHolding = false;
  /** The commit that waits without this disk having stored it, and since when. */
  #awaitedZxid = -1;
  #awaitedMs = 0;
  /** The earliest time for the next attempt at a transfer. */
  #retryMs = 0;

  constructor(host: SlowDiskHost, handOver: HandOver) {
    this.#host = host;
    this.#handOver = handOver;
    this.#tickedMs = host.nowMs();
  }

  /** Call once per turn while established. Returns why the leader must step down, or null. */
  tick(isHolding: boolean, awaitedZxid: number): string | null {
    const { limits, pace } = this.#host;
    const now = this.#host.nowMs();
    // A pause of this process says nothing about its disk.
    const elapsedMs = Math.max(0, now - this.#tickedMs - pace.lagMs);
    const idleMs = this.#idleMs + elapsedMs * (this.#wasHolding ? 1 : -FORGIVEN_PART);
    this.#idleMs = Math.max(0, idleMs);
    this.#tickedMs = now;
    this.#wasHolding = isHolding;
    const syncLimitMs = limits.syncLimitTicks * limits.tickTimeMs;
    if (awaitedZxid < 0 || awaitedZxid !== this.#awaitedZxid) this.#awaitedMs = now;
    this.#awaitedZxid = awaitedZxid;
    const stalledMs = now - this.#awaitedMs;
    if (stalledMs > syncLimitMs) return `the disk has stalled a commit for ${stalledMs} ms`;
    if (!isHolding || idleMs <= TRANSFER_TICKS * limits.tickTimeMs) return null;
    const reason = `the disk has kept the followers waiting for ${Math.round(idleMs)} ms`;
    return this.#resign(reason, idleMs > syncLimitMs);
  }

  /** An election disturbs more clients than a transfer does, so it is the last resort. */
  #resign(reason: string, isOverdue: boolean): string | null {
    if (!this.#handOver.isIdle) return null;
    const now = this.#host.nowMs();
    if (now < this.#retryMs) return isOverdue ? reason : null;
    const { syncLimitTicks, tickTimeMs } = this.#host.limits;
    this.#retryMs = now + syncLimitTicks * tickTimeMs;
    const objection = this.#handOver.begin(-1);
    const outcome =
      objection === null ? 'Transferring leadership' : `Cannot transfer leadership: ${objection}`;
    this.#host.log('warn', 'Leader', `This server is too slow to lead: ${reason}. ${outcome}`);
    return objection !== null && isOverdue ? reason : null;
  }
}
