/**
 * Implements leader election with a lock: the client that holds the lock is the leader. Each
 * candidate stores its ID in its znode, so that other clients can read and watch who leads.
 */

import type { ZooKeeperClient } from '../client/client.ts';
import type { CallOptions } from '../client/client-options.ts';
import { type CacheView, watchCache } from './cache.ts';
import { whileHeld } from './hold.ts';
import { acquire, type LockOptions, type LockWork, type Znodes } from './lock.ts';
import { curatorName, inSequence, isContender, kazooName } from './names.ts';
import { checkChoice, checkOptions } from './options.ts';
import { childPath, nameOf } from './paths.ts';
import { nullIfMissing, steady } from './steady.ts';
import { textOf } from './values.ts';
import { until } from './waiting.ts';

/** Options of `lead`. */
export interface ElectionOptions extends Omit<LockOptions, 'data' | 'znodes'> {
  /** The ID of this candidate, as reported by `candidates` and `watchLeader`. */
  readonly id?: string | undefined;
  /**
   * The library whose znode names are used. `curator` (the default) is compatible with Curator's
   * LeaderSelector, and `curator-latch` with Curator's LeaderLatch.
   */
  readonly znodes?: Znodes | 'curator-latch' | undefined;
}

const NAMES = {
  curator: () => curatorName('lock-'),
  'curator-latch': () => curatorName('latch-'),
  kazoo: () => kazooName('__lock__'),
} as const;

/**
 * Joins the election at `path`, and runs `work` once this client is the leader. The client gives up
 * the leadership when `work` finishes.
 * @example await lead(zk, '/election', (signal) => schedule(signal), { id: hostname() });
 */
export async function lead<T>(
  zk: ZooKeeperClient,
  path: string,
  work: LockWork<T>,
  options: ElectionOptions = {},
): Promise<T> {
  const given = checkOptions('lead', options);
  const { id = '', znodes } = options;
  const naming = checkChoice('lead', 'znodes', znodes, ['curator', 'curator-latch', 'kazoo']);
  const hold = await acquire(zk, path, NAMES[naming], { ...given, data: id });
  return await whileHeld(zk, hold, given.signal, work);
}

/** Returns the IDs of the candidates in the election at `path`. The first is the leader. */
export async function candidates(
  zk: ZooKeeperClient,
  path: string,
  options: CallOptions = {},
): Promise<readonly string[]> {
  const { signal } = checkOptions('candidates', options);
  const idOf = async (name: string): Promise<readonly string[]> => {
    const found = await zk.getData(childPath(path, name)).catch(nullIfMissing);
    const isCandidate = found !== null && isContender(name, found.stat.ephemeralOwner !== 0n);
    return isCandidate ? [textOf(found.data)] : [];
  };
  const read = async (): Promise<readonly string[]> => {
    const names = (await zk.getChildren(path).catch(nullIfMissing))?.children ?? [];
    return (await Promise.all(inSequence(names).map(idOf))).flat();
  };
  return await until(signal, steady(zk, read, signal));
}

/**
 * Yields the ID of the election's leader, immediately and after each change. Yields null if there
 * is no leader.
 * @example for await (const id of watchLeader(zk, '/election')) route(id);
 */
export async function* watchLeader(
  zk: ZooKeeperClient,
  path: string,
  options: CallOptions = {},
): AsyncGenerator<string | null, void, void> {
  let known: Uint8Array | null | undefined;
  let knownPath: string | undefined;
  for await (const view of watchCache(zk, path, 'all children', options)) {
    const leader = leaderIn(view, path);
    const data = leader === undefined ? null : (view.data.get(leader) ?? null);
    if (data === known && leader === knownPath) continue;
    [known, knownPath] = [data, leader];
    yield data === null ? null : textOf(data);
  }
}

function leaderIn({ data, ephemerals }: CacheView, path: string): string | undefined {
  const names = [...data.keys()].filter((child) => child !== path).map(nameOf);
  return inSequence(names)
    .map((name) => childPath(path, name))
    .find((child) => isContender(child, ephemerals.has(child)));
}
