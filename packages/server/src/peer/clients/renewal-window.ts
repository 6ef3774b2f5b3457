/**
 * Limits how many reconnecting sessions wait for the leader's confirmation at once. Without a
 * limit, every short pause collects hundreds of handshakes. They then move between the members as
 * one batch, and other clients' writes wait behind that batch at each step.
 *
 * The limit must not endanger a session, even if the leader is slow or far away. A request
 * therefore waits for only a small part of its session timeout.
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
