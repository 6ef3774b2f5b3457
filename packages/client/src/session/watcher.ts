/**
 * Defines watch events and watchers. The session state machine never calls a watcher: it only
 * compares watchers and reports which ones an event affects. The code that drives the state machine
 * calls the watchers, so that no user code runs inside the state machine.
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
