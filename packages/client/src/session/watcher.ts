/**
 * Defines watch events and watchers. The session state machine only reports which watchers an event
 * affects, and the code that drives the machine calls them. As a result, no application code runs
 * inside the state machine.
 */

export interface WatchEvent {
  /** One of `EventType`. */
  readonly type: number;
  /** The path relative to the chroot. */
  readonly path: string;
  /**
   * The zxid of the transaction that caused the event, or ZXID_NONE (-1) if the server sent none.
   */
  readonly zxid: number;
}

/** Compared by identity: an object registered twice for a path receives each event once. */
export interface Watcher {
  onWatchEvent(event: WatchEvent): void;
}
