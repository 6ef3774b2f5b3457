/**
 * Defines the route by which a role gets the requests of this server's clients ordered. On a leader
 * or standalone server, the sequencer assigns their zxids. On a learner, it forwards them to the
 * leader. The requests themselves wait in `UnansweredRequests`, and a route that has ended never
 * calls back.
 */

import type { OpRequest } from '../../ops/base/request.ts';
import type { Claim, ClaimAnswer } from './claim.ts';
import type { PendingRequest } from './client-connection.ts';
import type { ClientSession } from './client-session.ts';
import type { SessionTracker } from './session-tracker.ts';

export interface WriteSequencer {
  /** Whether request bodies must be kept for resubmission to another role. */
  readonly keepsBodies: boolean;
  /** The tracker of global sessions; null on a server that does not expire them. */
  readonly sessionTracker: SessionTracker | null;
  /** True in read-only mode. */
  readonly isReadOnly: boolean;
  /** True if there is no other server that could be ahead of this one. */
  readonly isAlone: boolean;
  /** The start of this server's lease (`session-leases.ts`); Infinity if it serves without one. */
  readonly confirmedMs: number;
  /** The last proposal of this server that a follower may have committed first; otherwise 0. */
  readonly reportedZxid: number;
  /** The epoch of the leader. */
  readonly epoch: number;
  /** The zxid that the next write gets: 0 if another server chooses it, ZXID_NONE if none does. */
  readonly nextZxid: number;
  /** Submits a client write or createSession. Consumes the request's bytes before returning. */
  submit(pending: PendingRequest, request: OpRequest): void;
  /** Submits the createSession that makes a local session global. No client awaits the result. */
  upgrade(request: OpRequest, timeoutMs: number): void;
  /** Submits the closeSession with which a super user ends a session. No client awaits it. */
  endSession(request: OpRequest): void;
  /** Calls back once this server has applied all transactions committed before the sync. */
  sync(request: OpRequest, answer: () => void): void;
  /** Asks the leader to make this server the session's owner. */
  claim(claim: Claim, answer: ClaimAnswer): void;
  /** Whether the leader registers the states of moving connections (ADR 58). */
  readonly movesSessions: boolean;
  /** False while the leader has yet to answer an earlier claim of the session. */
  mayOffer(session: ClientSession): boolean;
  /** Calls back once this server has applied everything that the leader has proposed so far. */
  catchUp(then: () => void): void;
  /** Records a request of the session; false if the request must not be answered. */
  touch(session: ClientSession, opcode: number): boolean;
}
