/**
 * SessionLease computes the earliest time, on the client's clock, at which the session can expire.
 * A server restarts the session timeout whenever it receives a request. A reply proves that the
 * server received the request. So if an answered request was sent at time t, the session lasts at
 * least until t plus the timeout.
 */

export class SessionLease {
  /** Send time of the newest frame that the server is known to have received. */
  #heardMs = Number.NEGATIVE_INFINITY;
  #sentCount = 0;
  #answeredCount = 0;
  /** The number of the frame whose reply is awaited, or 0 for none. */
  #awaited = 0;
  #awaitedMs = 0;

  /** Starts a new connection. Frames sent earlier will not be answered. */
  open(): void {
    this.#sentCount = 0;
    this.#answeredCount = 0;
    this.#awaited = 0;
  }

  onSent(nowMs: number): void {
    this.#sentCount++;
    if (this.#awaited > 0) return;
    this.#awaited = this.#sentCount;
    this.#awaitedMs = nowMs;
  }

  onAnswered(): void {
    this.#answeredCount++;
    if (this.#awaited === 0 || this.#answeredCount < this.#awaited) return;
    this.#heardMs = this.#awaitedMs;
    this.#awaited = 0;
  }

  /** Returns a time in the distant past until the first reply arrives. */
  untilMs(timeoutMs: number): number {
    return this.#heardMs + timeoutMs;
  }
}
