/**
 * Decides when a connection moves, and to which member. Each connection has a home, and the homes
 * are spread evenly. A connection leaves a member that is stopping at once, and returns to its home
 * at a random later time. A rolling update therefore ends balanced, without any report of load.
 */

import type { ProxyContext } from './proxy-context.ts';

/** A stopping member is told to go on after this many failures for each member. */
const ROUND_COUNT = 3;
const RETRY_MS = 50;
/** The wait for the way home is between this and twice this. It doubles with each failure. */
const HOMEWARD_MS_MIN = 5000;
const HOMEWARD_MS_MAX = 20_000;

export class MoveSchedule {
  /** Whether the current member has asked the connection to leave. */
  isLeaving = false;
  readonly #context: ProxyContext;
  readonly #home: number;
  #dueMs: number = Number.POSITIVE_INFINITY;
  #failureCount = 0;
  #member = 0;
  /** The members to try while leaving, in order. */
  #candidates: number[] = [];

  constructor(context: ProxyContext, home: number) {
    this.#context = context;
    this.#home = home;
  }

  /**
   * The member to move to now, or -1. A move renews the session, so the way home begins only when
   * the client has just done that itself.
   */
  dueMember(hasSpoken: boolean): number {
    if (this.#context.nowMs < this.#dueMs) return -1;
    if (!this.isLeaving) return hasSpoken ? this.#home : -1;
    return this.#candidates[this.#failureCount % this.#candidates.length] as number;
  }

  onArrived(member: number): void {
    this.#member = member;
    this.isLeaving = false;
    this.#failureCount = 0;
    this.#planHomeward();
  }

  onLeave(): void {
    const { members, prng } = this.#context;
    const others = [...members.keys()].filter((one) => one !== this.#member && one !== this.#home);
    prng.shuffle(others);
    if (this.#member !== this.#home) others.unshift(this.#home);
    // One address may stand for all members, as that of a load balancer does.
    this.#candidates = others.length > 0 ? this.#context.suspectsLast(others) : [this.#member];
    this.isLeaving = true;
    this.#failureCount = 0;
    this.#dueMs = this.#context.nowMs;
  }

  /** Returns true if the connection gives up leaving. */
  onFailed(): boolean {
    this.#failureCount++;
    const countMax = ROUND_COUNT * Math.max(this.#context.members.length, ROUND_COUNT);
    const isOver = this.isLeaving && this.#failureCount >= countMax;
    if (isOver) this.onArrived(this.#member);
    else if (this.isLeaving) this.#dueMs = this.#context.nowMs + RETRY_MS;
    else this.#planHomeward();
    return isOver;
  }

  #planHomeward(): void {
    const { nowMs, prng } = this.#context;
    const waitMs = Math.min(HOMEWARD_MS_MIN * 2 ** this.#failureCount, HOMEWARD_MS_MAX);
    const isHome = this.#member === this.#home;
    this.#dueMs = isHome ? Number.POSITIVE_INFINITY : nowMs + waitMs + prng.below(waitMs);
  }
}
