/**
 * FailingWrites: limits connections whose writes keep failing while the disk is nearly full. A
 * delete that fails is logged too, so retrying one could use up the disk (ADR 33).
 */

/** A connection with so many failures in a row gets one write a second. */
export const FAILURES_MAX = 100;
const RETRY_MS = 1000;

export class FailingWrites {
  readonly #byConnection = new WeakMap<object, { count: number; nextTryMs: number }>();

  onOutcome(connection: object, isOk: boolean): void {
    const failures = this.#byConnection.get(connection);
    if (isOk) this.#byConnection.delete(connection);
    else if (failures === undefined) this.#byConnection.set(connection, { count: 1, nextTryMs: 0 });
    else failures.count++;
  }

  /** A write that is admitted uses up the connection's try. */
  admits(connection: object, nowMs: number): boolean {
    const failures = this.#byConnection.get(connection);
    if (failures === undefined || failures.count < FAILURES_MAX) return true;
    if (nowMs < failures.nextTryMs) return false;
    failures.nextTryMs = nowMs + RETRY_MS;
    return true;
  }
}
