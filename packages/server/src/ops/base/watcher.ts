/**
 * Defines the interface through which operations send watch events to a client connection. Watches
 * belong to the connection, not to the session, and are removed when the connection closes
 * (client-protocol.md 11.1).
 */

import type { Id, JuteWriter } from '@zabra/protocol';

export interface Watcher {
  /** Unique among the connections of this server. */
  readonly watcherId: number;
  /** The connection's current identities, by which events are filtered at delivery. */
  readonly identities: readonly Id[];
  /** Whether the client has queried this server's Keeper features, and so is a Keeper client. */
  speaksKeeper: boolean;
  /** Whether the connection comes through `zabra proxy`. */
  readonly isProxied?: boolean;
  /**
   * Queues an event, which must be sent before any reply that shows its effect. `zxid` is the
   * transaction's, or ZXID_NONE for a synthetic event from setWatches. Must not re-enter the state.
   */
  onWatchEvent(type: number, path: string, zxid: number): void;
  /** Whether it has been disconnected, and needs no more events. */
  readonly destroy?: boolean;
  /** Its events have taken much of a turn that is far too long. */
  onFlooded?(): void;
  /**
   * Appends immutable bytes to the reply in `w` by reference. False if that is not possible: the
   * caller copies them then.
   */
  share?(w: JuteWriter, bytes: Uint8Array): boolean;
}
