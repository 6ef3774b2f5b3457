/**
 * Implements a queue without acknowledgements. Items are sequential znodes, and a consumer takes
 * the first item by deleting it. The layout is that of Curator's SimpleDistributedQueue or kazoo's
 * Queue.
 */

import type { ZooKeeperClient } from '../client/client.ts';
import type { Data } from '../client/client-options.ts';
import { refusal } from '../client/errors.ts';
import { claim, ENTRIES, enqueue, entryPrefix, TAKEN } from './acked-queue.ts';
import { Backlog, type Item } from './backlog.ts';
import { Contention } from './contention.ts';
import type { Znodes } from './lock.ts';
import { checkChoice, checkOptions } from './options.ts';
import { type AclOptions, childPath, ensureParent, withParent } from './paths.ts';
import { inTurn } from './per-client.ts';
import { hasCode, Retries } from './steady.ts';
import { until } from './waiting.ts';
import { lookUntil, type Watches } from './watches.ts';

/** Options of `take`. */
export interface QueueOptions extends AclOptions {
  /**
   * The library whose znode layout is used. Default `curator`. `kazoo-locking` selects the layout
   * that `enqueue` and `claim` use.
   */
  readonly znodes?: Znodes | 'kazoo-locking' | undefined;
}

/** Options of `put`. */
export interface PutOptions extends QueueOptions {
  /**
   * The item's priority, from 0 to 999. Lower numbers are delivered first. Default 100. Ignored
   * with the default `curator` layout, which has no priorities.
   */
  readonly priority?: number | undefined;
}

const LAYOUTS = ['curator', 'kazoo', 'kazoo-locking'] as const;
const NONE: ReadonlySet<string> = new Set();

/**
 * Adds an item to the queue at `path`, for consumers that use `take`. Like `create`, this call
 * fails if no server can be reached.
 * @throws CONNECTIONLOSS with `outcome: 'unknown'` if the item may or may not have been added
 */
export async function put(
  zk: ZooKeeperClient,
  path: string,
  data: Data,
  options: PutOptions = {},
): Promise<void> {
  const given = checkOptions('put', options);
  const layout = checkChoice('put', 'znodes', options.znodes, LAYOUTS);
  if (layout === 'kazoo-locking') return await enqueue(zk, path, data, options);
  const prefix = childPath(path, layout === 'kazoo' ? entryPrefix('put', options.priority) : 'qn-');
  const create = () => zk.create(prefix, data, { ...given, sequential: true });
  await until(given.signal, withParent(zk, path, given, create));
}

/**
 * Removes the first item from the queue at `path` and returns its data. Waits if the queue is
 * empty. If `signal` is aborted after the delete request was sent, the call still waits for the
 * reply, so that the item is not lost.
 * @throws CONNECTIONLOSS with `outcome: 'unknown'` if an item may have been removed without being
 * returned
 */
export async function take(
  zk: ZooKeeperClient,
  path: string,
  options: QueueOptions = {},
): Promise<Uint8Array | null> {
  const given = checkOptions('take', options);
  if (checkChoice('take', 'znodes', options.znodes, LAYOUTS) === 'kazoo-locking') {
    const item = await claim(zk, path, given);
    await item.ack();
    return item.data;
  }
  return await inTurn(zk, `queue ${path}`, () => takeFirst(zk, path, given), given.signal);
}

async function takeFirst(
  zk: ZooKeeperClient,
  path: string,
  options: AclOptions,
): Promise<Uint8Array | null> {
  const { signal } = options;
  const backlog = Backlog.of(zk, path);
  const [retries, contention] = [new Retries(zk, signal), new Contention(zk, signal)];
  const look = async (watches: Watches): Promise<Item | undefined> => {
    for (;;) {
      const item = await backlog.first(watches, NONE);
      if (typeof item === 'object') return item;
      if (item === 'empty') break;
      await ensureParent(zk, path, options);
    }
    if (backlog.foreign.includes(ENTRIES) && backlog.foreign.includes(TAKEN)) {
      const why = "it is a queue with acknowledgements. Use claim, or znodes: 'kazoo-locking'";
      throw refusal('BADARGUMENTS', 'take from', path, why);
    }
    contention.reset();
    return undefined;
  };
  for (;;) {
    const item = await until(signal, lookUntil(zk, look, { signal }));
    signal?.throwIfAborted();
    // A queued delete could be sent long after an abort.
    if (zk.state === 'CONNECTING') continue;
    contention.begin();
    try {
      await zk.delete(item.path, { version: item.stat.version });
      backlog.forget(item.name);
      return item.data;
    } catch (error) {
      if (hasCode(error, 'NONODE', 'BADVERSION', 'NOTEMPTY')) await contention.backOff();
      else await retries.afterWrite(error);
    }
  }
}
