/**
 * Implements a barrier: clients wait as long as the barrier's znode exists. Curator and kazoo use
 * the same znode layout.
 */

import type { ZooKeeperClient } from '../client/client.ts';
import type { CallOptions } from '../client/client-options.ts';
import { checkOptions } from './options.ts';
import { type AclOptions, ensurePath } from './paths.ts';
import { fresh, nullIfMissing, steady } from './steady.ts';
import { until } from './waiting.ts';
import { lookUntil, type Watches } from './watches.ts';

/**
 * Creates a barrier, so that calls of `passBarrier` wait until `liftBarrier` is called. The barrier
 * remains after this session ends.
 */
export async function setBarrier(
  zk: ZooKeeperClient,
  path: string,
  options: AclOptions = {},
): Promise<void> {
  await ensurePath(zk, path, checkOptions('setBarrier', options));
}

/** Removes the barrier, so that waiting clients continue. Does nothing if there is no barrier. */
export async function liftBarrier(
  zk: ZooKeeperClient,
  path: string,
  options: CallOptions = {},
): Promise<void> {
  const { signal } = checkOptions('liftBarrier', options);
  let zxid: bigint | undefined;
  const lift = async (): Promise<void> => {
    const stat = await fresh(zk, () => zk.exists(path));
    zxid ??= stat?.czxid;
    // On a retry after a lost reply, the znode may be a newer barrier, which must stay.
    if (stat !== null && stat.czxid === zxid)
      await zk.delete(path, { signal }).catch(nullIfMissing);
  };
  await until(signal, steady(zk, lift, signal));
}

/**
 * Waits until the barrier is lifted. Resolves immediately if there is no barrier. If the barrier is
 * lifted and then quickly set again, the call still resolves.
 */
export async function passBarrier(
  zk: ZooKeeperClient,
  path: string,
  options: CallOptions = {},
): Promise<void> {
  const { signal } = checkOptions('passBarrier', options);
  let zxid: bigint | undefined;
  const look = async (watches: Watches): Promise<true | undefined> => {
    const found = await fresh(zk, () => watches.getData(path));
    zxid ??= found?.stat.czxid;
    return found === null || found.stat.czxid !== zxid || undefined;
  };
  await until(signal, lookUntil(zk, look, { signal }));
}
