/**
 * Forwards the requests of a follower or observer to the leader, and reports which sessions are
 * active. The leader answers syncs in order, and claims by session ID.
 */

import { EMPTY_BYTES, JuteWriter, OpCode, RingQueue } from '@zabra/protocol';
import { CurrentRequest, type OpRequest } from '../../ops/base/request.ts';
import { isZabra } from '../../zab/declaration.ts';
import type { Learner } from '../../zab/learner/learner.ts';
import type { Proposal } from '../../zab/proposal.ts';
import type { CommitSink } from '../../zab/zab-host.ts';
import type { Claim, ClaimAnswer } from '../clients/claim.ts';
import type { PendingRequest } from '../clients/client-connection.ts';
import type { ClientSession } from '../clients/client-session.ts';
import type { UnansweredRequests } from '../clients/unanswered-requests.ts';
import type { WriteSequencer } from '../clients/write-sequencer.ts';
import { keyOf, type ObserverSessions } from './observer-sessions.ts';

type Unanswered = Pick<UnansweredRequests, 'apply'>;

export class LearnerSequencer implements WriteSequencer, CommitSink {
  readonly keepsBodies: boolean;
  /** An Apache leader gives no leases, and takes no claims for sessions. */
  readonly #isLeaderZabra: boolean;
  readonly movesSessions: boolean;
  readonly isReadOnly = false;
  readonly isAlone = false;
  readonly reportedZxid = 0;
  readonly nextZxid = 0;
  readonly sessionTracker = null;
  /** Sessions of our observers' clients; null unless this server serves observers. */
  observers: ObserverSessions | null = null;
  readonly #unanswered: Unanswered;
  readonly #learner: Learner;
  /** Pending syncs of this server's clients and of its observers' clients. */
  readonly #syncs = new RingQueue<() => void>();
  /**
   * The unanswered claims of each session, in the order of their answers. The leader answers a kept
   * client's claim first, but that is never sent while the session `isContested`.
   */
  readonly #claims = new Map<string, ClaimAnswer[]>();
  /** Sessions active since the last PING, as ID and timeout, in the format of the reply. */
  readonly #touches = new JuteWriter(256);
  #touched: ClientSession[] = [];

  /** `leaderVersion` is 0 for an Apache leader, which never transfers leadership. */
  constructor(unanswered: Unanswered, learner: Learner, leaderVersion: number) {
    this.#isLeaderZabra = isZabra(leaderVersion);
    this.keepsBodies = this.#isLeaderZabra;
    this.movesSessions = this.#isLeaderZabra;
    this.#unanswered = unanswered;
    this.#learner = learner;
  }

  get epoch(): number {
    return this.#learner.epoch;
  }

  get confirmedMs(): number {
    return this.#isLeaderZabra ? this.#learner.watch.confirmedMs : Number.POSITIVE_INFINITY;
  }

  submit(_pending: PendingRequest, request: OpRequest): void {
    this.#learner.forward(request);
  }

  /** Sent before the request that needs the upgrade, on the same connection. */
  upgrade(request: OpRequest): void {
    this.#learner.forward(request);
  }

  endSession(request: OpRequest): void {
    this.#learner.forward(request);
  }

  /** Also for the clients of our observers. */
  sync(request: OpRequest, answer: () => void): void {
    this.#syncs.push(answer);
    this.#learner.forward(request);
  }

  claim(claim: Claim, answer: ClaimAnswer): void {
    if (claim.kind === 'kept') return this.relay(claim, answer);
    const { hi, lo, ticket } = claim;
    // A ticket proves nothing until the leader has answered.
    if (ticket === null) this.observers?.take(hi, lo);
    this.relay(claim, (isGranted) => {
      if (!isGranted && ticket === null) this.observers?.remove(hi, lo);
      if (isGranted && ticket !== null) this.observers?.take(hi, lo);
      answer(isGranted);
    });
  }

  /** Sends the leader a claim of this server or of one of its observers. */
  relay(claim: Claim, answer: ClaimAnswer): void {
    // An Apache leader learns the owner of a kept session from its first request.
    if (claim.kind === 'kept' && !this.#isLeaderZabra) return answer(true);
    const { hi, lo } = claim;
    const key = keyOf(hi, lo);
    this.#claims.set(key, [...(this.#claims.get(key) ?? []), answer]);
    if (claim.kind === 'kept') this.#learner.claim(hi, lo, claim);
    else this.#learner.revalidate(hi, lo, claim.timeoutMs, claim.ticket);
  }

  mayOffer({ hi, lo }: ClientSession): boolean {
    return !this.isContested(hi, lo);
  }

  /** Whether the leader has yet to answer a claim of the session. */
  isContested(hi: number, lo: number): boolean {
    return this.#claims.has(keyOf(hi, lo));
  }

  catchUp(then: () => void): void {
    this.sync(new CurrentRequest().set(0, 0, 0, OpCode.sync, EMPTY_BYTES, 0, 0, []), then);
  }

  /** An observer reported activity of a session. */
  touchFor(hi: number, lo: number, timeoutMs: number): void {
    this.#addTouch(hi, lo, timeoutMs);
  }

  /** Only the leader knows whether the session is closing. */
  touch(session: ClientSession): boolean {
    if (session.touched) return true;
    session.touched = true;
    this.#touched.push(session);
    this.#addTouch(session.hi, session.lo, session.timeoutMs);
    return true;
  }

  /** Returns the touches since the last PING and clears the table (T21). */
  takeTouches(): Uint8Array {
    for (const session of this.#touched) session.touched = false;
    this.#touched = [];
    const bytes = this.#touches.toBytes();
    this.#touches.reset();
    return bytes;
  }

  onSyncAnswer(): void {
    this.#syncs.shift()?.();
  }

  onRevalidated(hi: number, lo: number, isGranted: boolean): void {
    // Match by ID, so that one missing answer does not block all later ones.
    const key = keyOf(hi, lo);
    const answers = this.#claims.get(key);
    const answer = answers?.shift();
    if (answers?.length === 0) this.#claims.delete(key);
    answer?.(isGranted);
  }

  onCommitted(proposal: Proposal): void {
    const { type, sessionHi, sessionLo, timeoutMs } = this.#unanswered.apply(proposal);
    // Every learner reports a new session once, to start its timer on the leader (T22).
    if (type === OpCode.createSession) this.#addTouch(sessionHi, sessionLo, timeoutMs);
    else if (type === OpCode.closeSession) this.observers?.remove(sessionHi, sessionLo);
  }

  #addTouch(hi: number, lo: number, timeoutMs: number): void {
    this.#touches.long(hi, lo);
    this.#touches.int(timeoutMs);
  }
}
