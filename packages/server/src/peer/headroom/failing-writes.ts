/**
 * Rate-limits clients whose write requests keep failing (ADR 33). The limit applies only while the
 * disk is so full that the server is using its reserve of free space.
 *
 * Every failed write, even a failed delete, adds an error record to the transaction log. A failed
 * multi adds one error for each of its operations. Without the limit, clients could therefore fill
 * the disk by retrying failed requests.
 */

import { SMALL_BYTES_MAX } from '../../ops/demand.ts';

/** After this many consecutive failures, a connection is limited to one write per second. */
export const FAILURES_MAX = 100;
const RETRY_MS = 1000;
const LARGE_RETRY_MS = 60_000;
/** The framing and header of a log entry. */
const ENTRY_BYTES = 48;

interface Failures {
  count: number;
  nextTryMs: number;
  nextLargeTryMs: number;
}

export class FailingWrites {
  /** An upper bound on the log space used by failures. The owner resets it when space is free. */
  totalBytes = 0;
  readonly #byConnection = new WeakMap<object, Failures>();
  readonly #nextReconfigMs = { failing: 0, other: 0 };

  onOutcome(connection: object, isOk: boolean, requestBytes: number, nowMs: number): void {
    const failures = this.#byConnection.get(connection);
    if (isOk) {
      if (failures !== undefined) failures.count = 0;
      return;
    }
    const counted = failures ?? { count: 0, nextTryMs: 0, nextLargeTryMs: 0 };
    this.#byConnection.set(connection, counted);
    counted.count++;
    this.totalBytes += requestBytes + ENTRY_BYTES;
    if (requestBytes <= SMALL_BYTES_MAX) return;
    counted.nextLargeTryMs = nowMs + LARGE_RETRY_MS;
  }

  admitsLarge(connection: object, nowMs: number): boolean {
    const nextTryMs = this.#byConnection.get(connection)?.nextLargeTryMs ?? 0;
    return nowMs >= nextTryMs;
  }

  /**
   * Connections whose last write failed share one reconfiguration per second, so that their retries
   * do not block the operator. The others share a second one, which limits clients that reconnect.
   */
  admitsReconfig(connection: object, nowMs: number): boolean {
    const group = (this.#byConnection.get(connection)?.count ?? 0) > 0 ? 'failing' : 'other';
    if (nowMs < this.#nextReconfigMs[group]) return false;
    this.#nextReconfigMs[group] = nowMs + RETRY_MS;
    return true;
  }

  /** An admitted write uses up the connection's attempt for this interval. */
  admits(connection: object, nowMs: number): boolean {
    const failures = this.#byConnection.get(connection);
    if (failures === undefined || failures.count < FAILURES_MAX) return true;
    if (nowMs < failures.nextTryMs) return false;
    failures.nextTryMs = nowMs + RETRY_MS;
    return true;
  }
}
