/**
 * Implements locks. Each contender creates a sequential znode, and the first contender in the
 * sequence holds the lock. Readers can share a lock. The znodes are named as in Curator or kazoo,
 * so that programs using those libraries can compete for the same lock.
 */

import type { ZooKeeperClient } from '../client/client.ts';
import type { Data } from '../client/client-options.ts';
import { acquireHold, type Hold, holdOf, whileHeld } from './hold.ts';
import { curatorName, inSequence, isContender, isReader, kazooName } from './names.ts';
import { checkChoice, checkOptions } from './options.ts';
import { keepIf, OwnedZnode } from './owned-znode.ts';
import { type AclOptions, childPath, parentOf } from './paths.ts';
import { hasCode, nullIfMissing } from './steady.ts';
import { lookUntil, type Watches } from './watches.ts';

/** The znode naming convention: that of Curator (Java) or of kazoo (Python). */
export type Znodes = 'curator' | 'kazoo';

/** Options for the znode that a client creates when it requests a lock or a lease. */
export interface PlaceOptions extends Pick<AclOptions, 'acl'> {
  /** The data to store in that znode. */
  readonly data?: Data | undefined;
}

/** Options of locks and semaphores. */
export interface LockOptions extends AclOptions, PlaceOptions {
  /** The library whose znode names are used. Default `curator`. */
  readonly znodes?: Znodes | undefined;
}

/**
 * The function to run while holding a lock. `signal` is aborted if the lock is lost. `token` is the
 * fencing token, a number that is higher for each new holder.
 */
export type LockWork<T> = (signal: AbortSignal, token: bigint) => T | Promise<T>;

const NAMES = {
  mutex: { curator: () => curatorName('lock-'), kazoo: () => kazooName('__lock__') },
  write: { curator: () => curatorName('__WRIT__'), kazoo: () => kazooName('__lock__') },
  read: { curator: () => curatorName('__READ__'), kazoo: () => kazooName('__rlock__') },
} as const;

/**
 * Acquires the lock at `path`, runs `work`, and releases the lock.
 *
 * A client can lose a lock without noticing at once. To guard against this, send the fencing
 * `token` with each write to the protected resource. The resource should reject any token that is
 * lower than the highest it has seen.
 * @example await withLock(zk, '/locks/report', (signal, token) => write({ signal, token }));
 */
export async function withLock<T>(
  zk: ZooKeeperClient,
  path: string,
  work: LockWork<T>,
  options: LockOptions = {},
): Promise<T> {
  return await whileHeld(zk, await acquireLock(zk, path, options), options.signal, work);
}

/** Like `withLock`, but shares the lock with other readers. */
export async function withReadLock<T>(
  zk: ZooKeeperClient,
  path: string,
  work: LockWork<T>,
  options: LockOptions = {},
): Promise<T> {
  const hold = await acquire(zk, path, namingOf('read', options), options);
  return await whileHeld(zk, hold, options.signal, work);
}

/** Like `withLock`, but acquires the write side of a read-write lock. */
export async function withWriteLock<T>(
  zk: ZooKeeperClient,
  path: string,
  work: LockWork<T>,
  options: LockOptions = {},
): Promise<T> {
  const hold = await acquire(zk, path, namingOf('write', options), options);
  return await whileHeld(zk, hold, options.signal, work);
}

/**
 * Waits for the lock at `path`. The caller must call `release`, even if the lock has been lost.
 * @example await using lock = await acquireLock(zk, '/locks/report');
 */
export async function acquireLock(
  zk: ZooKeeperClient,
  path: string,
  options: LockOptions = {},
): Promise<Hold> {
  return await acquire(zk, path, namingOf('mutex', options), options);
}

/** Like `acquireLock`, but returns null if another client holds or is waiting for the lock. */
export async function tryLock(
  zk: ZooKeeperClient,
  path: string,
  options: LockOptions = {},
): Promise<Hold | null> {
  const newName = namingOf('mutex', options);
  const given = { ...checkOptions('a lock', options), data: options.data };
  return await acquireHold(zk, given.signal, async () => {
    const znode = await contend(zk, childPath(path, newName()), given, false);
    if (znode === 'taken') return null;
    return znode === 'lost' ? undefined : holdOf(zk, znode, `the lock "${path}"`);
  });
}

function namingOf(kind: keyof typeof NAMES, { znodes }: LockOptions): () => string {
  return NAMES[kind][checkChoice('a lock', 'znodes', znodes, ['curator', 'kazoo'])];
}

export function acquire(
  zk: ZooKeeperClient,
  path: string,
  newName: () => string,
  options: AclOptions & PlaceOptions,
): Promise<Hold> {
  const given = { ...checkOptions('a lock', options), data: options.data };
  return acquireHold(zk, given.signal, async () => {
    const znode = await contend(zk, childPath(path, newName()), given, true);
    return typeof znode === 'string' ? undefined : holdOf(zk, znode, `the lock "${path}"`);
  });
}

/** Queues for the lock. Returns the znode if the lock is acquired, and deletes it otherwise. */
export async function contend(
  zk: ZooKeeperClient,
  prefix: string,
  options: AclOptions & PlaceOptions,
  waits: boolean,
): Promise<OwnedZnode | 'lost' | 'taken'> {
  const spec = { ...options, path: prefix, naming: 'sequential', container: true } as const;
  const znode = await OwnedZnode.create(zk, spec);
  let standing: Standing = 'lost';
  const look = async (watches: Watches): Promise<boolean | undefined> => {
    standing = await standingOf(zk, znode, watches);
    return standing === 'taken' && waits ? undefined : standing === 'first';
  };
  if (await keepIf(znode, () => lookUntil(zk, look, { ...options, znode }))) return znode;
  return standing;
}

type Standing = 'first' | 'taken' | 'lost';

/** Only the nearest contender ahead is watched, so that a release wakes one client. */
async function standingOf(
  zk: ZooKeeperClient,
  { path, name, loss }: OwnedZnode,
  watches: Watches,
): Promise<Standing> {
  if (loss !== null) return 'lost';
  const parent = parentOf(path);
  const queue = inSequence((await zk.getChildren(parent).catch(nullIfMissing))?.children ?? []);
  if (!queue.includes(name)) return 'lost';
  for (const ahead of queue.slice(0, queue.indexOf(name)).toReversed()) {
    if (isReader(name) && isReader(ahead)) continue;
    if (await blocks(watches, parent, ahead)) return 'taken';
  }
  return 'first';
}

async function blocks(watches: Watches, parent: string, name: string): Promise<boolean> {
  try {
    const found = await watches.getData(childPath(parent, name));
    return found !== null && isContender(name, found.stat.ephemeralOwner !== 0n);
  } catch (error) {
    if (!hasCode(error, 'NOAUTH')) throw error;
    // An unreadable znode can be watched only through its parent.
    return (await watches.getChildren(parent))?.children.includes(name) ?? false;
  }
}
