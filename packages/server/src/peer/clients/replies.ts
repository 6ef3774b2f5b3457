/**
 * Replies: sends a connection's replies in request order, regardless of the order in which they
 * complete (client-protocol.md 6). A reply that completes early is buffered until those before it
 * have been sent.
 */

import { copyBytes, ErrorCode, JuteWriter, OpCode } from '@zabra/protocol';
import { writeRefusedMulti } from '../../ops/context/multi-reply.ts';
import type { CurrentRequest } from '../../ops/base/request.ts';
import { ANY_BYTES } from '../../ops/context/read-context.ts';
import { ENTRY_WORK } from '../../ops/base/tuning.ts';
import type { CloseReason } from '../context/close-reasons.ts';
import type { ServerContext } from '../context/server-context.ts';
import type { Admission } from './admission.ts';
import {
  type ClientConnection,
  type PendingRequest,
  Wait,
  ZXID_CURRENT,
} from './client-connection.ts';
import type { Scheduler } from './scheduler.ts';

type Server = Pick<ServerContext, 'nowMs' | 'overload' | 'state' | 'stats'>;

/** The encoded size of a short path, used to estimate the number of paths in a request. */
const PATH_BYTES_MIN = 8;

export class Replies {
  readonly #server: Server;
  readonly #admission: Admission;
  readonly #scheduler: Scheduler;
  /** Buffers a reply body when watch events may have to precede its frame. */
  readonly #aside = new JuteWriter(256);

  constructor(server: Server, admission: Admission, scheduler: Scheduler) {
    this.#server = server;
    this.#admission = admission;
    this.#scheduler = scheduler;
  }

  /** Runs a read and answers it. All earlier requests on the connection must be answered. */
  read(
    connection: ClientConnection,
    request: CurrentRequest | PendingRequest,
    receivedMs: number,
    bytesAllowed = ANY_BYTES,
  ): void {
    if (this.#scheduler.isLeaving(connection)) return;
    const { state, stats } = this.#server;
    const { opcode } = request;
    let bytes = 0;
    if (opcode === OpCode.setWatches || opcode === OpCode.setWatches2) {
      // The events that it generates must precede its reply, so the frame starts after them.
      state.catchUp(connection);
      state.database.bulk.beforeVisits((request.end - request.start) / PATH_BYTES_MIN);
      this.#aside.reset();
      const code = state.read(request, connection, this.#aside);
      if (code === ErrorCode.OPERATIONTIMEOUT) {
        this.#server.overload.unrestored.onRefused(
          request.sessionHi,
          request.sessionLo,
          receivedMs,
        );
        // Clients ignore the result, and would wait for events that never come.
        connection.close('overload');
      } else connection.reply(request.cxid, state.lastProcessedZxid, code);
    } else {
      const frame = connection.beginReply(request.cxid);
      const code = state.read(request, connection, connection.bytes, bytesAllowed);
      if (code === ErrorCode.MARSHALLINGERROR) stats.malformedRequestCount++;
      bytes = connection.replyBytes(frame);
      connection.endReply(frame, state.lastProcessedZxid, code);
      stats.activity.onReply(connection, request, bytes);
      if (bytesAllowed !== ANY_BYTES) this.#scheduler.onUrgentReply(connection, code);
    }
    this.#count(connection, request, receivedMs, stats.readLatencyMs);
    this.#scheduler.onReply(connection, bytes + state.discardedBytes + state.readCost * ENTRY_WORK);
  }

  /** Completes the reply begun at `frame`, and buffers it if an earlier request is unanswered. */
  finish(pending: PendingRequest, frame: number, code: number): void {
    const { connection } = pending;
    const { state, stats } = this.#server;
    connection.endReply(frame, state.lastProcessedZxid, code);
    const latencyMs = pending.opcode === OpCode.sync ? stats.readLatencyMs : stats.updateLatencyMs;
    this.#count(connection, pending, pending.receivedMs, latencyMs);
    if (connection.queue.peek() !== pending) {
      pending.reply = copyBytes(connection.bytes.buffer, frame, connection.bytes.position);
      connection.bytes.reset(frame);
      return;
    }
    this.#admission.dequeue(connection);
    if (pending.closes) connection.close('session_closed');
    else if (connection.queue.length > 0) this.drain(connection);
  }

  /** Answers the requests queued after the one just answered. */
  drain(connection: ClientConnection): void {
    const { stats, state } = this.#server;
    while (!connection.destroy) {
      const next = connection.queue.peek();
      if (next === undefined || next.isAwaiting || next.awaitedZxid > 0) return;
      const why = this.#scheduler.whyNoReply(connection);
      let bytesAllowed = ANY_BYTES;
      if (why === Wait.UNREAD || (why !== Wait.NONE && next.kind === 'read')) {
        if (!hasAwaiting(connection)) return this.#scheduler.park(connection, why);
        // A write of this client is in flight, and earlier reads must not see it, so they run now.
        bytesAllowed = this.#scheduler.beforeUrgentRead(connection);
        if (connection.destroy) return;
      }
      this.#admission.dequeue(connection);
      if (next.reply !== null) {
        connection.writeAgain(next.reply, state.lastProcessedZxid);
        if (!next.closes) continue;
        connection.close('session_closed');
        return;
      }
      stats.outstandingRequests--;
      if (next.kind === 'read') {
        this.read(connection, next, next.receivedMs, bytesAllowed);
        continue;
      }
      this.#writeCanned(next);
      if (connection.closeAfterFlush) return;
    }
  }

  /** Sends a precomputed reply in request order. */
  answerInTurn(canned: PendingRequest): void {
    const { connection, closes } = canned;
    if (closes) connection.state = 'closing';
    if (connection.queue.length === 0) this.#writeCanned(canned);
    else this.#admission.enqueue(canned);
  }

  #count(
    { answers }: ClientConnection,
    { opcode, cxid }: CurrentRequest | PendingRequest,
    receivedMs: number,
    latencyMs: ServerContext['stats']['latencyMs'],
  ): void {
    const { stats, state } = this.#server;
    const now = this.#server.nowMs();
    stats.latencyMs.add(now - receivedMs);
    latencyMs.add(now - receivedMs);
    answers.onAnswered(opcode, cxid, state.lastProcessedZxid, now, now - receivedMs);
  }

  #writeCanned(canned: PendingRequest): void {
    const { connection, opcode, cxid, replyZxid, receivedMs, replyBody } = canned;
    const zxid = replyZxid === ZXID_CURRENT ? this.#server.state.lastProcessedZxid : replyZxid;
    const frame = connection.beginReply(cxid);
    // A failed exchange is answered with a body as well.
    if (opcode === OpCode.sasl || replyBody !== null) connection.bytes.bytes(replyBody);
    const { err, partCount } = canned;
    if (partCount > 0) writeRefusedMulti(connection.bytes, partCount, err);
    connection.endReply(frame, zxid, partCount > 0 ? ErrorCode.OK : err, true);
    if (opcode !== OpCode.auth && opcode !== OpCode.sasl) {
      const now = this.#server.nowMs();
      connection.answers.onAnswered(opcode, cxid, zxid, now, now - receivedMs);
    }
    if (canned.closes) connection.close(closeReasonOf(canned));
  }
}

/** Why the connection closes after this canned reply. */
function closeReasonOf({ opcode, err }: PendingRequest): CloseReason {
  if (err === ErrorCode.UNIMPLEMENTED) return 'unknown_request';
  const isAdmitted = err !== ErrorCode.SESSIONCLOSEDREQUIRESASLAUTH;
  return opcode === OpCode.closeSession && isAdmitted ? 'session_closed' : 'auth_failed';
}

/** Whether any queued request is still waiting to be ordered or applied. */
function hasAwaiting({ queue }: ClientConnection): boolean {
  for (let index = queue.length - 1; index >= 0; index--) {
    if (queue.peek(index)?.isAwaiting === true) return true;
  }
  return false;
}
