/**
 * checkWatches (17) and removeWatches (18): test for and remove a watch of this connection
 * (client-protocol.md 11.6). Neither reply has a body, and the server sends no event for a removed
 * watch.
 *
 *   request  path, type
 */

import { ErrorCode, OpCode, WatcherType } from '@zabra/protocol';
import type { ReadOperation } from '../context/operation.ts';
import type { ReadContext } from '../context/read-context.ts';

function read(c: ReadContext, removes: boolean): number {
  c.readPath();
  const type = c.reader.int();
  if (c.reader.failed || !isWatcherType(type)) return ErrorCode.MARSHALLINGERROR;
  if (c.watcher === null || c.pathLength < 0) return ErrorCode.NOWATCHER;
  const { watches } = c.database;
  const { watcherId } = c.watcher;
  const path = c.pathText();
  const found = removes
    ? watches.remove(path, watcherId, type)
    : watches.has(path, watcherId, type);
  return found ? ErrorCode.OK : ErrorCode.NOWATCHER;
}

function isWatcherType(type: number): boolean {
  return type >= WatcherType.CHILDREN && type <= WatcherType.PERSISTENT_RECURSIVE;
}

export const checkWatches: ReadOperation = {
  opcode: OpCode.checkWatches,
  permission: null,
  errors: [ErrorCode.NOWATCHER],
  read: (c) => read(c, false),
};

export const removeWatches: ReadOperation = {
  opcode: OpCode.removeWatches,
  permission: null,
  errors: [ErrorCode.NOWATCHER],
  read: (c) => read(c, true),
};
