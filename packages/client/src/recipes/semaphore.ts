/**
 * Semaphore: at most so many hold a lease at once. Who wants one has the lock first, so that only
 * one at a time looks at the leases.
 */

import type { ZooKeeperClient } from '../client/client.ts';
import { type Hold, holdOf, whileHeld } from './hold.ts';
import { acquireLock, curatorName, type LockOptions, type LockWork, newId } from './lock.ts';
import { type Place, removeSurely, takePlace } from './places.ts';
import { ensurePath, hasCode, lookUntil, steady } from './steady.ts';
import { checkSpelling } from './options.ts';

/**
 * Runs `work` with one of `leases`. All who take part must name the same number of them.
 * @example await withLease(zk, '/limits/exports', 3, () => exportAll());
 */
export function withLease<T>(
  zk: ZooKeeperClient,
  path: string,
  leases: number,
  work: LockWork<T>,
  options: LockOptions = {},
): Promise<T> {
  return whileHeld(acquireLease(zk, path, leases, options), work);
}

export async function acquireLease(
  zk: ZooKeeperClient,
  path: string,
  leases: number,
  options: LockOptions = {},
): Promise<Hold> {
  checkSpelling('a semaphore', options);
  const isKazoo = options.znodes === 'kazoo';
  const take = isKazoo ? takeOfKazoo : takeOfCurator;
  for (;;) {
    const lock = await acquireLock(zk, isKazoo ? `${path}-__lock__` : `${path}/locks`, options);
    try {
      const place = await take(zk, path, leases, options, lock);
      if (place !== null) return holdOf(zk, place, `the lease of "${path}"`);
    } finally {
      await lock.release();
    }
  }
}

/**
 * A lease is there before it counts: only then it is looked whether there are too many. Null when
 * it is gone, with a session that was renewed.
 */
async function takeOfCurator(
  zk: ZooKeeperClient,
  path: string,
  leases: number,
  options: LockOptions,
): Promise<Place | null> {
  const parent = `${path}/leases`;
  const place = await takePlace(zk, parent, curatorName('lease-'), options);
  try {
    const isFree = async (watch: Parameters<Parameters<typeof lookUntil>[1]>[0]) => {
      const { children } = await zk.getChildren(parent, { watch });
      if (!children.includes(place.name)) return false;
      return children.length <= leases ? true : undefined;
    };
    return (await lookUntil(zk, isFree, options.signal)) ? place : null;
  } catch (error) {
    await removeSurely(zk, place.path);
    throw error;
  }
}

/** A lease is only made where there is room for it. Null when the lock is lost before that. */
async function takeOfKazoo(
  zk: ZooKeeperClient,
  path: string,
  leases: number,
  { data = null, acl, signal }: LockOptions,
  lock: Hold,
): Promise<Place | null> {
  await agreeOn(zk, path, leases);
  const name = newId();
  const own = `${path}/${name}`;
  return await lookUntil(
    zk,
    async (watch) => {
      const { children } = await zk.getChildren(path, { watch });
      if (!children.includes(name)) {
        if (children.length >= leases) return undefined;
        try {
          await zk.multi([
            { op: 'check', path: lock.path },
            { op: 'create', path: own, data, ephemeral: true, acl },
          ]);
        } catch (error) {
          if (hasCode(error, 'NONODE')) return null;
          if (!hasCode(error, 'NODEEXISTS')) throw error;
        }
      }
      const stat = await zk.exists(own);
      return stat === null ? undefined : { parent: path, name, path: own, zxid: stat.czxid };
    },
    signal,
  );
}

/** kazoo keeps the number of leases in the data. */
async function agreeOn(zk: ZooKeeperClient, path: string, leases: number): Promise<void> {
  await ensurePath(zk, path);
  const { data } = await steady(zk, () => zk.getData(path));
  const found = data === null || data.length === 0 ? null : Number(Buffer.from(data).toString());
  if (found === null) await steady(zk, () => zk.setData(path, String(leases)));
  else if (found !== leases && !Number.isNaN(found)) {
    throw new Error(`Cannot take one of ${leases} leases of "${path}": it has ${found}`);
  }
}
