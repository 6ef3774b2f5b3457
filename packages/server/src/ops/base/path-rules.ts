/**
 * Validates the paths in write requests (client-protocol.md 7.2). There are two checks: the full
 * check applies all of ZooKeeper's path rules, and the quick check requires only that the path
 * contains a slash and no NUL character.
 *
 * A create uses the quick check first, and the full check after appending any sequence number. The
 * quick check is enough to look up an existing znode, because an invalid path is simply not found.
 */

import {
  CONFIG_PATH,
  ErrorCode,
  hasNul,
  QUOTA_PATH,
  ROOT_PATH,
  validatePath,
  ZOOKEEPER_PATH,
} from '@zabra/protocol';

const LIMITS_TAIL = '/zookeeper_limits';

/** A null path also fails this check, although other writes treat it as undecodable. */
export function checkFullRule(path: string | null): number {
  if (path === null || validatePath(path) !== null) return ErrorCode.BADARGUMENTS;
  return ErrorCode.OK;
}

/** Checks only that the path has a parent. */
export function checkHasParent(path: string): number {
  return path.includes('/') && !hasNul(path) ? ErrorCode.OK : ErrorCode.BADARGUMENTS;
}

/** Like `checkHasParent`, but also rejects the four built-in znodes and paths fatal to Apache. */
export function checkDeletable(path: string): number {
  if (isReserved(path) || isFatalToApache(path)) return ErrorCode.BADARGUMENTS;
  return checkHasParent(path);
}

/**
 * Whether this is a quota limits znode that refers to no path. Apache servers exit when such a
 * znode is created or deleted, and again whenever they replay that from their log, so no leader may
 * propose it.
 */
export function isFatalToApache(path: string): boolean {
  if (!path.endsWith(LIMITS_TAIL) || !path.startsWith(ZOOKEEPER_PATH)) return false;
  return path.length - LIMITS_TAIL.length <= QUOTA_PATH.length;
}

function isReserved(path: string): boolean {
  if (path === ROOT_PATH) return true;
  return path === ZOOKEEPER_PATH || path === QUOTA_PATH || path === CONFIG_PATH;
}
