/**
 * StrandedSessions: handles clients that have seen a later zxid than a standalone server has,
 * because the server's data was lost. In an ensemble such a client is closed without a reply and
 * tries another server. With a standalone server there is no other server, so the client would
 * retry forever. The server therefore tells the client that its session has expired:
 *
 *   - immediately, if the client's last zxid is in epoch 0, which no ensemble uses
 *   - otherwise after the client has retried for its whole session timeout, by which time any
 *     ensemble would have expired the session too
 *
 * The delay protects clients of an ensemble from a member that runs standalone by mistake.
 */

import { epochOf } from '@zabra/protocol';

/** Maximum number of tracked clients; an evicted one only waits a little longer. */
const COUNT_MAX = 10_000;

interface Search {
  readonly sinceMs: number;
  readonly lastMs: number;
}

export class StrandedSessions {
  /** By session, in the order of the last attempts. */
  readonly #searches = new Map<string, Search>();

  /** Records an attempt by a client that has seen `zxid`. True if its session must expire. */
  isOver(hi: number, lo: number, zxid: number, timeoutMs: number, nowMs: number): boolean {
    if (epochOf(zxid) === 0) return true;
    const key = `${hi},${lo}`;
    const known = this.#searches.get(key);
    // After a long pause, another server may have served it in between.
    const isGoingOn = known !== undefined && nowMs - known.lastMs <= timeoutMs;
    const sinceMs = isGoingOn ? known.sinceMs : nowMs;
    this.#searches.delete(key);
    if (nowMs - sinceMs > timeoutMs) return true;
    this.#searches.set(key, { sinceMs, lastMs: nowMs });
    const [oldest = key] = this.#searches.keys();
    if (this.#searches.size > COUNT_MAX) this.#searches.delete(oldest);
    return false;
  }
}
