/**
 * Orders write requests on a leader or a standalone server, and tracks and expires sessions. The
 * sequencer validates each write against the state that results from all earlier writes. It then
 * assigns the next zxid, appends the transaction to the log and proposes it. These steps run
 * without interruption, so the steps of two writes cannot interleave (quorum-protocol.md 9, rule
 * B1). Once the write is committed, the server applies it and answers the client.
 */

import {
  assert,
  ErrorCode,
  epochOf,
  type Id,
  int64Hex,
  JuteReader,
  OpCode,
  RingQueue,
  ZXID_NONE,
} from '@zabra/protocol';
import { hiddenBytesOf } from '../../ops/demand.ts';
import { CurrentRequest, type OpRequest } from '../../ops/base/request.ts';
import { GUARD_HI, GUARD_LO } from '../../ops/restore-guard.ts';
import { MOVE_RECORD_XID } from '../../zab/move-record.ts';
import type { Proposal } from '../../zab/proposal.ts';
import type { CommitSink } from '../../zab/zab-host.ts';
import type { Claim, ClaimAnswer } from '../clients/claim.ts';
import type { PendingRequest } from '../clients/client-connection.ts';
import type { ClientSession } from '../clients/client-session.ts';
import { type SessionCode, type SessionOwner, SessionTracker } from '../clients/session-tracker.ts';
import type { Requests as ClientRequests } from '../clients/requests.ts';
import type { WriteSequencer } from '../clients/write-sequencer.ts';
import type { ServerContext } from '../context/server-context.ts';
import { Permit } from '../context/permit.ts';
import { ClosedSessions } from './closed-sessions.ts';
import { NodeReaper } from './node-reaper.ts';

type Requests = Pick<ClientRequests, 'unanswered' | 'onSessionMoved' | 'onSessionClosed'>;

/** Commits proposals: a leader with its quorum, or a standalone server's disk. */
export interface Proposer {
  /** There is no other server. */
  readonly isAlone: boolean;
  /** The next proposal gets the zxid after this one. */
  readonly lastProposed: number;
  /** See `WriteSequencer.reportedZxid`. */
  readonly reportedZxid: number;
  propose(proposal: Proposal): void;
  /** No later leader was established before this time; Infinity if there cannot be one. */
  readonly confirmedMs: number;
  /** Calls back once every write that any leader has acknowledged so far is applied. */
  sync(answer: () => void): void;
  /** A session has moved away from `owner`, a learner. */
  onSessionMoved(owner: SessionOwner, hi: number, lo: number): void;
}

/** How many bytes a typical transaction adds to its request body. */
const TXN_MORE_BYTES = 128;
const NO_BODY = new Uint8Array(0);
const NO_IDENTITIES: readonly Id[] = [];
/** Owns no session, so its requests are refused with SESSIONMOVED. */
const NOBODY: SessionOwner = { lease: null };

export class LeaderSequencer implements WriteSequencer, CommitSink {
  readonly keepsBodies: boolean;
  readonly isReadOnly = false;
  readonly lease = null;
  readonly #server: ServerContext;
  readonly #clients: Requests;
  readonly #proposer: Proposer;
  readonly #tracker: SessionTracker;
  readonly #reaper: NodeReaper;
  readonly #permit: Permit;
  readonly #reader = new JuteReader();
  readonly #own = new CurrentRequest();
  /** Null if local sessions are disabled. */
  readonly #closed: ClosedSessions | null;
  /** Memory used by server-initiated session closes until `#lastCloseZxid` is applied. */
  #closingBytes = 0;
  #lastCloseZxid = 0;
  readonly #deadOwners = new RingQueue<readonly [hi: number, lo: number]>();
  /** Expired sessions close in batches, because together they may own most of the tree. */
  readonly #isClosingMany = (): boolean => this.#closingBytes > this.#server.overload.queueBytes;
  #isOver = false;
  #isPaused = false;

  constructor(server: ServerContext, clients: Requests, proposer: Proposer) {
    this.#server = server;
    this.#clients = clients;
    this.#proposer = proposer;
    this.#tracker = new SessionTracker(server.config.tickTimeMs, server.pace, server.nowMs());
    this.#reaper = new NodeReaper(server, (request) => this.#order(request, null, this));
    this.#permit = new Permit(server);
    const { localSessionsEnabled, ensemble } = server.config;
    this.keepsBodies = ensemble !== null;
    this.#closed = localSessionsEnabled && ensemble !== null ? new ClosedSessions() : null;
    server.overload.writes.reset();
    // A new term restarts the timeout of every session.
    server.state.database.sessions.forEach((hi, lo, timeoutMs) => {
      this.#tracker.track(hi, lo, timeoutMs, server.nowMs());
    });
  }

  get isAlone(): boolean {
    return this.#proposer.isAlone;
  }

  get confirmedMs(): number {
    return this.#proposer.confirmedMs;
  }

  get reportedZxid(): number {
    return this.#proposer.reportedZxid;
  }

  get sessionTracker(): SessionTracker {
    return this.#tracker;
  }

  get isOver(): boolean {
    return this.#isOver;
  }

  /** Stops ordering because the term has ended, possibly during one of this class's own calls. */
  end(): void {
    this.#isOver = true;
  }

  get epoch(): number {
    return epochOf(this.#proposer.lastProposed);
  }

  get nextZxid(): number {
    return this.#isOver ? ZXID_NONE : this.#proposer.lastProposed + 1;
  }

  submit(pending: PendingRequest, request: OpRequest): void {
    this.#order(request, pending, this);
  }

  upgrade(request: OpRequest, timeoutMs: number): void {
    const { sessionHi: hi, sessionLo: lo } = request;
    // The session's next requests must find it, even if only the next role orders the upgrade.
    this.#tracker.track(hi, lo, timeoutMs, this.#server.exactNowMs());
    this.#order(request, null, this);
  }

  endSession(request: OpRequest): void {
    this.#order(request, null, this);
  }

  /** Orders a request that a learner forwarded; the learner receives it as a transaction. */
  onForwarded(owner: SessionOwner, request: OpRequest): void {
    this.#order(request, null, owner);
  }

  sync(_request: OpRequest, answer: () => void): void {
    if (!this.#isOver) this.#sync(answer);
  }

  #sync(answer: () => void): void {
    this.#proposer.sync(answer);
    // The leader may already have sent this turn's PINGs.
    if (!this.isAlone) this.#server.ready.wantsTurn = true;
  }

  /** In an ensemble, the answer to a reconnection waits until its move record is committed. */
  claim(claim: Claim, answer: ClaimAnswer): void {
    if (claim.kind === 'kept') return answer(this.grants(this, claim));
    if (this.#isOver) return;
    const isGranted = this.grants(this, claim);
    const onCommitted = (): void => answer(isGranted && this.#tracker.isAlive(claim.hi, claim.lo));
    if (this.isAlone) onCommitted();
    else this.#sync(onCommitted);
  }

  /** Decides the claim of any server. After a reconnection, tells the previous owner. */
  grants(owner: SessionOwner, claim: Claim): boolean {
    const { hi, lo } = claim;
    const before = this.#tracker.ownerOf(hi, lo);
    if (!this.#tracker.claim(owner, claim, this.#server.exactNowMs())) return false;
    if (claim.kind === 'kept') return true;
    if (owner !== this && (before === null || before === this))
      this.#clients.onSessionMoved(hi, lo);
    else if (before !== null && before !== owner) this.#proposer.onSessionMoved(before, hi, lo);
    if (!this.isAlone) this.#logMove(hi, lo);
    return true;
  }

  /** The member that has the client's old connection may be between two roles (ADR 55). */
  #logMove(hi: number, lo: number): void {
    this.#tracker.onMoved(hi, lo, this.#proposer.lastProposed + 1);
    this.#own.set(hi, lo, MOVE_RECORD_XID, OpCode.error, NO_BODY, 0, 0, NO_IDENTITIES);
    this.#order(this.#own, null, NOBODY);
  }

  /**
   * Proposes a transaction that changes nothing, unless another one is in flight. A purge may need
   * one (`early-purge.ts`).
   */
  logNothing(): void {
    if (this.#isPaused || this.#proposer.lastProposed > this.#server.state.lastProcessedZxid)
      return;
    this.#own.set(0, 0, MOVE_RECORD_XID, OpCode.error, NO_BODY, 0, 0, NO_IDENTITIES);
    this.#order(this.#own, null, this);
  }

  get movesSessions(): boolean {
    return !this.isAlone;
  }

  mayOffer(): boolean {
    return true;
  }

  catchUp(then: () => void): void {
    this.#sync(then);
  }

  /** A moved session's old connection may send closeSession. Any other request disconnects it. */
  touch(session: ClientSession, opcode: number): boolean {
    const { hi, lo, timeoutMs, hasMoved, connection } = session;
    if (!this.#tracker.touch(hi, lo, timeoutMs, this.#server.nowMs())) return false;
    if (!hasMoved || opcode === OpCode.closeSession) return true;
    connection.close('session_moved');
    return false;
  }

  /** A learner reported activity of the session. */
  onTouched(hi: number, lo: number, timeoutMs: number): void {
    this.#tracker.touch(hi, lo, timeoutMs, this.#server.exactNowMs());
  }

  /** Suspends ordering until a leadership transfer completes or is aborted. */
  pause(isPaused: boolean): void {
    this.#isPaused = isPaused;
  }

  /** Once a turn. */
  tick(): void {
    if (this.#isPaused) return;
    this.#reaper.tick();
    this.#expireSessions();
    this.#closeNextOwners();
    this.#watchGuard();
  }

  /** The operator may end the wait after a restore. */
  #watchGuard(): void {
    if (!this.#tracker.isAlive(GUARD_HI, GUARD_LO) || !this.#permit.poll()) return;
    this.#tracker.close(GUARD_HI, GUARD_LO);
    this.#closeSession(GUARD_HI, GUARD_LO);
  }

  /**
   * Proposes closeSession for expired sessions. Learners report session activity in their replies
   * to the next PING.
   */
  #expireSessions(): void {
    const { stats, state } = this.#server;
    if (state.lastProcessedZxid >= this.#lastCloseZxid) this.#closingBytes = 0;
    const onExpired = (hi: number, lo: number, timeoutMs: number): void => {
      stats.staleSessionsExpired++;
      const name = `0x${int64Hex(hi, lo)}`;
      this.#server.log(
        'info',
        'ZooKeeperServer',
        `Expiring session ${name}, timeout of ${timeoutMs}ms exceeded`,
      );
      // A later leader may be the one that commits the expiry.
      this.#clients.onSessionClosed(hi, lo);
      this.#closeSession(hi, lo);
    };
    this.#tracker.expire(this.#server.nowMs(), onExpired, this.#isClosingMany);
  }

  #closeSession(hi: number, lo: number): void {
    const request = this.#own;
    request.set(hi, lo, 0, OpCode.closeSession, NO_BODY, 0, 0, NO_IDENTITIES);
    this.#closingBytes += hiddenBytesOf(this.#server.state.database, request);
    this.#order(request, null, this);
    this.#lastCloseZxid = this.#proposer.lastProposed;
  }

  /** Deletes ephemerals of unknown sessions by transactions, as if the sessions had expired. */
  closeDeadOwners(): void {
    this.#server.state.forEachDeadOwner((hi, lo) => this.#deadOwners.push([hi, lo]));
    this.#closeNextOwners();
  }

  #closeNextOwners(): void {
    while (!this.#isClosingMany()) {
      const owner = this.#deadOwners.shift();
      if (owner === undefined) return;
      this.#closeSession(...owner);
    }
  }

  /** The next proposal of this term is committed. */
  onCommitted(proposal: Proposal): void {
    const { type, sessionHi, sessionLo } = this.#clients.unanswered.apply(proposal);
    if (type !== OpCode.closeSession) return;
    this.#tracker.remove(sessionHi, sessionLo);
    this.#closed?.add(sessionHi, sessionLo);
  }

  #order(request: OpRequest, pending: PendingRequest | null, owner: SessionOwner): void {
    if (this.#isOver) return;
    assert(!this.#isPaused, 'Cannot propose a write during a leadership transfer');
    const { state, stats } = this.#server;
    const { writes } = this.#server.overload;
    const code = this.#checkSession(request, owner);
    const isLocal =
      code === ErrorCode.SESSIONEXPIRED && this.#isOfLocalSession(request, pending, owner);
    const zxid = this.#proposer.lastProposed + 1;
    const { txnLog } = this.#server.storage;
    const entry = txnLog.begin(request.end - request.start + TXN_MORE_BYTES);
    const start = entry.position;
    const refusal = writes.refuses(request, state.pending) ? ErrorCode.SYSTEMERROR : ErrorCode.OK;
    const sessionError = (isLocal ? ErrorCode.OK : code) || refusal;
    const ephemeralError =
      isLocal && owner === this ? ErrorCode.EPHEMERALONLOCALSESSION : code || refusal;
    state.prepare(request, sessionError, zxid, this.#server.wallMs(), entry, ephemeralError);
    stats.proposalCount++;
    if (pending !== null) stats.orderWaitMs.add(this.#server.nowMs() - pending.receivedMs);
    stats.proposalBytes.add(entry.position - start);
    const proposal = txnLog.end(zxid);
    writes.onOrdered(proposal);
    this.#proposer.propose(proposal);
  }

  /**
   * An unknown session may be local to the forwarding server, which is the only one that can tell.
   * If its ID contains our sid, it is either known here or closed.
   */
  #isOfLocalSession(
    { sessionHi, sessionLo }: OpRequest,
    pending: PendingRequest | null,
    owner: SessionOwner,
  ): boolean {
    if (this.#closed === null || this.#closed.has(sessionHi, sessionLo)) return false;
    if (this.#tracker.timeoutMs(sessionHi, sessionLo) >= 0) return false;
    if (owner !== this) return sessionHi >>> 24 !== (this.#server.config.sid & 0xff);
    return pending?.isOfLocalSession ?? false;
  }

  #checkSession(request: OpRequest, owner: SessionOwner): SessionCode {
    const { sessionHi, sessionLo, opcode } = request;
    if (opcode === OpCode.createSession) {
      const r = this.#reader.reset(request.buffer, request.start, request.end);
      this.#tracker.track(sessionHi, sessionLo, r.int(), this.#server.exactNowMs());
      // An upgrade may arrive twice, and the late one must not take the session back.
      this.#tracker.check(sessionHi, sessionLo, owner);
      return ErrorCode.OK;
    }
    if (opcode === OpCode.closeSession) {
      this.#tracker.close(sessionHi, sessionLo);
      return ErrorCode.OK;
    }
    // Session 0 is the server itself.
    if (sessionHi === 0 && sessionLo === 0) return ErrorCode.OK;
    return this.#tracker.check(sessionHi, sessionLo, owner);
  }
}
