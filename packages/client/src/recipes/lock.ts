/**
 * Locks: of those that wait in a queue, the first has it. Readers share it, writers do not. Names
 * of znodes are Curator's or kazoo's, so that their programs wait in the same queue.
 */

import { randomUUID } from 'node:crypto';
import type { ZooKeeperClient } from '../client/client.ts';
import type { CallOptions } from '../client/client-options.ts';
import { type Hold, holdOf, whileHeld } from './hold.ts';
import {
  bare,
  isBefore,
  type Place,
  type PlaceOptions,
  removeSurely,
  takePlace,
} from './places.ts';
import { hasCode, lookUntil } from './steady.ts';
import { checkSpelling } from './options.ts';

/** Whose programs take part: Curator's, for Java, or kazoo's, for Python. */
export type Znodes = 'curator' | 'kazoo';

/** Ends the wait, as `AbortSignal.timeout(1000)` does. */
export interface LockOptions extends CallOptions, PlaceOptions {
  /** Default `curator`. */
  readonly znodes?: Znodes | undefined;
}

export type LockWork<T> = (signal: AbortSignal, token: bigint) => T | Promise<T>;

export interface Form {
  readonly nameOf: (id: string) => string;
  /** Whoever has such a name and is before us is waited for. */
  readonly blockers: RegExp;
}

export const curatorName = (kind: string) => (id: string) => `_c_${id}-${kind}`;
const kazooName = (kind: string) => (id: string) => bare(id) + kind;

const MUTEX: Readonly<Record<Znodes, Form>> = {
  curator: { nameOf: curatorName('lock-'), blockers: /./ },
  kazoo: { nameOf: kazooName('__lock__'), blockers: /__r?lock__/ },
};
const WRITE: Readonly<Record<Znodes, Form>> = {
  curator: { nameOf: curatorName('__WRIT__'), blockers: /./ },
  kazoo: MUTEX.kazoo,
};
const READ: Readonly<Record<Znodes, Form>> = {
  curator: { nameOf: curatorName('__READ__'), blockers: /__WRIT__/ },
  kazoo: { nameOf: kazooName('__rlock__'), blockers: /__lock__/ },
};

/**
 * Runs `work` while this client has the lock. `signal` tells when it is lost; a resource that
 * remembers the highest `token` can refuse whoever has lost it and does not know.
 * @example await withLock(zk, '/locks/report', (signal, token) => write({ signal, token }));
 */
export function withLock<T>(
  zk: ZooKeeperClient,
  path: string,
  work: LockWork<T>,
  options: LockOptions = {},
): Promise<T> {
  return whileHeld(acquireLock(zk, path, options), work);
}

/** As `withLock`, beside others that read. */
export function withReadLock<T>(
  zk: ZooKeeperClient,
  path: string,
  work: LockWork<T>,
  options: LockOptions = {},
): Promise<T> {
  return whileHeld(acquire(zk, path, READ[options.znodes ?? 'curator'], options), work);
}

/** As `withLock`, while nobody reads. */
export function withWriteLock<T>(
  zk: ZooKeeperClient,
  path: string,
  work: LockWork<T>,
  options: LockOptions = {},
): Promise<T> {
  return whileHeld(acquire(zk, path, WRITE[options.znodes ?? 'curator'], options), work);
}

/** @example await using lock = await acquireLock(zk, '/locks/report'); */
export function acquireLock(
  zk: ZooKeeperClient,
  path: string,
  options: LockOptions = {},
): Promise<Hold> {
  return acquire(zk, path, MUTEX[options.znodes ?? 'curator'], options);
}

export async function acquire(
  zk: ZooKeeperClient,
  path: string,
  { nameOf, blockers }: Form,
  options: LockOptions,
): Promise<Hold> {
  checkSpelling('a lock', options);
  const { signal } = options;
  for (;;) {
    signal?.throwIfAborted();
    const place = await takePlace(zk, path, nameOf, options);
    try {
      if (await isOurTurn(zk, place, blockers, signal))
        return holdOf(zk, place, `the lock "${path}"`);
    } catch (error) {
      await removeSurely(zk, place.path);
      throw error;
    }
  }
}

/**
 * Waits for it; false when the place is gone, with a session that was renewed. Only the last one
 * before us is watched, so that a lock that is free wakes one.
 */
async function isOurTurn(
  zk: ZooKeeperClient,
  { parent, name }: Place,
  blockers: RegExp,
  signal: AbortSignal | undefined,
): Promise<boolean> {
  return await lookUntil(
    zk,
    async (watch) => {
      for (;;) {
        const { children } = await zk.getChildren(parent);
        if (!children.includes(name)) return false;
        const before = children.filter((child) => blockers.test(child) && isBefore(child, name));
        const last = before.reduce((a, b) => (a !== '' && isBefore(b, a) ? a : b), '');
        if (last === '') return true;
        try {
          // A watch for a znode that is gone already would stay.
          await zk.getData(`${parent}/${last}`, { watch });
          return undefined;
        } catch (error) {
          if (!hasCode(error, 'NONODE')) throw error;
        }
      }
    },
    signal,
  );
}

export const newId = (): string => bare(randomUUID());
