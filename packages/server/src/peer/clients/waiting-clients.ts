/**
 * Holds the connections whose ConnectRequest arrived just after this server stopped leading or
 * following. The server usually leads or follows again soon. A disconnected client would pause
 * before it reconnects, so a short wait is better for the client. Zabra closes the connection only
 * after a timeout, whereas Apache ZooKeeper closes it immediately.
 */

import { type ConnectRequest, copyBytes } from '@zabra/protocol';
import type { ClientConnection } from './client-connection.ts';

interface Waiting {
  readonly connection: ClientConnection;
  readonly request: ConnectRequest;
}

export class WaitingClients {
  #waiting: Waiting[] = [];

  get count(): number {
    return this.#waiting.length;
  }

  /** The request's bytes are copied. */
  add(connection: ClientConnection, request: ConnectRequest): void {
    const { password } = request;
    const copied = password === null ? null : copyBytes(password, 0, password.length);
    this.#waiting.push({ connection, request: { ...request, password: copied } });
  }

  /** Visits the connections that are still open, in arrival order. */
  release(visit: (connection: ClientConnection, request: ConnectRequest) => void): void {
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const { connection, request } of waiting) {
      if (connection.state === 'new' && !connection.destroy) visit(connection, request);
    }
  }
}
