/**
 * Defines the kinds of watch (modes) as bits, so that one number can hold all of a connection's
 * watches on a path. ZooKeeper distinguishes data watches from child watches
 * (client-protocol.md 11.1). Both `exists` and `getData` set a data watch. A persistent watch
 * counts as both a data watch and a child watch.
 */

import { WatcherType } from '@zabra/protocol';

export const WatchMode = {
  /** A standard watch in the data table, set by exists and getData. Fires once. */
  DATA: 1,
  /** A standard watch in the child table, set by getChildren. Fires once. */
  CHILD: 2,
  /** A watch in both tables. */
  PERSISTENT: 4,
  /** A watch in the data table that also fires for all descendants. */
  RECURSIVE: 8,
} as const;

export type WatchMode = (typeof WatchMode)[keyof typeof WatchMode];

export const DATA_TABLE_MODES = WatchMode.DATA | WatchMode.PERSISTENT | WatchMode.RECURSIVE;
export const CHILD_TABLE_MODES = WatchMode.CHILD | WatchMode.PERSISTENT;

const ALL_MODES = DATA_TABLE_MODES | CHILD_TABLE_MODES;

/** Returns the modes for a checkWatches or removeWatches type, or 0 for an invalid type. */
export function modesOfType(type: number): number {
  switch (type) {
    case WatcherType.CHILDREN:
      return WatchMode.CHILD;
    case WatcherType.DATA:
      return WatchMode.DATA;
    case WatcherType.ANY:
      return ALL_MODES;
    case WatcherType.PERSISTENT:
      return WatchMode.PERSISTENT;
    case WatcherType.PERSISTENT_RECURSIVE:
      return WatchMode.RECURSIVE;
    default:
      return 0;
  }
}
