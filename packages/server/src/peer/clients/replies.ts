/**
 * Replies: sends a connection's replies in request order, regardless of the order in which they
 * complete (client-protocol.md 6). A reply that completes early is buffered until those before it
 * have been sent.
 */

import { copyBytes, ErrorCode, JuteWriter, OpCode } from '@zabra/protocol';
import { writeRefusedMulti } from '../../ops/multi-reply.ts';
import type { CurrentRequest } from '../../ops/request.ts';
import { ANY_BYTES } from '../../ops/read-context.ts';
import type { ServerContext } from '../context/server-context.ts';
import type { Admission } from './admission.ts';
import { type ClientConnection, type PendingRequest, ZXID_CURRENT } from './client-connection.ts';
import { ENTRY_WORK } from './fair-shares.ts';
import type { Reading } from './reading.ts';

/** Read operations whose request body starts with a path. */
const READS_OF_PATHS: ReadonlySet<number> = new Set([
  OpCode.getData,
  OpCode.exists,
  OpCode.getChildren,
  OpCode.getChildren2,
]);

/** The encoded size of a short path, used to estimate the number of paths in a request. */
const PATH_BYTES_MIN = 8;

export class Replies {
  readonly #server: ServerContext;
  readonly #admission: Admission;
  readonly #reading: Reading;
  /** Buffers a reply body when watch events may have to precede its frame. */
  readonly #aside = new JuteWriter(256);

  constructor(server: ServerContext, admission: Admission, reading: Reading) {
    this.#server = server;
    this.#admission = admission;
    this.#reading = reading;
  }

  /** Runs a read and answers it. All earlier requests on the connection must be answered. */
  read(
    connection: ClientConnection,
    request: CurrentRequest | PendingRequest,
    receivedMs: number,
    isUrgent = false,
  ): void {
    if (this.#reading.isLeaving(connection)) return;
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
        this.#server.headroom.unrestored.onRefused(
          request.sessionHi,
          request.sessionLo,
          receivedMs,
        );
        // Clients ignore the result, and would wait for events that never come.
        connection.closeNow();
      } else connection.reply(request.cxid, state.lastProcessedZxid, code);
    } else {
      const frame = connection.beginReply(request.cxid);
      const allowed = isUrgent ? this.#reading.urgentBytesAllowed : ANY_BYTES;
      const code = state.read(request, connection, connection.bytes, allowed);
      if (code === ErrorCode.MARSHALLINGERROR) stats.malformedRequestCount++;
      bytes = connection.replyBytes(frame);
      if (code === ErrorCode.OK && READS_OF_PATHS.has(opcode)) {
        stats.readBytes.add(request.buffer, request.start, request.end, bytes);
      }
      connection.endReply(frame, state.lastProcessedZxid, code);
      stats.activity.onReply(connection, request, bytes);
      if (isUrgent) this.#reading.onUrgentReply(connection, bytes, code);
    }
    this.#count(connection, request, receivedMs, stats.readLatencyMs);
    this.#reading.charge(connection, bytes + state.discardedBytes + state.readCost * ENTRY_WORK);
  }

  /** Completes the reply begun at `frame`, and buffers it if an earlier request is unanswered. */
  finish(pending: PendingRequest, frame: number, code: number): void {
    const { connection } = pending;
    const { state, stats } = this.#server;
    connection.endReply(frame, state.lastProcessedZxid, code);
    this.#count(connection, pending, pending.receivedMs, stats.updateLatencyMs);
    if (connection.queue.peek() !== pending) {
      pending.reply = copyBytes(connection.bytes.buffer, frame, connection.bytes.position);
      connection.bytes.reset(frame);
      return;
    }
    this.#admission.dequeue(connection);
    if (pending.closes) connection.closeGracefully();
    else if (connection.queue.length > 0) this.drain(connection);
  }

  /** Answers the requests queued after the one just answered. */
  drain(connection: ClientConnection): void {
    const { stats, state } = this.#server;
    while (!connection.destroy) {
      const next = connection.queue.peek();
      if (next === undefined || next.isAwaiting) return;
      const isChoked = this.#reading.isChoked(connection);
      const isUrgent = isChoked || (next.kind === 'read' && this.#reading.isOverShare(connection));
      if (isUrgent) {
        if (!hasAwaiting(connection)) {
          if (!isChoked) this.#reading.defers(connection);
          return;
        }
        // A write of this client is in flight, and earlier reads must not see it, so they run now.
        this.#reading.boundUrgentReads(connection);
        if (connection.destroy) return;
      }
      this.#admission.dequeue(connection);
      if (next.reply !== null) {
        connection.writeAgain(next.reply, state.lastProcessedZxid);
        if (!next.closes) continue;
        connection.closeGracefully();
        return;
      }
      stats.outstandingRequests--;
      if (next.kind === 'read') {
        this.read(connection, next, next.receivedMs, isUrgent);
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
    const { connection, opcode, cxid, replyZxid, receivedMs } = canned;
    const zxid = replyZxid === ZXID_CURRENT ? this.#server.state.lastProcessedZxid : replyZxid;
    const frame = connection.beginReply(cxid);
    // A failed exchange is answered with a body as well.
    if (opcode === OpCode.sasl) connection.bytes.bytes(canned.saslToken);
    const { err, partCount } = canned;
    if (partCount > 0) writeRefusedMulti(connection.bytes, partCount, err);
    connection.endReply(frame, zxid, partCount > 0 ? ErrorCode.OK : err, true);
    if (opcode !== OpCode.auth && opcode !== OpCode.sasl) {
      const now = this.#server.nowMs();
      connection.answers.onAnswered(opcode, cxid, zxid, now, now - receivedMs);
    }
    if (canned.closes) connection.closeGracefully();
  }
}

/** Whether any queued request is still waiting to be ordered or applied. */
function hasAwaiting({ queue }: ClientConnection): boolean {
  for (let index = queue.length - 1; index >= 0; index--) {
    if (queue.peek(index)?.isAwaiting === true) return true;
  }
  return false;
}
