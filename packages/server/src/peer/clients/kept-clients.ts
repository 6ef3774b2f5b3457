/**
 * Keeps client connections open while the leader changes, whereas Apache ZooKeeper closes them
 * (ADR 16, 22 and 40). The server stops reading from its clients until there is a new leader. It
 * then resubmits the requests that the old leader did not turn into transactions.
 *
 * Two rules make this safe:
 * - A connection is closed if its client may have moved to another server. Otherwise, requests that
 *   the client has abandoned could still be executed.
 * - After a leader crashes, replies and watch events are held back until the new leader has
 *   committed the transactions that caused them, because the new leader might discard those
 *   transactions instead.
 */

import { epochOf, OpCode } from '@zabra/protocol';
import type { Proposal } from '../../zab/proposal.ts';
import type { ServerContext } from '../context/server-context.ts';
import type { ClientConnections } from './client-connections.ts';
import type { LocalSessions } from './local-sessions.ts';
import type { Scheduler } from './scheduler.ts';
import type { RequestParts } from './request-parts.ts';
import type { Requests } from './requests.ts';
import type { SessionLeases } from './session-leases.ts';
import type { InFlight, Unanswered, WriteSequencer } from './write-sequencer.ts';

export class KeptClients {
  readonly #server: ServerContext;
  readonly #connections: ClientConnections;
  readonly #leases: SessionLeases;
  readonly #locals: LocalSessions;
  readonly #scheduler: Scheduler;
  readonly #requests: Requests;
  /** The requests that a leadership transfer left to the next role; otherwise null. */
  #kept: Unanswered | null = null;
  /** Null unless clients are kept through an election. */
  #inFlight: InFlight | null = null;
  /** The role that kept the clients has not ended yet. */
  #isEndDue = false;
  #keptSinceMs = 0;
  /** The epoch in which clients were last kept; -1 for none. */
  keptEpoch = -1;

  constructor(
    { server, connections, leases, locals, scheduler }: RequestParts,
    requests: Requests,
  ) {
    this.#server = server;
    this.#connections = connections;
    this.#leases = leases;
    this.#locals = locals;
    this.#scheduler = scheduler;
    this.#requests = requests;
  }

  /** Whether reading from clients is paused. */
  get isHeld(): boolean {
    return this.#scheduler.isHeld;
  }

  /** A leadership transfer has ended the role, and the next role is not serving yet. */
  get isKeeping(): boolean {
    return this.#kept !== null;
  }

  /** The leader was lost, and the next role is not serving yet. */
  get isInElection(): boolean {
    return this.#inFlight !== null;
  }

  /** How long clients have been kept for a leadership transfer, ms; 0 if they are not. */
  keptMs(): number {
    return this.#kept === null ? 0 : this.#server.nowMs() - this.#keptSinceMs;
  }

  /** Whether the clients have waited too long for the result of an election. */
  get isOverdue(): boolean {
    const { keepClientsMs } = this.#server.config;
    return this.isInElection && this.#server.nowMs() - this.#keptSinceMs > keepClientsMs;
  }

  /** Stops reading from clients. Requests already read are still answered. */
  begin(): void {
    this.#scheduler.isHeld = true;
  }

  /** Resumes reading, because the role continues. */
  goOn(): void {
    this.#scheduler.isHeld = false;
    this.#server.ready.wantsTurn = true;
  }

  /** A leadership transfer has ended the role; connections stay open. */
  keep(unanswered: Unanswered, epoch: number): void {
    this.#kept = unanswered;
    this.#isEndDue = true;
    this.#hold(epoch);
  }

  /** Called when a learner loses the leader of `epoch`. The leases of the sessions still apply. */
  keepThroughElection(inFlight: InFlight, epoch: number): void {
    this.#inFlight = inFlight;
    this.#hold(epoch);
    this.#requests.beginRecovery();
    for (const connection of this.#connections.values()) {
      const hasClient = connection.session !== null || connection.state === 'connecting';
      connection.awaitsLeader = hasClient && !connection.closeAfterFlush;
    }
  }

  #hold(epoch: number): void {
    this.#scheduler.isHeld = true;
    this.#requests.order = null;
    this.#keptSinceMs = this.#server.nowMs();
    this.keptEpoch = epoch;
    this.#closeMoved();
  }

  #closeMoved(): void {
    for (const { session } of this.#connections.values()) {
      if (session?.hasMoved || session?.isDoubtful) session.connection?.closeNow();
    }
  }

  /** Applies a transaction while no role is serving. Watches fire as usual. */
  apply(proposal: Proposal): void {
    if (this.#inFlight !== null && epochOf(proposal.zxid) === this.keptEpoch) {
      this.#inFlight.onRecovered(proposal);
      return;
    }
    const { type, sessionHi, sessionLo } = this.#server.apply(proposal);
    if (type === OpCode.closeSession) this.#requests.onSessionClosed(sessionHi, sessionLo);
  }

  /** Called when a role ends. Returns true, once, if its clients are kept. */
  takeEnd(): boolean {
    const isDue = this.#isEndDue;
    this.#isEndDue = false;
    return isDue;
  }

  /** A role begins to serve clients. */
  serve(order: WriteSequencer): void {
    const kept = this.#kept ?? this.#inFlight?.takeUnanswered() ?? null;
    this.#requests.order = order;
    this.#kept = null;
    this.#inFlight = null;
    if (kept === null) return;
    this.#closeMoved();
    this.#server.stats.clientPauseMs.add(this.#server.nowMs() - this.#keptSinceMs);
    // The new leader does not know what the previous one was told about each session.
    for (const connection of this.#connections.values()) {
      if (connection.session !== null) connection.session.touched = false;
      if (connection.awaitsLeader) this.#server.ready.touch(connection);
      connection.awaitsLeader = false;
    }
    this.#requests.orderAgain(kept, order);
    for (const { session, state } of this.#connections.values()) {
      if (session === null || state !== 'open') continue;
      this.#leases.freeze(session);
      session.activeMs = this.#server.nowMs();
      if (!this.#locals.has(session.hi, session.lo)) order.keep(session);
    }
    this.goOn();
  }

  /** Called when all connections are being closed. */
  dissolve(reason: string): void {
    const waiting = [...this.#connections.values()].filter((c) => c.awaitsLeader && !c.destroy);
    for (const connection of waiting) connection.closeNow();
    const message = `Closed ${waiting.length} client connections during the election: ${reason}`;
    if (waiting.length > 0) this.#server.log('info', 'NIOServerCnxn', message);
    this.#scheduler.isHeld = false;
    this.#inFlight = null;
    this.#kept = null;
    this.#isEndDue = false;
  }
}
