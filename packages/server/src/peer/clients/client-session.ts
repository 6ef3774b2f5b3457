/**
 * Represents a session as one connection of this server has it: whether the connection still owns
 * the session, and the session's lease. `bound-sessions.ts` makes the transitions, and
 * `session-leases.ts` decides from both for how long the client may be answered.
 */

import { int64Hex } from '@zabra/protocol';
import type { CloseReason } from '../context/close-reasons.ts';
import { Transitions } from '../context/transitions.ts';

/**
 * - `owned`: the leader has given the session to this connection. The server's lease covers it.
 * - `doubtful`: it was kept between two roles, and the leader has yet to answer the claim.
 * - `moved`: the leader has given it to another connection. Earlier writes still get their replies.
 * - `superseded`: the move is applied here, so later transactions belong to the other connection.
 */
export type Ownership = 'owned' | 'doubtful' | 'moved' | 'superseded';

/** A session begins as `owned`, and its connection may close in any state. */
export const OWNERSHIP_TRANSITIONS = new Transitions<Ownership>('session', {
  owned: ['doubtful', 'moved', 'superseded'],
  doubtful: ['owned', 'moved', 'superseded'],
  moved: ['superseded'],
  superseded: [],
});

/** A session's ID, and the timeout that its client has negotiated. */
export interface TimedSession {
  readonly hi: number;
  readonly lo: number;
  readonly timeoutMs: number;
}

/** What a session uses of its connection. */
interface SessionConnection {
  readonly isClosingSession: boolean;
  close(reason: CloseReason): void;
}

/**
 * It outlives roles, so it holds no state tied to a leader's term; that state is in the leader's
 * session tracker. A client that reconnects gets a new one.
 */
export class ClientSession {
  readonly connection: SessionConnection;
  readonly hi: number;
  readonly lo: number;
  /** The timeout negotiated on this connection, ms. */
  readonly timeoutMs: number;
  /** The shortest timeout by which any leader may expire the session, ms. */
  readonly leaseMs: number;
  /** The start of the session's own lease. While it is `owned`, the server's may be more recent. */
  confirmedMs: number;
  /** When the client last sent a request. */
  activeMs: number;
  /** Already in the touch table of this learner since the last PING. */
  touched = false;
  #ownership: Ownership = 'owned';
  /** Empty until it is needed. `wchp` needs it for every watch. */
  #name = '';

  /** The leader has created or renewed the session since `askedMs`. */
  constructor(
    connection: SessionConnection,
    { hi, lo, timeoutMs }: TimedSession,
    leaseMs: number,
    askedMs: number,
  ) {
    this.connection = connection;
    this.hi = hi;
    this.lo = lo;
    this.timeoutMs = timeoutMs;
    this.leaseMs = leaseMs;
    this.confirmedMs = askedMs;
    this.activeMs = askedMs;
  }

  get ownership(): Ownership {
    return this.#ownership;
  }

  /** Whether another connection has the session now. */
  get hasMoved(): boolean {
    return this.#ownership === 'moved' || this.#ownership === 'superseded';
  }

  /** `0x` and hex, as logs show it. */
  get name(): string {
    this.#name ||= `0x${int64Hex(this.hi, this.lo)}`;
    return this.#name;
  }

  /** Makes every change of ownership. */
  become(next: Ownership): void {
    OWNERSHIP_TRANSITIONS.check(this.#ownership, next);
    this.#ownership = next;
  }
}
