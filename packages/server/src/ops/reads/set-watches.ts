/**
 * setWatches (101) and setWatches2 (105): restore a client's watches after it reconnects
 * (client-protocol.md 11.5). The request holds the last zxid that the client saw, and one list of
 * paths for each kind of watch. Only setWatches2 has the lists of persistent watches.
 *
 * A one-shot watch fires immediately if its znode has changed since that zxid. As with any watch,
 * the event is not sent if the client lacks READ permission. Persistent watches do not report
 * missed changes.
 *
 *   request  last zxid, data watches, exist watches, child watches [, persistent, recursive]
 */

import { ErrorCode, EventType, type JuteWriter, OpCode, ZXID_NONE } from '@zabra/protocol';
import { SEQUENCE_MAX } from '../../tree/large-znodes.ts';
import { WatchMode } from '../../tree/watch-mode.ts';
import type { ReadOperation } from '../context/operation.ts';
import type { ReadContext } from '../context/read-context.ts';
import { LIGHT_BYTES, ZNODE_BYTES } from '../base/tuning.ts';
import type { Watcher } from '../base/watcher.ts';

/** Restores the watch on the path that was read last. */
type Restore = (c: ReadContext, watcher: Watcher, relativeZxid: number) => void;

const PATH_BYTES_MIN = 4;
const ONE_SHOT_LISTS: readonly Restore[] = [catchUpData, catchUpExist, catchUpChild];
const ALL_LISTS: readonly Restore[] = [
  ...ONE_SHOT_LISTS,
  (c) => c.addWatch(WatchMode.PERSISTENT),
  (c) => c.addWatch(WatchMode.RECURSIVE),
];

/** The paths stay bytes, unless they cause an event. */
function read(c: ReadContext, lists: readonly Restore[]): number {
  const r = c.reader;
  const relativeZxid = r.zxid();
  const listsStart = r.position;
  let count = 0;
  for (let list = 0; list < lists.length; list++) {
    for (let left = r.count(PATH_BYTES_MIN); left > 0 && !r.failed; left--, count++) r.range();
  }
  if (r.failed) return ErrorCode.MARSHALLINGERROR;
  const { watcher, database, request } = c;
  if (watcher === null) return ErrorCode.OK;
  const bytes = request.end - request.start;
  c.cost += count;
  // Each path may become an event.
  const hasBuffer = bytes <= LIGHT_BYTES || database.admitsBuffer(count * ZNODE_BYTES, false);
  c.isOutOfMemory =
    count > 0 && !(hasBuffer && database.admitsWatches(watcher.watcherId, bytes, count));
  if (c.isOutOfMemory) return ErrorCode.OK;
  r.reset(request.buffer, listsStart, request.end);
  const restore = () => restoreAll(c, lists, watcher, relativeZxid);
  return database.watches.withRoomFor(watcher.watcherId, count, restore);
}

function restoreAll(
  c: ReadContext,
  lists: readonly Restore[],
  watcher: Watcher,
  relativeZxid: number,
): number {
  const { reader: r, database, request } = c;
  for (const restore of lists) {
    let left = r.count(PATH_BYTES_MIN);
    // As in Apache, a null list is detected only when it is processed.
    if (left < 0) return ErrorCode.MARSHALLINGERROR;
    for (; left > 0; left--) {
      c.readPath();
      c.ref = database.tree.nodes.findBytes(request.buffer, c.pathStart, c.pathEnd);
      restore(c, watcher, relativeZxid);
    }
  }
  return ErrorCode.OK;
}

function catchUpData(c: ReadContext, watcher: Watcher, relativeZxid: number): void {
  if (isVirtual(c)) c.addWatch(WatchMode.DATA);
  else if (c.ref === 0) notify(c, watcher, EventType.NODE_DELETED);
  else if (c.database.tree.nodes.mzxid(c.ref) > relativeZxid) {
    notifyReader(c, watcher, EventType.NODE_DATA_CHANGED);
  } else c.addWatch(WatchMode.DATA);
}

function catchUpExist(c: ReadContext, watcher: Watcher): void {
  if (isVirtual(c)) notify(c, watcher, EventType.NODE_CREATED);
  else if (c.ref !== 0) notifyReader(c, watcher, EventType.NODE_CREATED);
  else c.addWatch(WatchMode.DATA);
}

function catchUpChild(c: ReadContext, watcher: Watcher, relativeZxid: number): void {
  const { nodes } = c.database.tree;
  const { ref } = c;
  if (isVirtual(c)) c.addWatch(WatchMode.CHILD);
  else if (ref === 0) notify(c, watcher, EventType.NODE_DELETED);
  // Once the sequence counter is exhausted, creates no longer change the pzxid.
  else if (nodes.pzxid(ref) > relativeZxid || nodes.cversion(ref) === SEQUENCE_MAX) {
    notifyReader(c, watcher, EventType.NODE_CHILDREN_CHANGED);
  } else c.addWatch(WatchMode.CHILD);
}

/** A virtual znode always exists and never changes. */
function isVirtual(c: ReadContext): boolean {
  const { keeper } = c.database;
  if (keeper === null || !keeper.mayHold(c.reader.buffer, c.pathStart, c.pathEnd)) return false;
  return keeper.find(c.pathText()) !== undefined;
}

function notifyReader(c: ReadContext, watcher: Watcher, type: number): void {
  const acl = c.database.aclOf(c.ref);
  if (acl !== null && c.database.permitsRead(acl, watcher.identities)) notify(c, watcher, type);
}

function notify(c: ReadContext, watcher: Watcher, type: number): void {
  watcher.onWatchEvent(type, c.pathText(), ZXID_NONE);
}

function setWatchesOperation(opcode: number, lists: readonly Restore[]): ReadOperation {
  return {
    opcode,
    permission: null,
    errors: [],
    read: (c: ReadContext, _w: JuteWriter) => read(c, lists),
  };
}

export const setWatches = setWatchesOperation(OpCode.setWatches, ONE_SHOT_LISTS);
export const setWatches2 = setWatchesOperation(OpCode.setWatches2, ALL_LISTS);
