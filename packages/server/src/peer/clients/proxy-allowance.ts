/**
 * Lets the connections of a proxy move without exceeding `maxClientCnxns` (ADR 66). An address may
 * open that many connections on each member, and a stop gathers them on fewer members. So a further
 * connection from a proxy's address stays open until its first frame shows whether it brings a
 * session that was already admitted.
 */

import type { ClientConnection } from './client-connection.ts';
import type { Limits, TooMany } from './connection-limits.ts';

/** This many of the proxies' own connections from one address do not count as clients. */
const WATCHER_COUNT_MAX = 8;

interface ProxyHost {
  readonly connections: Set<ClientConnection>;
  readonly watchers: Set<ClientConnection>;
}

export class ProxyAllowance {
  memberCount = (): number => 1;
  readonly #limits: Limits;
  readonly #hosts = new Map<string, ProxyHost>();
  /** The connections that are over the limit, unless they are a proxy's own. */
  readonly #excesses = new Map<ClientConnection, TooMany>();

  constructor(limits: Limits) {
    this.#limits = limits;
  }

  /** The connection has turned out to come from a proxy. */
  add(connection: ClientConnection): void {
    const { remoteHost, state } = connection;
    const host = this.#hosts.get(remoteHost) ?? { connections: new Set(), watchers: new Set() };
    this.#hosts.set(remoteHost, host);
    host.connections.add(connection);
    if (state === 'watching') host.watchers.add(connection);
  }

  forget(connection: ClientConnection): void {
    this.#excesses.delete(connection);
    const host = this.#hosts.get(connection.remoteHost);
    host?.connections.delete(connection);
    host?.watchers.delete(connection);
    if (host?.connections.size === 0) this.#hosts.delete(connection.remoteHost);
  }

  /** Whether a new connection stays open for now, although it exceeds a limit. */
  tolerates(connection: ClientConnection, limit: TooMany): boolean {
    const host = this.#hosts.get(connection.remoteHost);
    const { excessCount = Number.POSITIVE_INFINITY } = limit;
    const roomCount = this.#limits.maxClientCnxns * (this.memberCount() - 1) + WATCHER_COUNT_MAX;
    if (host === undefined || excessCount > roomCount) return false;
    if (excessCount > Math.min(host.watchers.size, WATCHER_COUNT_MAX)) {
      this.#excesses.set(connection, limit);
    }
    return true;
  }

  /** Whether a further connection of a proxy's own from this address counts as a client. */
  isWatchedEnough(remoteHost: string): boolean {
    return (this.#hosts.get(remoteHost)?.watchers.size ?? 0) >= WATCHER_COUNT_MAX;
  }

  /** The limit that the connection exceeds if it is an ordinary one, or null. */
  excessOf(connection: ClientConnection): TooMany | null {
    return this.#excesses.get(connection) ?? null;
  }
}
