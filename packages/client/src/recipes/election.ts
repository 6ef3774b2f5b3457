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
  /** The name by which others know this candidate. */
  readonly id?: string | undefined;
  /** `curator` (the default) is Curator's LeaderSelector, and `curator-latch` its LeaderLatch. */
  readonly znodes?: Znodes | 'curator-latch' | undefined;
}

const NAMES = {
  curator: () => curatorName('lock-'),
  'curator-latch': () => curatorName('latch-'),
  kazoo: () => kazooName('__lock__'),
} as const;

/**
 * Waits to be elected, and leads until `work` is done.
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

/** The ids of the candidates. The first one leads. */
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
 * Yields the id of the leader, immediately and after each change, and null while there is none.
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
