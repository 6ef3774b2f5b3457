/**
 * RecordingCheck: computes Zabra's answer to each recorded request, in the state that Apache
 * answered from, and compares the answers. The zxid in Apache's reply names that state.
 */

import { isDeepStrictEqual } from 'node:util';
import * as wire from '@zabra/protocol';
import { ErrorCode, JuteReader, JuteWriter, OpCode } from '@zabra/protocol';
import { hex } from '../../offline/archive/manifest.ts';
import { CurrentRequest } from '../../ops/base/request.ts';
import type { ReplicatedState } from '../../ops/replicated-state.ts';
import { RequestKind } from '../../ops/table.ts';
import { AUTH_SCHEME, hasMaskedId, idsIn } from '../recording/acl-secrets.ts';
import { decodeAnswer, decodeRequest, normalized, pathsOf } from '../recording/decoding.ts';
import type { Answer, Closed, Exchange, Replied } from '../recording/exchanges.ts';
import { isLogin } from '../recording/logins.ts';
import { compareEvents } from './event-check.ts';
import { EXPLANATIONS, explain } from './explanations.ts';
import type { LogCheck } from './log-check.ts';
import type { LoggedTxn } from './logged-history.ts';
import { type ConnectionFacts, ReplayedConnection } from './replayed-connection.ts';
import type { Results, SkipReason } from './results.ts';
import { refusalOf } from './txn-content.ts';
import type { ValueText } from './value-text.ts';

export interface RecordingFacts extends ConnectionFacts {
  /** Local sessions are not in the files. */
  readonly hasLocalSessions: boolean;
}

/** Errors that depend on the member that answers, and not on the tree. */
const MEMBER_ERRORS: readonly number[] = [
  ErrorCode.SESSIONEXPIRED,
  ErrorCode.SESSIONMOVED,
  ErrorCode.THROTTLEDOP,
  ErrorCode.NOTREADONLY,
  ErrorCode.EPHEMERALONLOCALSESSION,
  ErrorCode.SESSIONCLOSEDREQUIRESASLAUTH,
];

export class RecordingCheck {
  /** Sessions and writes of the recording that the files have, and that they lack. */
  foundCount = 0;
  missingCount = 0;
  readonly #log: LogCheck;
  readonly #state: ReplicatedState;
  readonly #results: Results;
  readonly #text: ValueText;
  readonly #facts: RecordingFacts;
  readonly #connections = new Map<number, ReplayedConnection>();
  readonly #request = new CurrentRequest();
  readonly #reply = new JuteWriter();

  constructor(log: LogCheck, results: Results, text: ValueText, facts: RecordingFacts) {
    this.#log = log;
    this.#state = log.history.state;
    this.#results = results;
    this.#text = text;
    this.#facts = facts;
  }

  /** Call after each transaction. */
  deliverEvents(): void {
    const state = this.#state;
    if (state.owesEvents) for (const one of this.#connections.values()) state.catchUp(one);
    state.deliverEvents(0);
  }

  /** Call when transactions were skipped, with the events that they caused. */
  onJump(): void {
    for (const connection of this.#connections.values()) connection.hasExactWatches = false;
  }

  readonly isWrite = (opcode: number): boolean =>
    this.#state.operations.kindOf(opcode) === RequestKind.WRITE;

  /** Exchanges must come in the order of `inZxidOrder`. */
  check(exchange: Exchange): void {
    const connection = this.#connectionOf(exchange);
    for (const event of exchange.events) connection.apacheEvents.push(event);
    if (exchange.kind === 'closed') return this.#onClosed(exchange, connection);
    const { request, answer } = exchange;
    if (isLogin(request.opcode)) {
      connection.onLogin(exchange);
      return this.#skip(exchange, 'login');
    }
    const { sessionHi: hi, sessionLo: lo } = exchange.connection;
    const { xid, opcode, body } = request;
    this.#request.set(hi, lo, xid, opcode, body, 0, body.length, connection.identities);
    if (this.isWrite(opcode)) return this.#checkWrite(exchange, connection);
    this.#log.advanceTo(exchange.zxid);
    const reason = this.#whyNoState(exchange.zxid) ?? this.#whyForeign(connection);
    if (reason !== null) return this.#skipWithEvents(exchange, connection, reason);
    if (MEMBER_ERRORS.includes(answer.err)) return this.#skip(exchange, 'timing');
    const own = this.#read(exchange, connection);
    if (request.number > 0) this.#compareAnswers(exchange, connection, own);
    this.#compareEvents(exchange, connection);
  }

  #connectionOf({ connection: recorded }: Exchange): ReplayedConnection {
    let connection = this.#connections.get(recorded.number);
    if (connection === undefined) {
      connection = new ReplayedConnection(recorded, this.#log, this.#facts);
      this.#connections.set(recorded.number, connection);
      this.#state.addWatcher(connection);
    }
    return connection;
  }

  #onClosed(closed: Closed, connection: ReplayedConnection): void {
    this.#results.onSkipped('requests', 'unanswered', closed.unanswered.length);
    this.#log.advanceTo(closed.zxid);
    const reason = this.#whyNoState(closed.zxid);
    if (reason === null) this.#compareEvents(closed, connection);
    else this.#results.onSkipped('events', reason, connection.apacheEvents.length);
    this.#state.removeWatcher(connection);
    this.#connections.delete(closed.connection.number);
  }

  /** Returns null if the state is exactly the one at this zxid. */
  #whyNoState(zxid: number): SkipReason | null {
    const { history } = this.#log;
    const last = this.#state.lastProcessedZxid;
    if (zxid < history.exactZxid) return 'before';
    if (zxid <= last) return zxid === last ? null : 'late';
    if (history.peek() === null) return 'after';
    // Before its first transaction, a new leader reports the start of its epoch.
    return wire.counterOf(zxid) === 0 ? null : 'otherHistory';
  }

  #whyForeign(connection: ReplayedConnection): SkipReason | null {
    if (connection.isSessionKnown === null) {
      const { sessionHi, sessionLo } = connection.recorded;
      const isFound = this.#state.database.sessions.has(sessionHi, sessionLo);
      connection.isSessionKnown = isFound || this.#facts.hasLocalSessions;
      if (isFound) this.foundCount++;
      else if (!connection.isSessionKnown) this.missingCount++;
    }
    return connection.isSessionKnown ? null : 'session';
  }

  #read({ request: { opcode, body } }: Replied, connection: ReplayedConnection): Answer {
    if (opcode === OpCode.ping) return { err: ErrorCode.OK, body: wire.EMPTY_BYTES };
    const w = this.#reply;
    w.reset();
    let err: number = ErrorCode.OK;
    if (opcode === OpCode.sync) {
      const path = new JuteReader().reset(body, 0, body.length).string();
      if (path === null) err = ErrorCode.MARSHALLINGERROR;
      else w.string(path);
    } else err = this.#state.read(this.#request, connection, w);
    return { err, body: w.buffer.subarray(0, w.position) };
  }

  #checkWrite(exchange: Replied, connection: ReplayedConnection): void {
    const { history } = this.#log;
    const { zxid, request, answer } = exchange;
    this.#log.advanceTo(zxid - 1);
    const txn = history.peek();
    const isExact = zxid > history.exactZxid && txn?.header.zxid === zxid;
    if (isExact && isOf(txn.header, exchange)) {
      this.foundCount++;
      this.#checkLoggedWrite(exchange, connection, txn);
      return this.#compareEvents(exchange, connection);
    }
    const { current } = this.#log;
    const wasApplied = current?.zxid === zxid && isOf(current, exchange);
    let reason = isExact ? null : this.#whyNoState(zxid);
    if (zxid <= history.exactZxid) reason = 'before';
    else if (wasApplied) reason = 'late';
    reason ??= this.#whyForeign(connection);
    if (reason !== null) return this.#skipWithEvents(exchange, connection, reason);
    const isLocalClose = request.opcode === OpCode.closeSession && this.#facts.hasLocalSessions;
    const isUnlogged = [...MEMBER_ERRORS, ErrorCode.MARSHALLINGERROR].includes(answer.err);
    if (isLocalClose || isUnlogged) return this.#skip(exchange, 'timing');
    this.missingCount++;
    this.#results.onDifferent('requests', null, () => ({
      ...this.#positionOf(exchange),
      apache: this.#text.of(decodeAnswer(request.opcode, answer)),
      zabra: 'would have logged the write',
      fields: ['the transaction with the zxid of the reply belongs to another request'],
    }));
  }

  #checkLoggedWrite(exchange: Replied, connection: ReplayedConnection, txn: LoggedTxn): void {
    const { opcode } = exchange.request;
    const { sessionHi, sessionLo } = connection.recorded;
    const isOpen = this.#state.database.sessions.has(sessionHi, sessionLo);
    const isExpired = !isOpen && !this.#facts.hasLocalSessions;
    const found = this.#log.compare(txn, this.#request, isExpired);
    let reason: SkipReason | null = null;
    if (found !== null) {
      // An identity also determines what an ACL with the scheme `auth` stands for.
      const codes: readonly number[] = [ErrorCode.NOAUTH, ErrorCode.INVALIDACL];
      const decoded = decodeRequest(opcode, exchange.request.body);
      const hasAuthAcl = idsIn(decoded).some(({ scheme }) => scheme === AUTH_SCHEME);
      const isOfAccess = codes.includes(refusalOf(found.zabra)) || hasAuthAcl;
      if (opcode === OpCode.reconfig) reason = 'reconfig';
      else if (hasMaskedId(decoded)) reason = 'masked';
      else if (MEMBER_ERRORS.includes(refusalOf(found.apache))) reason = 'timing';
      else if (isOfAccess && connection.mayLackIdentity(found.paths)) reason = 'identity';
    }
    const result = this.#log.apply(txn);
    if (reason !== null) this.#skip(exchange, reason);
    else if (found !== null) {
      this.#results.onDifferent('requests', found.explanation, () => {
        return { ...this.#positionOf(exchange), ...this.#log.describe(found) };
      });
    } else {
      const w = this.#reply;
      w.reset();
      const err = this.#state.reply(result, opcode, this.#request, w);
      this.#compareAnswers(exchange, connection, { err, body: w.buffer.subarray(0, w.position) });
    }
  }

  #compareAnswers(exchange: Replied, connection: ReplayedConnection, own: Answer): void {
    const { request, answer } = exchange;
    const { opcode } = request;
    const isSame = answer.err === own.err && Buffer.compare(answer.body, own.body) === 0;
    if (isSame) return this.#results.onEqual('requests');
    const decoded = [answer, own].map((one) => withoutAddress(decodeAnswer(opcode, one)));
    const [apache, zabra] = decoded.map((value) => normalized(value));
    if (isDeepStrictEqual(apache, zabra)) return this.#results.onEqual('requests');
    if (decoded.some((one) => hasMaskedId(one))) return this.#skip(exchange, 'masked');
    const isOfWatch = opcode === OpCode.checkWatches || opcode === OpCode.removeWatches;
    if (isOfWatch && !connection.hasExactWatches) return this.#skip(exchange, 'watches');
    const paths = pathsOf(opcode, request.body);
    if (paths.includes(wire.CONFIG_PATH)) return this.#skip(exchange, 'config');
    if (showsIdentity(opcode, own, zabra) && connection.mayLackIdentity(paths)) {
      connection.hasExactWatches = false;
      return this.#skip(exchange, 'identity');
    }
    const codes = { apacheCode: answer.err, zabraCode: own.err };
    const disagreement = { opcode, paths, ...codes, apacheReplyBytes: answer.body.length };
    const explanation = explain(disagreement, this.#state.database, this.#log.history.isBefore39);
    // Apache has set the watch of a read that Zabra refuses.
    if (explanation === EXPLANATIONS.existsWithoutRead) connection.hasExactWatches = false;
    this.#results.onDifferent('requests', explanation, () => ({
      ...this.#positionOf(exchange),
      apache: this.#text.of(apache),
      zabra: this.#text.of(zabra),
      fields: this.#text.differences(apache, zabra),
    }));
  }

  #compareEvents(exchange: Exchange, connection: ReplayedConnection): void {
    if (connection.apacheEvents.length === 0 && connection.zabraEvents.length === 0) return;
    compareEvents(connection, {
      results: this.#results,
      isBefore39: this.#log.history.isBefore39,
      isLast: exchange.kind === 'closed',
      position: () => this.#positionOf(exchange),
    });
  }

  #skip({ request }: Replied, reason: SkipReason): void {
    if (request.number > 0) this.#results.onSkipped('requests', reason);
  }

  #skipWithEvents(exchange: Replied, connection: ReplayedConnection, reason: SkipReason): void {
    this.#skip(exchange, reason);
    this.#results.onSkipped('events', reason, connection.apacheEvents.splice(0).length);
    connection.zabraEvents.length = 0;
    connection.hasExactWatches = false;
  }

  #positionOf(exchange: Exchange) {
    const { sessionHi, sessionLo } = exchange.connection;
    const place = { zxid: hex(exchange.zxid), session: `0x${wire.int64Hex(sessionHi, sessionLo)}` };
    if (exchange.kind === 'closed') {
      return { ...place, requestNumber: null, request: 'the end of the connection' };
    }
    const { number, opcode, body } = exchange.request;
    const request = `${wire.opName(opcode)} ${this.#text.of(decodeRequest(opcode, body))}`;
    return { ...place, requestNumber: number > 0 ? number : null, request };
  }
}

function isOf(header: wire.TxnHeader, { connection, request }: Replied): boolean {
  const { clientHi, clientLo, cxid } = header;
  const isOfSession = clientHi === connection.sessionHi && clientLo === connection.sessionLo;
  return isOfSession && cxid === request.xid;
}

/** The reply to whoAmI has the proxy's address, which the recording does not know otherwise. */
function withoutAddress(answer: object): object {
  const { clientInfo } = answer as { readonly clientInfo?: readonly wire.ClientInfo[] | null };
  if (!clientInfo) return answer;
  return { ...answer, clientInfo: clientInfo.filter(({ authScheme }) => authScheme !== 'ip') };
}

/** Whether another identity could change Zabra's answer. getACL hides hashes from some clients. */
function showsIdentity(opcode: number, own: Answer, decoded: unknown): boolean {
  const { parts = [] } = decoded as { readonly parts?: readonly { readonly err?: number }[] };
  if ([own, ...parts].some(({ err }) => err === ErrorCode.NOAUTH)) return true;
  if (opcode === OpCode.getACL) return JSON.stringify(decoded).includes(':x"');
  return opcode === OpCode.whoAmI;
}
