/**
 * Decides when a standalone server expires the session of a client that has seen a newer zxid than
 * the server has. This happens when the server has lost data. The server refuses such a client,
 * which in an ensemble would then try another server. A standalone server's client has no other
 * server, and would retry forever if its session did not expire. The rules are:
 *
 * - If the client's last zxid is in epoch 0, which only standalone servers use, the session expires
 * immediately.
 * - If the zxid is in a later epoch, the session expires after the client has retried for its whole
 * session timeout. This delay protects the clients of an ensemble when one member is started
 * standalone by mistake.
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
