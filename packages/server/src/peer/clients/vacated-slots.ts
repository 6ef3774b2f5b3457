/**
 * Keeps a slot for each client that has lost its connection, until its session can have expired.
 * A server that is short of memory closes connections and refuses new ones. Without these slots,
 * the clients that it has closed could not return, and would lose their sessions.
 *
 * Slots belong to addresses, because a connection is admitted before it names its session.
 */

import type { ClientConnection } from './client-connection.ts';

export class VacatedSlots {
  /** The expiry times of each address's slots. */
  readonly #byHost = new Map<string, number[]>();
  /** A connection that fails before it has a session gives its slot back. */
  readonly #taken = new WeakMap<ClientConnection, number>();

  /** Returns false if the new connection's address has no slot. */
  take(connection: ClientConnection): boolean {
    const untilMs = this.#byHost.get(connection.remoteHost)?.pop();
    if (untilMs !== undefined) this.#taken.set(connection, untilMs);
    return untilMs !== undefined;
  }

  onClosed(connection: ClientConnection, nowMs: number): void {
    const { session, remoteHost } = connection;
    // A slot can go to a client that left earlier, so it lasts longer than one timeout.
    const untilMs = session === null ? this.#taken.get(connection) : nowMs + 2 * session.timeoutMs;
    if (untilMs === undefined) return;
    const slots = this.#byHost.get(remoteHost) ?? [];
    slots.push(untilMs);
    this.#byHost.set(remoteHost, slots);
  }

  expire(nowMs: number): void {
    for (const [host, slots] of this.#byHost) {
      const left = slots.filter((untilMs) => untilMs > nowMs);
      if (left.length > 0) this.#byHost.set(host, left);
      else this.#byHost.delete(host);
    }
  }
}
