/**
 * Watcher: the interface through which the state sees a client connection. The watch table
 * identifies watchers by number, and the state maps numbers to watchers. Watches belong to the
 * connection, not the session, and are removed when it closes (client-protocol.md 11.1).
 */

import type { Id, JuteWriter } from '@zabra/protocol';

export interface Watcher {
  /** Unique among the connections of this server. */
  readonly watcherId: number;
  /** What the connection is authenticated as now: events are filtered by it at delivery. */
  readonly identities: readonly Id[];
  /** It has asked what this server has of ClickHouse Keeper: it is a client of that kind. */
  speaksKeeper: boolean;
  /**
   * One event, to be sent before any reply that shows its effect. `zxid` is the transaction's, or
   * ZXID_NONE for an event that setWatches made up. Must not call back into the state.
   */
  onWatchEvent(type: number, path: string, zxid: number): void;
  /** Memory cannot hold more events. True if it has many waiting, and is disconnected for that. */
  closeIfFlooded?(hiddenBytes: number): boolean;
  /**
   * Appends immutable bytes to the reply in `w` by reference. False if that is not possible: the
   * caller copies them then.
   */
  share?(w: JuteWriter, bytes: Uint8Array): boolean;
}
