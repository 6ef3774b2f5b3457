/**
 * ClientConnections: tracks the open client connections and enforces the connection limits of each
 * of the two listeners (plaintext and TLS). It closes connections that never complete a handshake
 * and those that go silent. Session expiry is handled elsewhere.
 */

import type { ServerContext } from '../context/server-context.ts';
import { type ClientConnection, Wait } from './client-connection.ts';
import { ConnectionLimits, type TooMany } from './connection-limits.ts';
import { ConnectionLog } from './connection-log.ts';
import { ProxyAllowance } from './proxy-allowance.ts';

/** A connection with no handshake is closed after this long (`nio.sessionlessCnxnTimeout`). */
export const SESSIONLESS_TIMEOUT_MS = 10_000;
const SWEEP_INTERVAL_MS = 1000;
/** A connection that has sent nothing for this long may be evicted for a new one. */
const SILENT_MS_MIN = 2000;

export class ClientConnections {
  readonly log: ConnectionLog;
  readonly proxies: ProxyAllowance;
  readonly #server: ServerContext;
  readonly #byId = new Map<number, ClientConnection>();
  /** Connections that may not have sent anything yet, oldest first. */
  readonly #silent = new Set<ClientConnection>();
  readonly #plainLimits: ConnectionLimits;
  readonly #secureLimits: ConnectionLimits;
  #nextSweepMs = 0;

  constructor(server: ServerContext) {
    const { config } = server;
    this.log = new ConnectionLog(server);
    this.proxies = new ProxyAllowance(config);
    this.#server = server;
    this.#plainLimits = new ConnectionLimits(config);
    this.#secureLimits = new ConnectionLimits(config);
  }

  get count(): number {
    return this.#byId.size;
  }

  get(id: number): ClientConnection | undefined {
    return this.#byId.get(id);
  }

  values(): IterableIterator<ClientConnection> {
    return this.#byId.values();
  }

  /** A connection over the limit is closed, and counts until the close completes. */
  add(connection: ClientConnection): void {
    this.#byId.set(connection.id, connection);
    this.log.onOpen(connection);
    const { overload } = this.#server;
    const { remoteHost } = connection;
    overload.ledger.open(connection);
    const affordable = overload.connectionsAllowed(remoteHost);
    const limit = this.#limitsOf(connection).onOpen(remoteHost, affordable);
    const tooMany = limit === null || this.proxies.tolerates(connection, limit) ? null : limit;
    const surplus = tooMany === null ? null : (this.#findSilent(connection, tooMany) ?? connection);
    if (surplus !== connection) this.#silent.add(connection);
    if (tooMany !== null && surplus !== null) this.#reject(surplus, tooMany);
  }

  /** Call once a connection turns out to be an ordinary one. Closes it if it is over the limit. */
  admitsOrdinary(connection: ClientConnection): boolean {
    const tooMany = this.proxies.excessOf(connection);
    if (tooMany !== null) this.#reject(connection, tooMany);
    return tooMany === null;
  }

  #reject(connection: ClientConnection, { reason }: TooMany): void {
    this.#silent.delete(connection);
    this.#server.stats.connectionRejectedCount++;
    this.#log('warn', `Closing ${connection.address}: ${reason}`);
    connection.close('connection_limit');
  }

  remove(connection: ClientConnection): void {
    this.#silent.delete(connection);
    this.#byId.delete(connection.id);
    this.proxies.forget(connection);
    this.log.onClosed(connection);
    this.#server.overload.ledger.close(connection);
    this.#limitsOf(connection).onClosed(connection.remoteHost);
  }

  /** Handles a protocol violation: closes the connection, counts it and logs any message. */
  fault(connection: ClientConnection, message: string | null): void {
    const { stats } = this.#server;
    stats.malformedRequestCount++;
    stats.connectionDropCount++;
    if (message !== null) this.#log('warn', message);
    connection.close('malformed');
  }

  closeAll(reason: string, isGraceful: boolean): void {
    let closed = 0;
    for (const connection of this.#byId.values()) {
      connection.queue.clear();
      if (connection.isClosed || connection.state === 'watching') continue;
      connection.close(isGraceful ? 'maintenance' : 'role_ended');
      closed++;
    }
    if (closed > 0) this.#log('info', `Closed ${closed} client connections: ${reason}`);
  }

  /** Called every turn. Periodically closes silent connections and visits throttled ones. */
  tick(onThrottled: (connection: ClientConnection) => void): void {
    const now = this.#server.nowMs();
    if (now < this.#nextSweepMs) return;
    this.#nextSweepMs = now + SWEEP_INTERVAL_MS;
    for (const connection of this.#byId.values()) {
      if (connection.isClosed || connection.state === 'watching') continue;
      const { session, address } = connection;
      // A connection that waits for the server may not be read, so its silence means nothing.
      if (connection.wait === Wait.QUEUE || connection.wait >= Wait.SHARE) {
        connection.heardMs = now;
        onThrottled(connection);
      }
      const idleMs = now - connection.heardMs;
      if (session === null) {
        // Skip a connection that is still receiving the reply to a four-letter word.
        if (connection.state === 'closing') continue;
        if (now - connection.openedMs <= SESSIONLESS_TIMEOUT_MS) continue;
        this.#server.stats.sessionlessConnectionsExpired++;
        this.#log('info', `Closing ${address}: it did not establish a session within 10 s`);
        connection.close('no_handshake');
      } else if (idleMs > session.timeoutMs + SESSIONLESS_TIMEOUT_MS) {
        this.#log('info', `Closing ${address}: idle for ${idleMs} ms`);
        connection.close('idle');
      }
    }
  }

  /** The oldest silent connection that counts against the same limit. */
  #findSilent(newcomer: ClientConnection, { isOfHost }: TooMany): ClientConnection | null {
    const { isSecure, remoteHost, openedMs } = newcomer;
    for (const connection of this.#silent) {
      if (connection.state !== 'new' || connection.destroy) {
        this.#silent.delete(connection);
        continue;
      }
      if (openedMs - connection.openedMs < SILENT_MS_MIN) return null;
      if (connection.isSecure !== isSecure) continue;
      if (!isOfHost || connection.remoteHost === remoteHost) return connection;
    }
    return null;
  }

  #limitsOf({ isSecure }: ClientConnection): ConnectionLimits {
    return isSecure ? this.#secureLimits : this.#plainLimits;
  }

  #log(level: 'warn' | 'info', message: string): void {
    this.#server.log(level, 'NIOServerCnxn', message);
  }
}
