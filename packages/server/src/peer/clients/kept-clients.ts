/**
 * Keeps client connections open during a planned leadership transfer (quorum-protocol.md 19).
 * ZooKeeper, in contrast, closes them whenever the leader changes.
 *
 * During the transfer, the server stops reading from its clients. Once the new leader is
 * established, the server resubmits the requests that have no zxid yet. The new leader does not
 * know which sessions have moved between servers. This server therefore closes a connection if its
 * session may have moved to another server.
 *
 * These methods change the state of the connections:
 *
 * - `begin` pauses the connections. If the transfer is cancelled, `goOn` resumes them.
 * - `keep` leaves the connections open and paused when this server stops leading or following.
 * - `serve` resumes the connections under the new leader. If the transfer fails, the connections
 * are closed instead.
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
  /** The requests that the previous role left to the next; null unless clients are kept. */
  #kept: Unanswered | null = null;
  /** The server is shutting down, so clients are never read again. */
  #isFinal = false;
  /** The role that kept the clients has not ended yet. */
  #isEndDue = false;
  #keptSinceMs = 0;
  /** The epoch in which the last transfer began; -1 for none. */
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

  /** A leadership transfer has ended the role, and the next role is not serving yet. */
  get isKeeping(): boolean {
    return this.#kept !== null;
  }

  /** How long clients have been kept, ms; 0 if they are not. */
  keptMs(): number {
    return this.#kept === null ? 0 : this.#server.nowMs() - this.#keptSinceMs;
  }

  /** The server is shutting down. */
  get isFinal(): boolean {
    return this.#isFinal;
  }

  /** Nothing more is read; what was read is still answered. */
  begin(): void {
    this.#reading.isHeld = true;
  }

  /** Like `begin`, but permanent. */
  end(): void {
    this.#isFinal = true;
    this.#reading.isHeld = true;
  }

  /** Resumes reading, because the role continues. */
  goOn(): void {
    if (!this.#isFinal) this.#reading.release();
  }

  /** A leadership transfer has ended the role; connections stay open. */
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

  /** Called when a role ends. Returns true, once, if its clients are kept. */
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
    // The new leader does not know what the previous one was told about each session.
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
