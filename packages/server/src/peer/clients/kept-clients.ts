/**
 * KeptClients: clients between two reigns of which the first hands over to the second. Their
 * connections stay open (quorum-protocol.md 19 has them closed): nothing more is read from them,
 * what was asked and not ordered waits, and the next role takes it over. A connection whose session
 * has moved on, or may have, does not stay: nobody would know any more that it has.
 *
 *   reading -> held, by `begin`: the reign may still go on -> reading again, by `goOn`
 *   held -> kept, by `keep`: the role is over -> reading again, by `serve`, or closed
 */

import type { ServerContext } from '../context/server-context.ts';
import type { ClientConnections } from './client-connections.ts';
import type { LocalSessions } from './local-sessions.ts';
import type { Reading } from './reading.ts';
import type { Requests } from './requests.ts';
import type { Unanswered, WriteSequencer } from './write-sequencer.ts';

export class KeptClients {
  readonly #server: ServerContext;
  readonly #connections: ClientConnections;
  readonly #locals: LocalSessions;
  readonly #reading: Reading;
  readonly #requests: Requests;
  /** What the last role has left to the next one; null while clients are not kept. */
  #kept: Unanswered | null = null;
  /** This server ends: clients are not read any more, whatever becomes of its roles. */
  #isFinal = false;
  /** The end of the role that was handed over is still to come. */
  #isEndDue = false;
  #keptSinceMs = 0;
  /** Of the last reign that was handed over; -1 for none. */
  keptEpoch = -1;

  constructor(
    server: ServerContext,
    connections: ClientConnections,
    locals: LocalSessions,
    reading: Reading,
    requests: Requests,
  ) {
    this.#server = server;
    this.#connections = connections;
    this.#locals = locals;
    this.#reading = reading;
    this.#requests = requests;
  }

  /** Nothing is read from clients. */
  get isHeld(): boolean {
    return this.#reading.isHeld;
  }

  /** A role was handed over, and the next one does not serve yet. */
  get isKeeping(): boolean {
    return this.#kept !== null;
  }

  /** How long that has been so, ms; 0 while it is not. */
  keptMs(): number {
    return this.#kept === null ? 0 : this.#server.nowMs() - this.#keptSinceMs;
  }

  /** This server ends: nobody is served any more. */
  get isFinal(): boolean {
    return this.#isFinal;
  }

  /** Nothing more is read; what was read is still answered. */
  begin(): void {
    this.#reading.isHeld = true;
  }

  /** As `begin`, for good. */
  end(): void {
    this.#isFinal = true;
    this.#reading.isHeld = true;
  }

  /** The role goes on. */
  goOn(): void {
    if (!this.#isFinal) this.#reading.release();
  }

  /** The role is over by a hand-over, and connections stay. */
  keep(unanswered: Unanswered, epoch: number): void {
    this.#reading.isHeld = true;
    this.#kept = unanswered;
    this.#isEndDue = true;
    this.#keptSinceMs = this.#server.nowMs();
    this.keptEpoch = epoch;
    this.#requests.order = null;
    for (const { session } of this.#connections.values()) {
      if (session?.hasMoved || session?.isDoubtful) session.connection?.closeNow();
    }
  }

  /** At the end of a role: true when its clients stay, once. */
  takeEnd(): boolean {
    const isDue = this.#isEndDue;
    this.#isEndDue = false;
    return isDue;
  }

  /** A role begins to serve clients. */
  serve(order: WriteSequencer): void {
    const kept = this.#kept;
    this.#requests.order = order;
    this.#kept = null;
    if (kept === null) return;
    this.#server.stats.clientPauseMs.add(this.#server.nowMs() - this.#keptSinceMs);
    // What the last leader was told of a session the new one does not know.
    for (const { session } of this.#connections.values()) {
      if (session !== null) session.touched = false;
    }
    this.#requests.orderAgain(kept, order);
    for (const { session, state } of this.#connections.values()) {
      if (session === null || state !== 'open') continue;
      if (!this.#locals.has(session.hi, session.lo)) order.keep(session);
    }
    this.goOn();
  }

  /** All connections close. */
  dissolve(): void {
    this.#reading.dissolve();
    this.#kept = null;
    this.#isEndDue = false;
  }
}
