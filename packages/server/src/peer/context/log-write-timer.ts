/**
 * Times the synced writes of the transaction log for the metrics: how long a batch waited, how long
 * its write took, and how many transactions it held.
 */

import { epochOf } from '@zabra/protocol';
import type { DiskRequest } from '../../log/disk.ts';
import type { ServerStats } from './server-stats.ts';

type Clock = { readonly nowMs: number; readonly wallMs: number };
type Log = { readonly lastLoggedZxid: number };

export class LogWriteTimer {
  /** Timestamp of the last proposal received that is not yet on disk, ms; 0 for none. */
  proposedMs = 0;
  readonly #stats: ServerStats;
  readonly #clock: Clock;
  readonly #log: Log;
  /** Token of the synced log write in flight; 0 if there is none. */
  #token = 0;
  #submittedAtMs = 0;
  #completedAtMs = -1;
  #queueMs = 0;

  constructor(stats: ServerStats, clock: Clock, log: Log) {
    this.#stats = stats;
    this.#clock = clock;
    this.#log = log;
  }

  /** Called with every disk request. Only one log write is in flight, so one token suffices. */
  onSubmit(request: DiskRequest): void {
    if (request.kind !== 'write' || request.directory !== 'log' || !request.sync) return;
    this.#countBatch();
    this.#token = request.token;
    this.#submittedAtMs = this.#clock.nowMs;
  }

  /** Called with every completion, before `Storage.onDisk` can submit the next write. */
  onDisk(token: number): void {
    if (token !== this.#token) return;
    const stats = this.#stats;
    const { nowMs, wallMs } = this.#clock;
    const tookMs = Math.round(nowMs - this.#submittedAtMs);
    stats.fsyncTimeMs.add(tookMs);
    stats.logTotalMs.add(tookMs + this.#queueMs);
    if (this.proposedMs > 0) stats.ackMs.add(Math.max(0, wallMs - this.proposedMs));
    this.proposedMs = 0;
    this.#token = 0;
    this.#completedAtMs = nowMs;
  }

  /** Entries logged during the previous write waited for at most that write's duration. */
  #countBatch(): void {
    const stats = this.#stats;
    const { nowMs } = this.#clock;
    const { lastLoggedZxid } = this.#log;
    const count = lastLoggedZxid - stats.submittedZxid;
    const isOneEpoch = count > 0 && epochOf(lastLoggedZxid) === epochOf(stats.submittedZxid);
    stats.submittedZxid = lastLoggedZxid;
    if (isOneEpoch) stats.logBatchSize.add(count);
    const hasWaited = this.#completedAtMs === nowMs;
    this.#queueMs = hasWaited ? Math.round(nowMs - this.#submittedAtMs) : 0;
    stats.logQueueMs.add(this.#queueMs);
  }
}
