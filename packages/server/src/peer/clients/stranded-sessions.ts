/**
 * Decides when a standalone server expires the session of a client that is ahead of the server.
 * After a server has lost data, a client may have seen a newer zxid than the server has. The server
 * refuses the connections of such a client. In an ensemble, the client would move to another
 * server. With a standalone server, the client would retry forever unless its session expires.
 *
 * The time of expiry depends on the epoch of the client's last zxid:
 * - Epoch 0 is used only by standalone servers. The session expires immediately.
 * - A later epoch comes from an ensemble. The session expires after the client has retried for its
 *   whole session timeout. If one member was started standalone by mistake, this delay gives the
 *   client time to reach another member.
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
