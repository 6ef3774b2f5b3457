/**
 * SessionTable: stores the open global sessions, each with its timeout in ms. This is the part of
 * the session state that every server holds and that snapshots contain (storage-and-config.md 5.1).
 * Connections, expiry and ownership are handled elsewhere.
 */

import { LongMap } from './long-map.ts';

export class SessionTable extends LongMap<number> {
  /** Returns -1 for an unknown session. */
  timeoutMs(hi: number, lo: number): number {
    return this.get(hi, lo) ?? -1;
  }
}
