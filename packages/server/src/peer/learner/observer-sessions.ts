/**
 * ObserverSessions: tracks which observer owns each session, on a follower that forwards requests
 * for observers. The leader sees the follower as the owner of all these sessions, so the leader
 * cannot detect a delayed request from an observer after the client has moved to another observer
 * or to the follower itself. The follower therefore ensures that no request from the old connection
 * is forwarded after the session has moved (quorum-protocol.md 11.3); Apache's observer masters do
 * not. Like a leader, the follower also notifies an observer when a session moves away, so that two
 * servers never keep a connection open for the same session during a leadership transfer.
 */

import type { LearnerHandler } from '../../zab/leader/learner-handler.ts';

export class ObserverSessions {
  /** The owner by session; null if the client is connected to this follower. */
  readonly #owners = new Map<string, LearnerHandler | null>();

  get count(): number {
    return this.#owners.size;
  }

  /** Assigns the session to that observer. */
  claim(observer: LearnerHandler, hi: number, lo: number): void {
    this.#move(hi, lo, observer);
  }

  /** The session moves to this follower; an observer may still claim it late. */
  take(hi: number, lo: number): void {
    this.#move(hi, lo, null);
  }

  /** The observer kept the client during a leadership transfer; false if another claimed it. */
  keep(observer: LearnerHandler, hi: number, lo: number): boolean {
    if (!this.mayAsk(observer, hi, lo)) return false;
    this.#owners.set(keyOf(hi, lo), observer);
    return true;
  }

  /** The leader reported that the session moved to another server. */
  onMoved(hi: number, lo: number): void {
    this.#owners.get(keyOf(hi, lo))?.onSessionMoved(hi, lo);
  }

  /** False if another server has claimed the session; an unclaimed one is local to the observer. */
  mayAsk(observer: LearnerHandler, hi: number, lo: number): boolean {
    const owner = this.#owners.get(keyOf(hi, lo));
    return owner === undefined || owner === observer;
  }

  #move(hi: number, lo: number, to: LearnerHandler | null): void {
    const key = keyOf(hi, lo);
    const from = this.#owners.get(key) ?? null;
    this.#owners.set(key, to);
    if (from !== to) from?.onSessionMoved(hi, lo);
  }

  /** The session is over. */
  remove(hi: number, lo: number): void {
    if (this.#owners.size > 0) this.#owners.delete(keyOf(hi, lo));
  }

  /** The observer's connection has closed, so no delayed request can arrive on it. */
  forget(observer: LearnerHandler): void {
    for (const [key, owner] of this.#owners) {
      if (owner === observer) this.#owners.delete(key);
    }
  }
}

export function keyOf(hi: number, lo: number): string {
  return `${hi}:${lo}`;
}
