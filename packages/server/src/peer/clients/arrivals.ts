/**
 * Takes over a proxied connection from another member (ADR 58). The state comes through the proxy,
 * so none of it is used until the leader has confirmed its hash, which the other member registered.
 * This server records the changes of the tree meanwhile, and then fires the watches for them.
 */

import { bytesEqual, int64Hex, JuteWriter, utf8Encode } from '@zabra/protocol';
import { ChangeLog } from '../../ops/watches/change-log.ts';
import { Control } from '../api/proxy-frames.ts';
import type { ServerContext } from '../context/server-context.ts';
import type { Authentication } from './authentication.ts';
import type { BoundSessions } from './bound-sessions.ts';
import type { Reconnection } from './claim.ts';
import type { ClientConnection } from './client-connection.ts';
import * as moving from './moving-state.ts';
import type { RequestParts } from './request-parts.ts';
import type { Requests } from './requests.ts';
import type { Scheduler } from './scheduler.ts';

const NONCE_BYTES = 16;

type State = NonNullable<ReturnType<typeof moving.decodeState>>;

interface Arrival {
  /** Null until READY. */
  challenge: Uint8Array | null;
  /** The changes after this zxid may be needed. */
  zxid: number;
  readonly received: JuteWriter;
}

export class Arrivals {
  /** Set when this server begins to stop. */
  isClosed = false;
  readonly #server: ServerContext;
  readonly #sessions: BoundSessions;
  readonly #authentication: Authentication;
  readonly #scheduler: Scheduler;
  readonly #requests: Requests;
  readonly #arrivals = new Map<ClientConnection, Arrival>();

  constructor(parts: RequestParts, requests: Requests) {
    this.#server = parts.server;
    this.#sessions = parts.sessions;
    this.#authentication = parts.authentication;
    this.#scheduler = parts.scheduler;
    this.#requests = requests;
  }

  /** A member that lags would answer the claim late, when the client's requests already wait. */
  onConnect(connection: ClientConnection): void {
    const { state, hashes } = this.#server;
    connection.state = 'arriving';
    connection.control(Control.MEMBER, this.#server.config.sid | 0);
    const objection = this.#whyNobody;
    if (objection !== null) {
      this.#refuse(connection, objection);
      return;
    }
    const zxid = Number.POSITIVE_INFINITY;
    const arrival: Arrival = { challenge: null, zxid, received: new JuteWriter(256) };
    this.#arrivals.set(connection, arrival);
    this.#requests.order?.catchUp(() => {
      if (connection.state !== 'arriving') return;
      arrival.zxid = state.lastProcessedZxid;
      arrival.challenge = moving.encodeChallenge(arrival.zxid, hashes.randomBytes(NONCE_BYTES));
      state.database.events.changeLog ??= new ChangeLog(arrival.zxid);
      connection.control(Control.READY, 0, arrival.challenge);
    });
  }

  get #whyNobody(): string | null {
    const { order } = this.#requests;
    if (this.isClosed) return 'the member is stopping';
    if (order === null || this.#scheduler.isHeld) return 'the member has no leader';
    return order.movesSessions
      ? null
      : 'the member is standalone or read-only, or its leader is old';
  }

  onPart(connection: ClientConnection, part: Uint8Array): void {
    const arrival = this.#arrivals.get(connection);
    if (arrival === undefined) return;
    arrival.received.raw(part, 0, part.length);
    connection.arrivingBytes = arrival.received.buffer.length;
    this.#scheduler.settle(connection);
  }

  onEnd(connection: ClientConnection): void {
    const arrival = this.#arrivals.get(connection);
    if (arrival === undefined) return;
    const bytes = arrival.received.buffer.subarray(0, arrival.received.position);
    this.#server.state.database.bulk.beforeBytes(bytes.length);
    const state = moving.decodeState(bytes);
    const objection =
      state === null ? 'the state is malformed' : this.#objectionTo(connection, arrival, state);
    if (state === null || objection !== null) {
      this.#refuse(connection, objection ?? '');
      return;
    }
    connection.state = 'connecting';
    const { hi, lo, timeoutMs } = state;
    const askedMs = this.#server.nowMs();
    const ticket = this.#server.hashes.hash(moving.TICKET_ALGORITHM, bytes);
    const claim: Reconnection = { kind: 'reconnected', hi, lo, timeoutMs, ticket };
    this.#requests.unanswered.claim(connection, claim, (isGranted) =>
      this.#onClaimed(connection, state, askedMs, isGranted),
    );
  }

  #objectionTo(connection: ClientConnection, { challenge }: Arrival, state: State): string | null {
    const { database } = this.#server.state;
    const { identities, watches } = state;
    if (challenge === null || !isSame(challenge, state.challenge)) {
      return 'the state was exported for another connection';
    }
    if (!this.#authentication.provesSame(connection, state.remoteHost, identities)) {
      return "the proxy's address or certificate differs from that on the previous member";
    }
    const ungranted = this.#whyUngranted(state);
    if (ungranted !== null) return ungranted;
    if (state.speaksKeeper && database.keeper === null) return 'the member lacks Keeper features';
    const { count, bytes } = watches;
    if (count > 0 && !database.admitsWatches(connection.watcherId, bytes.length, count)) {
      return 'the member lacks the memory for the watches';
    }
    return this.#whyNobody ?? this.#whyIncomplete(state);
  }

  #whyUngranted({ identities, saslUser, challenge, grants }: State): string | null {
    if (isSame(this.#authentication.grantsOf(identities, saslUser, challenge), grants)) return null;
    return "the member's authentication settings would not grant the same identities";
  }

  #whyIncomplete({ zxid }: State): string | null {
    const sinceZxid = this.#server.state.database.events.changeLog?.sinceZxid;
    const isComplete = sinceZxid !== undefined && sinceZxid <= zxid;
    return isComplete ? null : 'the tree has changed more than the member can record';
  }

  /** The leader has answered the claim. */
  #onClaimed(connection: ClientConnection, state: State, askedMs: number, isValid: boolean): void {
    // A reload may have revoked the login while the leader was asked.
    const objection = isValid
      ? (this.#whyUngranted(state) ?? this.#whyIncomplete(state))
      : 'the leader does not know the state';
    if (objection !== null) {
      this.#refuse(connection, objection);
      return;
    }
    this.#open(connection, state, askedMs);
    this.forget(connection);
    this.#server.stats.arrivalCount++;
    const session = `0x${int64Hex(state.hi, state.lo)}`;
    this.#server.log(
      'info',
      'ZooKeeperServer',
      `Moved session ${session} to ${connection.address}`,
    );
  }

  #open(connection: ClientConnection, state: State, askedMs: number): void {
    const { state: replicated, ready } = this.#server;
    const { watches, events, bulk } = replicated.database;
    this.#authentication.adopt(connection, state.identities, state.saslUser);
    connection.speaksKeeper = state.speaksKeeper;
    connection.arrivingBytes = 0;
    this.#sessions.bind(connection, state, askedMs);
    connection.control(Control.ARRIVED, 0);
    replicated.addWatcher(connection);
    bulk.beforeVisits(state.watches.count);
    moving.addWatches(state.watches, watches, connection.watcherId);
    events.replay(connection, state.zxid);
    this.#scheduler.later(connection);
    ready.wantsTurn = true;
  }

  forget(connection: ClientConnection): void {
    if (!this.#arrivals.delete(connection)) return;
    const { events } = this.#server.state.database;
    let oldestZxid = Number.POSITIVE_INFINITY;
    for (const { zxid } of this.#arrivals.values()) oldestZxid = Math.min(oldestZxid, zxid);
    if (oldestZxid === Number.POSITIVE_INFINITY) events.changeLog = null;
    else events.changeLog?.forgetUpTo(oldestZxid);
  }

  #refuse(connection: ClientConnection, reason: string): void {
    connection.control(Control.REFUSED, 0, utf8Encode(reason));
    connection.close('move_refused');
    this.forget(connection);
  }
}

function isSame(one: Uint8Array, other: Uint8Array): boolean {
  return bytesEqual(one, 0, one.length, other, 0, other.length);
}
