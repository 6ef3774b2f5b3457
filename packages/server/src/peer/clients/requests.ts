/**
 * Handles the requests that a client sends after the handshake. Each connection has a request
 * queue, so that replies are sent in request order (client-protocol.md 6). A read request runs
 * immediately if that queue is empty, and is queued otherwise. A write request waits in
 * `UnansweredRequests`, while a leader proposes it or a learner forwards it. The server answers the
 * write request when its transaction is applied.
 */

import {
  COMMAND_OPCODE,
  copyBytes,
  ErrorCode,
  JuteReader,
  OpCode,
  opName,
  readAuthPacket,
  utf8Encode,
  Xid,
  ZXID_NONE,
} from '@zabra/protocol';
import { ApplyResult } from '../../ops/base/apply-result.ts';
import { hiddenBytesOf } from '../../ops/demand.ts';
import { MultiForm } from '../../ops/writes/multi-form.ts';
import { CurrentRequest, type OpRequest } from '../../ops/base/request.ts';
import { formOf } from '../../ops/request-form.ts';
import { RequestKind } from '../../ops/table.ts';
import { PROXY_XID } from '../api/proxy-frames.ts';
import type { SaslAnswer as WorldAnswer } from '../api/ready.ts';
import type { ServerContext } from '../context/server-context.ts';
import type { Admission } from './admission.ts';
import { AuditLog } from './audit-log.ts';
import type { Authentication } from './authentication.ts';
import type { BoundSessions } from './bound-sessions.ts';
import { CannedReplies, NO_BODY, ZXID_OF_AUTH } from './canned.ts';
import {
  type ClientConnection,
  type ConnectionOwner,
  PendingRequest,
} from './client-connection.ts';
import type { ClientConnections } from './client-connections.ts';
import type { ClientService } from './client-service.ts';
import type { TimedSession } from './client-session.ts';
import { DelayedReads } from './delayed-reads.ts';
import type { LocalSessions } from './local-sessions.ts';
import type { Scheduler } from './scheduler.ts';
import { Replies } from './replies.ts';
import type { RequestParts } from './request-parts.ts';
import { SuperCommands } from './super-commands.ts';
import { type AnswerSink, UnansweredRequests } from './unanswered-requests.ts';
import type { WriteSequencer } from './write-sequencer.ts';

/** Receives the results of session creation. */
export interface SessionOpener {
  onCreated(pending: PendingRequest, result: ApplyResult): void;
}

const MOVED = Object.assign(new ApplyResult(), { code: ErrorCode.SESSIONMOVED });

export class Requests implements AnswerSink {
  /** The connection that was last sent the reply to a reconfiguration. */
  reconfigurer: ClientConnection | null = null;
  /** Set before the first connection. */
  opener: SessionOpener | null = null;
  onControl: ConnectionOwner['requests']['onFrame'] = () => false;
  readonly admission: Admission;
  readonly audit: AuditLog;
  readonly unanswered: UnansweredRequests;
  readonly #service: ClientService;
  readonly #server: ServerContext;
  readonly #connections: ClientConnections;
  readonly #sessions: BoundSessions;
  readonly #locals: LocalSessions;
  readonly #authentication: Authentication;
  readonly #scheduler: Scheduler;
  readonly #current = new CurrentRequest();
  readonly #reader: JuteReader;
  readonly #replies: Replies;
  readonly #delayed: DelayedReads;
  readonly #commands: SuperCommands;
  readonly #canned: CannedReplies;
  /** The current request has lost its body. */
  #isOversized = false;
  /** When paused clients were last resumed. */
  #resumedMs = -1;

  constructor(parts: RequestParts) {
    const { server } = parts;
    this.#server = server;
    this.#connections = parts.connections;
    this.#sessions = parts.sessions;
    this.#locals = parts.locals;
    this.#authentication = parts.authentication;
    this.#scheduler = parts.scheduler;
    this.#reader = new JuteReader(server.config.juteMaxBufferBytes);
    this.admission = parts.admission;
    this.#replies = new Replies(server, this.admission, parts.scheduler);
    this.#delayed = new DelayedReads(server.state, this.#replies);
    this.#service = parts.service;
    this.unanswered = new UnansweredRequests(server, parts.service, this);
    this.audit = new AuditLog(server, parts.service);
    this.#commands = new SuperCommands(parts, this.audit);
    this.#canned = new CannedReplies(server);
  }

  /** Null while this server is not serving clients. */
  get order(): WriteSequencer | null {
    return this.#service.order;
  }

  /** From ConnectionOwner: one frame of an open connection; false pauses its reader. */
  onFrame(connection: ClientConnection, buffer: Uint8Array, start: number, end: number): boolean {
    const { session } = connection;
    const r = this.#reader.reset(buffer, start, end);
    const xid = r.int();
    const opcode = r.int();
    if (xid === PROXY_XID && connection.isProxied)
      return this.onControl(connection, buffer, start, end);
    if (r.failed || session === null) {
      const why = `a frame of ${end - start} bytes holds no request header`;
      this.#connections.fault(connection, `Closing ${connection.address}: ${why}`);
      return false;
    }
    const request = this.#current;
    const { hi, lo } = session;
    request.set(hi, lo, xid, opcode, buffer, r.position, end, connection.identities);
    this.#scheduler.beforeRequest(connection, opcode, end - start);
    return this.#onRequest(connection, request) && this.#scheduler.goesOn(connection);
  }

  /** Like `onFrame`, for the header of a write that exceeds `jute.maxbuffer`. */
  onOversized(connection: ClientConnection, head: Uint8Array, length: number): boolean {
    const { config, state } = this.#server;
    const limit = `jute.maxbuffer is ${config.juteMaxBufferBytes}`;
    const message = `Refusing a write of ${length} bytes from ${connection.address}: ${limit}`;
    state.database.onLimit?.('request', connection.remoteHost, message);
    this.#scheduler.charge(connection, length);
    this.#isOversized = true;
    const goesOn = this.onFrame(connection, head, 0, head.length);
    this.#isOversized = false;
    return goesOn;
  }

  #onRequest(connection: ClientConnection, request: CurrentRequest): boolean {
    const { order } = this;
    const { session } = connection;
    const { state, stats } = this.#server;
    const { opcode, sessionHi: hi, sessionLo: lo } = request;
    if (order === null || session === null) {
      connection.close('not_serving');
      return false;
    }
    if (!this.admits(connection, request.end - request.start)) return false;
    stats.onRequest(connection, request);
    // Deliver pending events before the request changes the connection's watches or identities.
    if (state.owesEvents) state.catchUp(connection);
    if (opcode === OpCode.auth) return this.#onAuth(connection, request);
    if (opcode === OpCode.sasl) return this.#onSasl(connection, request);
    if (!this.#authentication.admits(connection))
      return this.#onUnauthenticated(connection, request);
    session.activeMs = this.#server.nowMs();
    // If the session is closing or has moved, closing the connection is the only response.
    const isLocal = this.#locals.touch(hi, lo, session.timeoutMs);
    if (!isLocal && !order.touch(session, opcode)) return connection.state === 'open';
    if (opcode === OpCode.ping) {
      request.cxid = Xid.PING;
      return this.#answer(this.#canned.of(connection, request, ErrorCode.OK));
    }
    const kind = opcode === OpCode.sync ? RequestKind.WRITE : state.operations.kindOf(opcode);
    if (kind === RequestKind.UNKNOWN) return this.#onUnknown(connection, request);
    if (kind === RequestKind.WRITE) {
      if (this.#isOversized)
        return this.#answer(this.#canned.of(connection, request, ErrorCode.BADARGUMENTS));
      if (!order.isReadOnly || this.#closesLocally(request)) {
        return this.#onWrite(connection, request);
      }
      return this.#answer(this.#canned.of(connection, request, ErrorCode.NOTREADONLY));
    }
    this.#onRead(connection, request, order.reportedZxid);
    return true;
  }

  #onRead(connection: ClientConnection, request: CurrentRequest, reportedZxid: number): void {
    if (this.admission.isFull) this.#wait(connection, request, 'held');
    else if (this.#delayed.mustWait(request, reportedZxid)) {
      this.#delayed.add(this.#wait(connection, request, 'read'), reportedZxid);
    } else if (connection.queue.length > 0) this.#wait(connection, request, 'read');
    else this.#replies.read(connection, request, this.#server.nowMs());
  }

  /** Returns false and closes the connection if a request of this size cannot be admitted now. */
  admits(connection: ClientConnection, requestBytes: number): boolean {
    if (this.admission.takes(requestBytes)) return true;
    this.#server.stats.largeRequestsRejected++;
    const reason = 'Rejecting large request (largeRequestMaxBytes)';
    this.#log('NIOServerCnxn', `Closing ${connection.address}: ${reason}`);
    connection.close('overload');
    return false;
  }

  /** Submits createSession, the first request of a connection that wants a new session. */
  createSession(connection: ClientConnection, request: CurrentRequest): void {
    this.#server.stats.operations.add(OpCode.createSession);
    this.#enqueueWrite(connection, request, request.end);
  }

  /** The clients of the last role go on under a new one. Their tentative results are certain. */
  resubmit(): void {
    this.#resumedMs = this.#server.nowMs();
    this.audit.confirm();
    // A proposal that this role has not applied was never acknowledged.
    this.#delayed.release(Number.POSITIVE_INFINITY);
    this.unanswered.resubmit();
  }

  /** Upgrades even if the client has disconnected: it may reconnect, or have sent closeSession. */
  resubmitUpgrade({ hi, lo, timeoutMs }: TimedSession): void {
    this.#locals.upgrade(hi, lo, timeoutMs, this.unanswered);
  }

  /** For a disconnected client, only closeSession is resubmitted. */
  resubmitRequest(pending: PendingRequest): void {
    const isWanted = pending.connection.awaitsReply || pending.opcode === OpCode.closeSession;
    this.audit.onWithdrawn(pending);
    if (isWanted) this.#order(pending, pending);
    else this.admission.onEnded(pending);
  }

  /** The role has ended: drops its pending requests. Every connection closes. */
  forgetAll(): void {
    this.unanswered.clear();
    this.admission.forgetAll();
    this.#delayed.forgetAll();
    this.audit.onRoleEnded();
  }

  /** From AnswerSink. */
  onApplied(pending: PendingRequest, applied: ApplyResult): void {
    this.admission.onApplied(pending);
    const { connection } = pending;
    // The transaction may come from the session's new connection, which can reuse xids.
    const isSuperseded = connection.session?.ownership === 'superseded';
    const result = isSuperseded && !pending.closes ? MOVED : applied;
    if (pending.opcode === OpCode.createSession) {
      this.#server.stats.updateLatencyMs.add(this.#server.nowMs() - pending.receivedMs);
      this.admission.dequeue(connection);
      if (connection.state !== 'connecting') return;
      if (result.code === ErrorCode.OK) this.opener?.onCreated(pending, result);
      else connection.close('session_refused');
      return;
    }
    // Audit the change even if the client has disconnected.
    this.audit.onApplied(pending, result);
    if (!connection.awaitsReply) return;
    if (result.code === ErrorCode.SESSIONMOVED) {
      // The session has moved. This error code is never sent to the client (trap 6).
      connection.close('session_moved');
      return;
    }
    const frame = connection.beginReply(pending.cxid);
    const { state, overload } = this.#server;
    if (overload.writes.isRefusing) overload.writes.onOutcome(result.code, pending.frameBytes);
    // The leader does not know local sessions, so it refuses with a different code.
    const isLocalRefusal = pending.err !== ErrorCode.OK && result.type === OpCode.error;
    const code = isLocalRefusal
      ? pending.err
      : state.reply(result, pending.opcode, pending, connection.bytes);
    if (pending.opcode === OpCode.reconfig) this.reconfigurer = connection;
    this.#replies.finish(pending, frame, code);
  }

  onAdvanced(zxid: number): void {
    this.#delayed.release(zxid);
  }

  onSynced(pending: PendingRequest): void {
    this.admission.onEnded(pending);
    const { connection, buffer, start, end } = pending;
    if (!connection.awaitsReply) return;
    const frame = connection.beginReply(pending.cxid);
    connection.bytes.string(this.#reader.reset(buffer, start, end).string());
    this.#replies.finish(pending, frame, ErrorCode.OK);
  }

  /** The session has moved to another server, even if it still has a connection here. */
  onSessionMoved(hi: number, lo: number): void {
    this.#sessions.onMoved(hi, lo);
    this.unanswered.abandonClaims(hi, lo);
  }

  onMoveRecord(hi: number, lo: number, unanswered: Iterable<PendingRequest>): void {
    this.#sessions.supersede(hi, lo, unanswered);
  }

  /** closeSession was applied, whoever asked for it, or this leader has decided on an expiry. */
  onSessionClosed(hi: number, lo: number): void {
    this.#sessions.onClosed(hi, lo);
  }

  /** Resumes held requests. */
  resume(): void {
    const admission = this.admission;
    for (let next = admission.release(); next !== null; next = admission.release()) {
      this.#dispatch(next);
    }
  }

  /** Answers the requests that waited for the scheduler. */
  goOn(connection: ClientConnection): void {
    this.#replies.drain(connection);
  }

  #onWrite(connection: ClientConnection, request: CurrentRequest): boolean {
    const { state, stats, overload } = this.#server;
    const { opcode, start, end } = request;
    if (!state.isOrderable(opcode)) {
      const why = 'the leader does not support this operation';
      const message = `Refusing a ${opName(opcode)} from ${connection.address}: ${why}`;
      this.#log('PrepRequestProcessor', message);
      return this.#answer(this.#canned.of(connection, request, ErrorCode.UNIMPLEMENTED));
    }
    const form = formOf(state.operations, this.#reader, request);
    if (form === MultiForm.FREE_FAULT) {
      stats.malformedRequestCount++;
      const why = `its ${end - start} bytes cannot be decoded`;
      const message = `Refusing a ${opName(opcode)} from ${connection.address}: ${why}`;
      this.#log('PrepRequestProcessor', message);
      return this.#answer(this.#canned.of(connection, request, ErrorCode.MARSHALLINGERROR));
    }
    if (
      overload.writes.isRefusing &&
      overload.writes.refusesEarly(request, connection.remoteHost)
    ) {
      return this.#answer(this.#canned.refusal(connection, request));
    }
    // The leader must also find it malformed, even if it supports more operations than we do.
    if (form === MultiForm.LOGGED_FAULT) request.end = start;
    // Trailing bytes after the path are not part of the record.
    const bodyEnd = opcode === OpCode.sync ? this.#reader.rangeEnd : request.end;
    const pending = this.#enqueueWrite(connection, request, bodyEnd);
    return !pending.closes;
  }

  /** Returns false if reading from the connection must stop for now. */
  #answer(canned: PendingRequest): boolean {
    this.#replies.answerInTurn(canned);
    return !canned.closes;
  }

  #enqueueWrite(
    connection: ClientConnection,
    request: CurrentRequest,
    bodyEnd: number,
  ): PendingRequest {
    const { opcode, buffer, start } = request;
    const hiddenBytes = hiddenBytesOf(this.#server.state.database, request);
    const kind = this.admission.holds(request.end - start + hiddenBytes) ? 'held' : 'order';
    // The reply to a multi depends on the request body, and the reply to a sync echoes it.
    const isNeeded = kind === 'held' || opcode === OpCode.multi || opcode === OpCode.sync;
    const keeps = isNeeded || this.order?.keepsBodies === true || this.audit.isOn;
    const body = keeps ? copyBytes(buffer, start, bodyEnd) : NO_BODY;
    const pending = new PendingRequest(connection, kind, request, body, this.#server.nowMs());
    pending.orderedBytes += hiddenBytes;
    pending.closes = opcode === OpCode.closeSession;
    if (pending.closes) connection.state = 'closing';
    this.admission.enqueue(pending);
    if (kind === 'order') this.#order(pending, request);
    return pending;
  }

  #order(pending: PendingRequest, request: OpRequest): void {
    const { unanswered } = this;
    if (pending.opcode === OpCode.sync) {
      unanswered.sync(pending, request);
    } else if (pending.closes && this.#locals.close(pending.sessionHi, pending.sessionLo)) {
      this.#settle(pending, 'canned');
    } else {
      if (this.#locals.isEnabled) {
        pending.err = this.#locals.beforeWrite(request, unanswered);
        // The flag survives resubmission to another role, when the session may already have ended.
        pending.isOfLocalSession ||= this.#locals.has(pending.sessionHi, pending.sessionLo);
      }
      if (this.audit.isOn) this.audit.onSubmitted(pending);
      unanswered.submit(pending, request);
    }
  }

  /** The request no longer needs ordering and is answered after the earlier ones. */
  #settle(pending: PendingRequest, kind: 'read' | 'canned'): void {
    const { connection } = pending;
    if (connection.queue.length === 0) {
      // The connection has closed.
      this.admission.onEnded(pending);
      return;
    }
    this.admission.rest(pending, kind);
    if (connection.queue.peek() === pending) this.#replies.drain(connection);
  }

  #closesLocally({ sessionHi, sessionLo, opcode }: OpRequest): boolean {
    return opcode === OpCode.closeSession && this.#locals.has(sessionHi, sessionLo);
  }

  /** Processes a held request, or refuses it if it was held too long. */
  #dispatch(pending: PendingRequest): void {
    const { opcode } = pending;
    const { state, stats } = this.#server;
    // Skip a disconnected client: its earlier writes may have been dropped.
    const isLeft = !pending.connection.awaitsReply && pending.receivedMs <= this.#resumedMs;
    const isTooLate = (isLeft && !pending.closes) || this.admission.isTooLate(pending);
    if (isTooLate) stats.throttledOps++;
    if (!isTooLate && (opcode === OpCode.sync || state.operations.isWrite(opcode))) {
      this.admission.order(pending);
      this.#order(pending, pending);
      return;
    }
    const reportedZxid = this.order?.reportedZxid ?? 0;
    if (isTooLate) pending.err = ErrorCode.THROTTLEDOP;
    else if (this.#delayed.mustWait(pending, reportedZxid))
      this.#delayed.add(pending, reportedZxid);
    this.#settle(pending, isTooLate ? 'canned' : 'read');
  }

  #wait(
    connection: ClientConnection,
    request: CurrentRequest,
    kind: 'read' | 'held',
  ): PendingRequest {
    const body = copyBytes(request.buffer, request.start, request.end);
    const now = this.#server.nowMs();
    const pending = new PendingRequest(connection, kind, request, body, now);
    this.admission.enqueue(pending);
    return pending;
  }

  /** auth applies to later requests immediately, but its reply is sent in request order. */
  #onAuth(connection: ClientConnection, request: CurrentRequest): boolean {
    const r = this.#reader.reset(request.buffer, request.start, request.end);
    const { scheme, auth } = readAuthPacket(r);
    if (r.failed) {
      const message = `Closing ${connection.address}: its auth packet is truncated`;
      this.#connections.fault(connection, message);
      return false;
    }
    const code = this.#authentication.onAuth(connection, scheme, auth);
    if (code === ErrorCode.CONNECTIONLOSS) {
      connection.close('wrong_ensemble');
      return false;
    }
    return this.#answer(this.#canned.ofAuth(connection, request, code, code !== ErrorCode.OK));
  }

  #onSasl(connection: ClientConnection, request: CurrentRequest): boolean {
    const r = this.#reader.reset(request.buffer, request.start, request.end);
    const token = r.bytes();
    if (r.failed || token === null) {
      const message = `Closing ${connection.address}: its SASL token is truncated`;
      this.#connections.fault(connection, message);
      return false;
    }
    if (this.#authentication.asksForSasl) {
      connection.isLoggingIn = true;
      const now = this.#server.nowMs();
      this.admission.enqueue(new PendingRequest(connection, 'asked', request, NO_BODY, now));
      this.#server.ready.sasl.push({
        lane: 'client',
        connectionId: connection.id,
        target: null,
        token: token.slice(),
      });
      // Later requests must be checked against the resulting identities.
      return false;
    }
    const answer = this.#authentication.onSasl(connection, token);
    const canned = this.#canned.ofAuth(
      connection,
      request,
      answer.code,
      answer.code !== ErrorCode.OK,
    );
    canned.replyBody = answer.token;
    return this.#answer(canned);
  }

  /** Delivers the driver's result for a SASL token, if the connection still exists. */
  onSaslAnswer(connection: ClientConnection | undefined, answer: WorldAnswer): void {
    const pending = connection?.queue.peek(connection.queue.length - 1);
    if (connection === undefined || pending?.kind !== 'asked') return;
    const { code, token } = this.#authentication.onSaslAnswer(connection, answer);
    pending.err = code;
    pending.replyZxid = ZXID_OF_AUTH;
    pending.closes = code !== ErrorCode.OK;
    pending.replyBody = token;
    this.#settle(pending, 'canned');
    if (!pending.closes) this.#scheduler.later(connection);
  }

  /** Closes a connection that sends any request, even a ping, before it has authenticated. */
  #onUnauthenticated(connection: ClientConnection, request: CurrentRequest): boolean {
    const what = `${connection.address} after a ${opName(request.opcode)}`;
    this.#log('AuthenticationHelper', `Closing ${what}: it has not authenticated`);
    const code = ErrorCode.SESSIONCLOSEDREQUIRESASLAUTH;
    return this.#answer(this.#canned.ofAuth(connection, request, code, true));
  }

  #onCommand(connection: ClientConnection, request: CurrentRequest): boolean {
    const text = this.#reader.reset(request.buffer, request.start, request.end).string();
    const reply = this.#commands.run(connection, text ?? '');
    const isDone = typeof reply === 'string';
    const canned = this.#canned.of(connection, request, isDone ? ErrorCode.OK : reply);
    if (isDone) canned.replyBody = utf8Encode(reply);
    return this.#answer(canned) && !connection.isClosed;
  }

  #onUnknown(connection: ClientConnection, request: CurrentRequest): boolean {
    if (request.opcode === COMMAND_OPCODE) return this.#onCommand(connection, request);
    this.#server.stats.unknownOpcodeCount++;
    const what = `a request of unknown type ${request.opcode}`;
    this.#log('ZooKeeperServer', `Closing ${connection.address} after ${what}`);
    const canned = this.#canned.of(connection, request, ErrorCode.UNIMPLEMENTED);
    canned.replyZxid = ZXID_NONE;
    canned.closes = true;
    return this.#answer(canned);
  }

  #log(source: string, message: string): void {
    this.#server.log('warn', source, message);
  }
}
