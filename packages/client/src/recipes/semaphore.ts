/**
 * Implements a distributed semaphore, which lets at most a given number of clients hold a lease at
 * once. Waiting clients queue on an internal lock, and only the client at the head of that queue
 * watches for a lease to become free.
 */

import type { ZooKeeperClient } from '../client/client.ts';
import { refusal } from '../client/errors.ts';
import { acquireHold, type Hold, holdOf, whileHeld } from './hold.ts';
import { contend, type LockOptions, type LockWork } from './lock.ts';
import { curatorName, kazooName, newId } from './names.ts';
import { checkChoice, checkOptions, checkParticipants } from './options.ts';
import { keepIf, OwnedZnode } from './owned-znode.ts';
import { childPath, ensureParent } from './paths.ts';
import { hasCode, mayBeApplied, nullIfMissing } from './steady.ts';
import { lookUntil, type Watches } from './watches.ts';

const CURATOR_LEASE = /lease--?\d{10}$/;
const KAZOO_LEASE = /^[\da-f]{32}$/;

interface Semaphore {
  readonly zk: ZooKeeperClient;
  readonly path: string;
  readonly leases: number;
  readonly options: LockOptions;
}

/**
 * Runs `work` while holding one lease of the semaphore at `path`. `leases` is the total number of
 * leases, and all clients must pass the same value.
 * @example await withLease(zk, '/limits/exports', 3, () => exportAll());
 */
export async function withLease<T>(
  zk: ZooKeeperClient,
  path: string,
  leases: number,
  work: LockWork<T>,
  options: LockOptions = {},
): Promise<T> {
  return await whileHeld(zk, await acquireLease(zk, path, leases, options), options.signal, work);
}

/**
 * Waits for one lease of the semaphore at `path`, which has `leases` leases in total. The caller
 * must call `release`, even if the lease has been lost.
 */
export async function acquireLease(
  zk: ZooKeeperClient,
  path: string,
  leases: number,
  options: LockOptions = {},
): Promise<Hold> {
  const recipe = 'a semaphore';
  const isKazoo = checkChoice(recipe, 'znodes', options.znodes, ['curator', 'kazoo']) === 'kazoo';
  const given = { ...checkOptions(recipe, options), data: options.data };
  const semaphore = {
    zk,
    path,
    leases: checkParticipants(recipe, 'the number of leases', leases),
    options: given,
  };
  return await acquireHold(zk, given.signal, async () => {
    const prefix = isKazoo
      ? `${path}-__lock__/${kazooName('__lock__')}`
      : childPath(path, `locks/${curatorName('lock-')}`);
    const lock = await contend(zk, prefix, given, true);
    if (typeof lock === 'string') return undefined;
    let lease: OwnedZnode | null = null;
    try {
      await keepIf(lock, async () => {
        lease = await (isKazoo ? leaseOfKazoo : leaseOfCurator)(semaphore, lock);
        return false;
      });
    } catch (error) {
      await (lease as OwnedZnode | null)?.release();
      throw error;
    }
    return lease === null ? undefined : holdOf(zk, lease, `the lease of "${path}"`);
  });
}

/** Creates a lease, then waits until at most `leases` exist. Null if it or the lock is lost. */
async function leaseOfCurator(
  { zk, path, leases, options }: Semaphore,
  lock: OwnedZnode,
): Promise<OwnedZnode | null> {
  const parent = childPath(path, 'leases');
  const prefix = childPath(parent, curatorName('lease-'));
  const spec = { ...options, path: prefix, naming: 'sequential', container: true } as const;
  const lease = await OwnedZnode.create(zk, spec);
  const look = async (watches: Watches): Promise<boolean | undefined> => {
    if (lock.loss !== null) return false;
    const children = (await watches.getChildren(parent))?.children ?? [];
    if (!children.includes(lease.name)) return false;
    return children.filter((name) => CURATOR_LEASE.test(name)).length <= leases || undefined;
  };
  const wait = () => lookUntil(zk, look, { ...options, znode: lock });
  return (await keepIf(lease, wait)) ? lease : null;
}

/** Creates a lease only when one is available. Returns null if the lock is lost before then. */
async function leaseOfKazoo(semaphore: Semaphore, lock: OwnedZnode): Promise<OwnedZnode | null> {
  const { zk, path, leases, options } = semaphore;
  const look = async (watches: Watches): Promise<boolean | undefined> => {
    if (lock.loss !== null) return false;
    await agreeOnLeases(semaphore);
    const children = (await watches.getChildren(path))?.children ?? [];
    return children.filter((name) => KAZOO_LEASE.test(name)).length < leases || undefined;
  };
  if (!(await lookUntil(zk, look, { ...options, znode: lock }))) return null;
  try {
    const ops = [{ op: 'check', path: lock.path }] as const;
    const own = childPath(path, newId());
    return await OwnedZnode.create(zk, { ...options, path: own, naming: 'unique', ops });
  } catch (error) {
    if (hasCode(error, 'NONODE') || (mayBeApplied(error) && lock.loss !== null)) return null;
    throw error;
  }
}

/** kazoo keeps the number of leases in the parent's data. The inner lock protects the write. */
async function agreeOnLeases({ zk, path, leases, options }: Semaphore): Promise<void> {
  const found = await zk.getData(path).catch(nullIfMissing);
  if (found === null) await ensureParent(zk, path, options);
  const text = Buffer.from(found?.data ?? []).toString();
  if (text === '') await zk.setData(path, String(leases)).catch(nullIfMissing);
  else if (Number(text) !== leases && !Number.isNaN(Number(text))) {
    throw refusal('BADARGUMENTS', `take one of ${leases} leases of`, path, `its limit is ${text}`);
  }
}
