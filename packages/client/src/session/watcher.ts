/**
 * Watch events and watchers. The session machine only compares watchers and lists them with an
 * event. Its owner calls them, so that no user code runs inside the machine.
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
