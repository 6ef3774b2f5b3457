/**
 * Delivers watch events in small batches, because notifying all watchers of a popular znode at once
 * would block the server. Changes to the tree are queued, and each connection has its own position
 * in the queue. Each event loop iteration sends the pending events of a few connections.
 *
 * The server must deliver all of a connection's pending events (`catchUp`) at two points:
 * - Before it sends a reply, so that the client sees events and replies in the correct order.
 * - Before it changes the connection's watches or identities. They are looked up when an event is
 *   delivered, so changing them first would affect the pending events. Also, a queued change must
 *   not refer to a watch that has been removed.
 */

import type { Acl } from '@zabra/protocol';
import type { WatchSite, WatchTable } from '../../tree/watch-table.ts';
import { FiringIndex } from './firing-index.ts';
import * as Tuning from '../base/tuning.ts';

/** One change of one path. */
export interface Firing {
  readonly type: number;
  readonly path: string;
  readonly zxid: number;
  /** The ACL for the READ check; null denies everyone. */
  readonly acl: readonly Acl[] | null;
  readonly site: WatchSite;
}

interface Cursor {
  hasLeft: boolean;
  readonly watcherId: number;
  /** The number of the first change not yet delivered to the watcher. */
  next: number;
}

/** Costs are in lookups of a watch. */
const { EVENT_LOOKUPS: EVENT_COST } = Tuning;

export class WatchBacklog {
  /** Called with the number of watches or changes that are examined without an event. */
  onLookups: (count: number) => void = () => undefined;
  readonly #watches: WatchTable;
  readonly #notify: (watcherId: number, firing: Firing) => void;
  readonly #costMax: number;
  /** The budget left in this turn for watchers that need to catch up. */
  #costLeft: number;
  readonly #cursors = new Map<number, Cursor>();
  /** Changes from number `#first` on. */
  #firings: Firing[] = [];
  #first = 0;
  #pathLength = 0;
  /** The ACLs that the changes retain. The tree may no longer use them. */
  readonly #acls = new Set<readonly Acl[]>();
  #aclBytes = 0;
  /** Covers the changes before `#indexedTo`. */
  readonly #index = new FiringIndex();
  #indexedTo = 0;
  /** The current round, which delivers all changes before `#goal` to all watchers. */
  #round: IterableIterator<Cursor> | null = null;
  #current: Cursor | null = null;
  #goal = 0;
  #roundSinceMs = 0;

  /** `costMax` is the budget of one turn. */
  constructor(
    watches: WatchTable,
    notify: (watcherId: number, firing: Firing) => void,
    costMax = 2 * Tuning.TURN_EVENTS * EVENT_COST,
  ) {
    this.#watches = watches;
    this.#notify = notify;
    this.#costMax = costMax;
    this.#costLeft = costMax;
  }

  get isEmpty(): boolean {
    return this.#firings.length === 0;
  }

  /** Adds a watcher. It does not receive the changes that are already in the backlog. */
  join(watcherId: number): void {
    this.#cursors.set(watcherId, { watcherId, next: this.#end, hasLeft: false });
  }

  leave(watcherId: number): void {
    const cursor = this.#cursors.get(watcherId);
    if (cursor !== undefined) cursor.hasLeft = true;
    this.#cursors.delete(watcherId);
    if (this.#current?.watcherId === watcherId) this.#current = null;
  }

  add(firing: Firing): void {
    this.#firings.push(firing);
    this.#count(firing);
  }

  #count({ path, acl }: Firing): void {
    this.#pathLength += path.length;
    if (acl === null || this.#acls.has(acl)) return;
    this.#acls.add(acl);
    for (const { id } of acl) this.#aclBytes += Tuning.EVENT_ACL_ENTRY_BYTES + (id?.length ?? 0);
  }

  /** The backlog's approximate heap size. */
  get bytes(): number {
    return this.#firings.length * Tuning.OBJECT_BYTES + this.#pathLength + this.#aclBytes;
  }

  /** Delivers all pending events, regardless of the budget. */
  flush(): void {
    for (const cursor of this.#cursors.values()) {
      // Deliver a few events first, so a flooded watcher is closed before the rest are collected.
      const probeEnd = Math.min(this.#end, cursor.next + Tuning.TURN_EVENTS);
      while (cursor.next < probeEnd && !cursor.hasLeft) this.#meet(cursor, cursor.next++, 0);
      if (!cursor.hasLeft) this.#advance(cursor, Number.POSITIVE_INFINITY);
    }
    this.#current = null;
    this.#goal = this.#end;
    this.#endRound();
  }

  isCaughtUp(watcherId: number): boolean {
    if (this.isEmpty) return true;
    const cursor = this.#cursors.get(watcherId);
    return cursor === undefined || cursor.next === this.#end;
  }

  /** Delivers all of the watcher's pending events. */
  catchUp(watcherId: number): void {
    if (this.isEmpty) return;
    const cursor = this.#cursors.get(watcherId);
    if (cursor !== undefined) this.#advance(cursor, Number.POSITIVE_INFINITY);
  }

  /** Like `catchUp`, within this turn's budget. Returns false if events remain. */
  catchesUp(watcherId: number): boolean {
    if (this.isEmpty) return true;
    const cursor = this.#cursors.get(watcherId);
    if (cursor === undefined) return true;
    if (cursor.next < this.#end && this.#costLeft > 0) {
      this.#costLeft -= this.#advance(cursor, this.#costLeft);
    }
    return cursor.next === this.#end;
  }

  /** Does one turn's share of deliveries and ends the turn. Returns true if more remain. */
  work(nowMs: number): boolean {
    this.#costLeft = this.#costMax;
    if (this.isEmpty) return false;
    let cost = this.#turnCost(nowMs);
    while (cost > 0) {
      const cursor = this.#current ?? this.#nextCursor(nowMs);
      if (cursor === null) {
        this.#endRound();
        return !this.isEmpty;
      }
      cost -= 1 + this.#advance(cursor, cost);
      this.#current = cursor.next < this.#goal ? cursor : null;
    }
    return true;
  }

  get #end(): number {
    return this.#first + this.#firings.length;
  }

  /** The longer a round takes, the more of each turn it gets. */
  #turnCost(nowMs: number): number {
    if (this.#round === null) return this.#costMax;
    const doublings = Math.floor((nowMs - this.#roundSinceMs) / Tuning.ROUND_DOUBLING_MS);
    return (
      this.#costMax * Math.min(2 ** Math.max(0, doublings), Tuning.TURN_WORK / Tuning.SHARE_WORK)
    );
  }

  /** Returns null at the end of the round. */
  #nextCursor(nowMs: number): Cursor | null {
    if (this.#round === null) {
      this.#round = this.#cursors.values();
      this.#goal = this.#end;
      this.#roundSinceMs = nowMs;
    }
    const { value, done } = this.#round.next();
    return done === true ? null : value;
  }

  /** Called when all changes from before the round have been delivered to all watchers. */
  #endRound(): void {
    this.#round = null;
    this.#firings.splice(0, this.#goal - this.#first);
    this.#pathLength = 0;
    this.#aclBytes = 0;
    this.#acls.clear();
    for (const firing of this.#firings) this.#count(firing);
    this.#first = this.#goal;
    this.#index.clear();
    this.#indexedTo = this.#first;
  }

  /** Delivers the watcher's pending events until `costMax` is reached; returns the cost. */
  #advance(cursor: Cursor, costMax: number): number {
    const end = this.#end;
    const watchCount = this.#watches.watchCountOf(cursor.watcherId);
    if (watchCount === 0) {
      cursor.next = end;
      return 0;
    }
    if (watchCount < end - cursor.next) {
      this.onLookups(watchCount);
      const met = this.#collect(cursor);
      if (met !== null) return watchCount + this.#notifyMatched(cursor, met, costMax);
    }
    let cost = 0;
    let number = cursor.next;
    for (; number < end && cost < costMax && !cursor.hasLeft; number++) {
      cost += this.#meet(cursor, number, cost);
    }
    cursor.next = cursor.hasLeft ? end : number;
    return cost;
  }

  #notifyMatched(cursor: Cursor, met: readonly number[], costMax: number): number {
    let cost = 0;
    let last = -1;
    for (const number of met) {
      if (number === last) continue;
      if (cost >= costMax) {
        cursor.next = number;
        return cost;
      }
      last = number;
      cost += this.#meet(cursor, number, cost);
    }
    cursor.next = this.#end;
    return cost;
  }

  /** Delivers one change to one watcher. `before` is the cost so far in this turn. */
  #meet({ watcherId, hasLeft }: Cursor, number: number, before: number): number {
    if (hasLeft) return 1;
    const firing = this.#firings[number - this.#first] as Firing;
    if (!this.#watches.fireFor(watcherId, firing.type, firing.site)) {
      this.onLookups(1);
      return 1;
    }
    this.#notify(watcherId, firing);
    return before < EVENT_COST ? EVENT_COST + Tuning.WRITE_LOOKUPS : EVENT_COST;
  }

  /** Returns the numbers of the changes that affect the watcher, in order, or null if too many. */
  #collect({ watcherId, next }: Cursor): number[] | null {
    for (const end = this.#end; this.#indexedTo < end; this.#indexedTo++) {
      const { type, site } = this.#firings[this.#indexedTo - this.#first] as Firing;
      this.#index.add(this.#indexedTo, type, site);
    }
    return this.#index.find(this.#watches, watcherId, next);
  }
}
