/**
 * Keeps new client connections waiting while this server is briefly without a leader. Apache
 * ZooKeeper closes such connections immediately, and the client then backs off before it
 * reconnects. An election usually ends sooner than that backoff, so Zabra delays its answer to the
 * ConnectRequest instead. It closes the connection only after a timeout.
 */

import { type ConnectRequest, copyBytes } from '@zabra/protocol';
import type { ClientConnection } from './client-connection.ts';

interface Waiting {
  readonly connection: ClientConnection;
  readonly request: ConnectRequest;
}

/** A request refers to the read buffer, so it must be copied to be kept. */
export function copyRequest(request: ConnectRequest): ConnectRequest {
  const { password } = request;
  return { ...request, password: password && copyBytes(password, 0, password.length) };
}

/** False once the connection has been closed. */
export function isWaiting(connection: ClientConnection): boolean {
  return connection.state === 'new' && !connection.destroy;
}

export class WaitingClients {
  #waiting: Waiting[] = [];

  get count(): number {
    return this.#waiting.length;
  }

  /** The request's bytes are copied. */
  add(connection: ClientConnection, request: ConnectRequest): void {
    this.#waiting.push({ connection, request: copyRequest(request) });
  }

  /** Visits the connections that are still open, in arrival order. */
  release(visit: (connection: ClientConnection, request: ConnectRequest) => void): void {
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const { connection, request } of waiting) {
      if (isWaiting(connection)) visit(connection, request);
    }
  }
}
