/** BoundSessions: tracks the sessions that are connected to this server. */

import { LongMap } from '../../tree/long-map.ts';
import { type ClientConnection, ClientSession } from './client-connection.ts';

export class BoundSessions {
  readonly #sessions = new LongMap<ClientSession>();

  find(hi: number, lo: number): ClientSession | undefined {
    return this.#sessions.get(hi, lo);
  }

  /** Binds the session to the connection, as if nothing had been heard of it yet. */
  bind(hi: number, lo: number, timeoutMs: number, connection: ClientConnection): ClientSession {
    let session = this.#sessions.get(hi, lo);
    if (session === undefined) {
      session = new ClientSession(hi, lo, timeoutMs);
      this.#sessions.put(hi, lo, session);
    }
    session.timeoutMs = timeoutMs;
    session.connection = connection;
    session.touched = false;
    session.hasMoved = false;
    session.isDoubtful = false;
    return session;
  }

  /** Forgets the session if it is still bound to that connection. */
  release(session: ClientSession, connection: ClientConnection): void {
    if (session.connection !== connection) return;
    session.connection = null;
    this.#sessions.remove(session.hi, session.lo);
  }
}
