/**
 * Decides when a standalone server expires the session of a client that is ahead of the server. A
 * client is ahead if it has seen a zxid later than the server's last zxid. This happens when the
 * server's data was lost. In an ensemble, such a client is disconnected and tries another server.
 * With a standalone server, the client would retry forever. The rules are:
 *
 * - Only standalone servers use epoch 0. If the client's last zxid is in that epoch, the session
 * expires immediately.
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
