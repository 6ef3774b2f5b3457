/**
 * A queue: persistent znodes with numbers, the lowest first. Curator's SimpleDistributedQueue and
 * kazoo's Queue take part; the latter has priorities.
 */

import type { ZooKeeperClient } from '../client/client.ts';
import type { CallOptions, Data } from '../client/client-options.ts';
import { isZooKeeperError, type ZooKeeperError } from '../client/errors.ts';
import type { Znodes } from './lock.ts';
import { dataAt, ensurePath, hasCode, lookUntil, steady } from './steady.ts';
import { checkSpelling } from './options.ts';

export interface QueueOptions extends CallOptions {
  /** Default `curator`. */
  readonly znodes?: Znodes | undefined;
}

export interface PutOptions extends QueueOptions {
  /** 0 to 999, the least first; of kazoo's alone. Default 100. */
  readonly priority?: number | undefined;
}

const PRIORITY_DEFAULT = 100;

/** @throws CONNECTIONLOSS with `outcome: 'unknown'`: it may be in the queue. */
export async function put(
  zk: ZooKeeperClient,
  path: string,
  data: Data,
  options: PutOptions = {},
): Promise<void> {
  checkSpelling('put', options);
  const { znodes = 'curator', priority = PRIORITY_DEFAULT, signal } = options;
  const name = znodes === 'kazoo' ? `entry-${String(priority).padStart(3, '0')}-` : 'qn-';
  const create = () => zk.create(`${path}/${name}`, data, { sequential: true, signal });
  try {
    await create();
  } catch (error) {
    if (!hasCode(error, 'NONODE')) throw error;
    await ensurePath(zk, path, { signal });
    await create();
  }
}

/**
 * Takes the first one, and waits for one where there is none.
 * @throws CONNECTIONLOSS with `outcome: 'unknown'`: one may be taken and lost.
 */
export async function take(
  zk: ZooKeeperClient,
  path: string,
  { signal }: CallOptions = {},
): Promise<Uint8Array | null> {
  await ensurePath(zk, path, { signal });
  const found = await lookUntil(
    zk,
    async (watch) => {
      const { children } = await zk.getChildren(path, { watch });
      for (const name of children.toSorted()) {
        const item = await steady(zk, () => dataAt(zk, `${path}/${name}`));
        if (item === undefined) continue;
        const outcome = await remove(zk, `${path}/${name}`);
        if (outcome !== 'gone') return { item, outcome };
      }
      return undefined;
    },
    signal,
  );
  if (found.outcome !== 'taken') throw found.outcome;
  return found.item;
}

/** Whoever deletes it has it. An error is returned where nobody knows who has. */
async function remove(
  zk: ZooKeeperClient,
  path: string,
): Promise<'taken' | 'gone' | ZooKeeperError> {
  try {
    await zk.delete(path);
    return 'taken';
  } catch (error) {
    if (hasCode(error, 'NONODE')) return 'gone';
    if (isZooKeeperError(error) && error.outcome === 'unknown') return error;
    throw error;
  }
}
