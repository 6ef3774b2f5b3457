/**
 * Decides which client connection is served next, so that a client with expensive requests cannot
 * starve other clients (ADR 34). The algorithm is start-time fair queuing.
 *
 * Each connection gets a budget (its share) of about one millisecond of work per event loop
 * iteration. Work is estimated from the bytes processed and the znodes and ACL entries visited.
 *
 * A connection within its budget is served immediately. A connection that overspends carries the
 * excess forward as a debt, and joins a queue. At the end of each iteration, the server serves this
 * queue for about one millisecond, smallest debt first. It always serves at least one connection.
 *
 * After a very long iteration, connections without debt join the queue too. Those whose next
 * request is light have a separate budget, so that they do not wait for a herd of large reads.
 */

/** Work that one connection may cause in a turn without waiting; about a millisecond. */
export const SHARE_WORK = 256 * 1024;
/** Work in one turn beyond which every connection waits, so that many shares cannot add up. */
export const TURN_WORK_MAX = 64 * SHARE_WORK;
/** Work per turn (about a second) above which a connection whose reads cannot wait is closed. */
const TURN_WORK_FATAL = 2048 * SHARE_WORK;
/** The fixed work per request, in addition to its bytes. */
export const REQUEST_WORK = 128;
/** Work of visiting one znode or ACL entry. */
export const ENTRY_WORK = 128;

export interface Shareholder {
  /** The virtual time at which the connection's work so far is paid off. */
  workMark: number;
  /** The work that took the connection over its share; 0 while it is within its share. */
  excessWork: number;
  /** Whether the connection is queued for its next share. */
  awaitsShare: boolean;
}

export class FairShares<Holder extends Shareholder> {
  /** The owner lowers this when the replies of a full turn would not fit into memory. */
  turnWorkMax = TURN_WORK_MAX;
  #clock = 0;
  #turnWork = 0;
  #waiting: Holder[] = [];
  #isServing = false;

  get hasWaiting(): boolean {
    return this.#waiting.length > 0;
  }

  charge(holder: Holder, work: number): void {
    const mark = Math.max(holder.workMark, this.#clock) + work;
    holder.workMark = mark;
    this.#turnWork += work;
    if (mark - this.#clock > SHARE_WORK) holder.excessWork = work;
  }

  /** Whether the connection's next request must wait. */
  mustWait(holder: Holder): boolean {
    if (holder.excessWork > 0 || holder.awaitsShare) return true;
    return this.#turnWork > this.turnWorkMax && !this.#isServing;
  }

  /** Whether the connection is over its share in a turn that is already far too long. */
  isIntolerable(holder: Holder): boolean {
    return holder.excessWork > 0 && this.#turnWork > TURN_WORK_FATAL;
  }

  enqueue(holder: Holder): void {
    if (holder.awaitsShare) return;
    holder.awaitsShare = true;
    this.#waiting.push(holder);
  }

  endTurn(): void {
    // Idle turns do not count, so that the clock stays far below 2^53.
    this.#clock += Math.min(this.#turnWork, SHARE_WORK);
    this.#turnWork = 0;
  }

  /**
   * At most once a turn. A connection for which `hasWork` is false leaves the queue and keeps its
   * debt. `serve` may charge and enqueue again.
   */
  serveWaiting(
    hasWork: (holder: Holder) => boolean,
    isLight: (holder: Holder) => boolean,
    serve: (holder: Holder) => void,
  ): void {
    // The sort is stable, so equal marks keep the order of arrival.
    const waiting = this.#waiting.sort((a, b) => a.workMark - b.workMark);
    this.#waiting = [];
    let budget = SHARE_WORK;
    let lightBudget = SHARE_WORK;
    for (const holder of waiting) {
      const isDue = hasWork(holder);
      const isOutOfTurn = isDue && budget <= 0;
      if (isOutOfTurn && (lightBudget <= 0 || holder.excessWork > 0 || !isLight(holder))) {
        this.#waiting.push(holder);
        continue;
      }
      holder.awaitsShare = false;
      // A large request that is still arriving is charged later: assume it is like the last one.
      const expected = isDue ? holder.excessWork : 0;
      if (isDue && !isOutOfTurn) {
        this.#clock = Math.max(this.#clock, holder.workMark);
        holder.excessWork = 0;
      }
      const before = this.#turnWork;
      this.#isServing = true;
      serve(holder);
      this.#isServing = false;
      if (isOutOfTurn) lightBudget -= this.#turnWork - before;
      else budget -= Math.max(this.#turnWork - before, expected);
    }
  }
}
