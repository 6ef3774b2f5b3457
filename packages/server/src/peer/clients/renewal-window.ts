/**
 * Limits the number of concurrent session revalidations, which this server requests from the leader
 * when clients reconnect. Further handshakes wait in a queue. Without the limit, hundreds of
 * handshakes could pile up during a short stall. Each member would then process them as one batch,
 * which would delay other clients' writes.
 *
 * Queuing must not cause a session to expire, even if the leader is slow or far away. A handshake
 * therefore bypasses the limit once it has waited for a small fraction of its session timeout.
 */

import { type ConnectRequest, RingQueue } from '@zabra/protocol';
import type { ClientConnection } from './client-connection.ts';
import { copyRequest, isWaiting } from './waiting-clients.ts';

export const IN_FLIGHT_MAX = 16;
/** A Java client waits for its session timeout divided by the number of servers. */
const TIMEOUT_DIVISOR = 16;
const WAIT_MS_MAX = 2500;

type Start = (connection: ClientConnection, request: ConnectRequest) => void;

interface Queued {
  readonly connection: ClientConnection;
  readonly request: ConnectRequest;
  readonly untilMs: number;
}

export class RenewalWindow {
  readonly #start: Start;
  readonly #inFlight = new Set<ClientConnection>();
  /** Sorted by deadline: a request with an earlier deadline than the last one does not wait. */
  readonly #queue = new RingQueue<Queued>();
  #lastUntilMs = 0;

  constructor(start: Start) {
    this.#start = start;
  }

  /** Starts the handshake, or queues it and returns false. `timeoutMs` is the negotiated one. */
  offer(
    connection: ClientConnection,
    request: ConnectRequest,
    timeoutMs: number,
    nowMs: number,
  ): boolean {
    const untilMs = nowMs + Math.min(WAIT_MS_MAX, timeoutMs / TIMEOUT_DIVISOR);
    if (!this.#isFull || untilMs < this.#lastUntilMs) {
      this.#begin(connection, request);
      return true;
    }
    this.#lastUntilMs = untilMs;
    this.#queue.push({ connection, request: copyRequest(request), untilMs });
    return false;
  }

  /** Once a turn. Returns whether it has started a handshake. */
  tick(nowMs: number): boolean {
    if (this.#inFlight.size === 0) return false;
    for (const connection of this.#inFlight) {
      if (connection.state !== 'connecting') this.#inFlight.delete(connection);
    }
    for (let hasStarted = false; ; hasStarted = true) {
      const next = this.#queue.peek();
      if (next === undefined || (this.#isFull && nowMs < next.untilMs)) return hasStarted;
      this.#queue.shift();
      if (isWaiting(next.connection)) this.#begin(next.connection, next.request);
    }
  }

  get #isFull(): boolean {
    return this.#inFlight.size >= IN_FLIGHT_MAX;
  }

  #begin(connection: ClientConnection, request: ConnectRequest): void {
    this.#start(connection, request);
    if (connection.state === 'connecting' && !this.#isFull) this.#inFlight.add(connection);
  }
}
