/**
 * Implements a queue with acknowledgements, using the znode layout of kazoo's LockingQueue. An item
 * stays under `entries` until it is acknowledged. The consumer of an item owns an ephemeral znode
 * of the same name under `taken`. If the consumer's session ends before the acknowledgement, the
 * item is delivered again.
 */

import { checked } from '../client/arguments.ts';
import type { ZooKeeperClient } from '../client/client.ts';
import type { Data } from '../client/client-options.ts';
import { isZooKeeperError, refusal } from '../client/errors.ts';
import type { MultiOp } from '../client/operations.ts';
import { whole } from '../session/value-rules.ts';
import { Backlog, type Item, isItem } from './backlog.ts';
import { Contention } from './contention.ts';
import { acquireHold, type Hold, HoldLostError, holdOf, whileHeld } from './hold.ts';
import { newId } from './names.ts';
import { checkOptions } from './options.ts';
import { OwnedZnode } from './owned-znode.ts';
import { type AclOptions, childPath, ensureParent } from './paths.ts';
import { inTurn } from './per-client.ts';
import { fresh, hasCode, insist, mayBeApplied, nullIfMissing, steady } from './steady.ts';
import { abortable, ignore, untilWithGrace, whileSessionLasts } from './waiting.ts';
import { lookUntil, type Watches } from './watches.ts';
import { nullIfOver } from './znode-creation.ts';

export const ENTRIES = 'entries';
export const TAKEN = 'taken';
const PRIORITY = whole(0, 999);
const PRIORITY_DEFAULT = 100;
/** The next item is often free, and a pause after each lost race can starve a consumer. */
const TRIES_IN_A_ROW = 4;

/** Options of `enqueue`. */
export interface EnqueueOptions extends AclOptions {
  /** The item's priority, from 0 to 999. Lower numbers are delivered first. Default 100. */
  readonly priority?: number | undefined;
}

/**
 * A queue item that is reserved for this consumer. No other consumer receives the item unless the
 * reservation is released or lost.
 */
export interface Claim extends Hold {
  readonly data: Uint8Array | null;
  /**
   * Acknowledges the item, which removes it from the queue.
   * @throws HoldLostError if the item may be delivered again
   */
  ack(): Promise<void>;
}

export function entryPrefix(recipe: string, priority: number | undefined): string {
  const number = checked(recipe, null, PRIORITY, priority ?? PRIORITY_DEFAULT, 'priority');
  return `entry-${String(number).padStart(3, '0')}-`;
}

/**
 * Adds an item to the queue at `path`, for consumers that use `claim` or `withItem`. The item is
 * added exactly once, even if the connection is lost during the call.
 * @throws CONNECTIONLOSS with `outcome: 'unknown'` if the session ends before the reply arrives.
 * The item may or may not have been added.
 */
export async function enqueue(
  zk: ZooKeeperClient,
  path: string,
  data: Data,
  options: EnqueueOptions = {},
): Promise<void> {
  const given = checkOptions('enqueue', options);
  const entry = childPath(path, `${ENTRIES}/${entryPrefix('enqueue', options.priority)}`);
  const ops = [{ op: 'create', path: entry, data, acl: given.acl, sequential: true }] as const;
  // The item's name cannot carry an id, so a receipt shows whether the transaction was applied.
  const receipt = childPath(path, `${TAKEN}/receipt-${newId()}`);
  const add = async (): Promise<OwnedZnode> => {
    for (;;) {
      try {
        return await OwnedZnode.create(zk, { ...given, path: receipt, naming: 'unique', ops });
      } catch (error) {
        if (!isZooKeeperError(error) || error.code !== 'NONODE' || error.opIndex < 1) throw error;
        await ensureParent(zk, childPath(path, ENTRIES), given);
      }
    }
  };
  const znode = await abortable(zk, given.signal, add, (late) => late.release());
  await untilWithGrace(zk, given.signal, znode.release()).catch(ignore);
}

/**
 * Reserves the first available item of the queue at `path`, waiting for one if necessary. The
 * caller must then call `ack` to remove the item, or `release` to return it to the queue.
 * @example await using item = await claim(zk, '/jobs'); await run(item.data); await item.ack();
 */
export async function claim(
  zk: ZooKeeperClient,
  path: string,
  options: AclOptions = {},
): Promise<Claim> {
  const given = checkOptions('claim', options);
  const attempt = () =>
    inTurn(zk, `queue ${path}`, () => claimFirst(zk, path, given), given.signal);
  return await acquireHold(zk, given.signal, attempt);
}

/**
 * Reserves the first available item of the queue at `path`, and passes its data to `work`.
 * Acknowledges the item if `work` succeeds, and otherwise releases it for the next consumer.
 * @example await withItem(zk, '/jobs', (data, signal) => run(data, signal));
 */
export async function withItem<T>(
  zk: ZooKeeperClient,
  path: string,
  work: (data: Uint8Array | null, signal: AbortSignal) => T | Promise<T>,
  options: AclOptions = {},
): Promise<T> {
  const item = await claim(zk, path, options);
  return await whileHeld(zk, item, options.signal, async (signal) => {
    const result = await work(item.data, signal);
    // Aborted work may have returned without finishing.
    signal.throwIfAborted();
    await item.ack();
    return result;
  });
}

function claimFirst(zk: ZooKeeperClient, path: string, options: AclOptions): Promise<Claim> {
  const backlog = Backlog.of(zk, childPath(path, ENTRIES));
  const contention = new Contention(zk, options.signal);
  const look = async (watches: Watches): Promise<Claim | undefined> => {
    for (;;) {
      const taken = await watches.getChildren(childPath(path, TAKEN));
      const skipped = new Set(taken?.children);
      let item = taken && (await backlog.first(watches, skipped));
      if (item === 'empty') break;
      if (item === null || item === 'missing') {
        await prepare(zk, path, options);
        continue;
      }
      for (let tries = 1; typeof item !== 'string'; tries++) {
        const name: string = item.name;
        contention.begin();
        const znode = await markTaken(zk, childPath(path, `${TAKEN}/${name}`), item, options);
        if (znode !== null) return claimOf(zk, znode, item, () => backlog.forget(name));
        if (tries === TRIES_IN_A_ROW) break;
        item = await backlog.first(watches, skipped.add(name));
      }
      if (typeof item !== 'string') await contention.backOff();
    }
    contention.reset();
    return undefined;
  };
  return lookUntil(zk, look, options);
}

async function prepare(zk: ZooKeeperClient, path: string, options: AclOptions): Promise<void> {
  const list = await steady(zk, () => zk.getChildren(path).catch(nullIfMissing), options.signal);
  if (list?.children.some(isItem) === true) {
    throw refusal('BADARGUMENTS', 'claim from', path, 'its items were added by put(). Use take()');
  }
  for (const name of [ENTRIES, TAKEN]) await ensureParent(zk, childPath(path, name), options);
}

/** Reserves the item. Returns null if another consumer took it first. */
async function markTaken(
  zk: ZooKeeperClient,
  path: string,
  item: Item,
  options: AclOptions,
): Promise<OwnedZnode | null> {
  const ops = [{ op: 'check', path: item.path, version: item.stat.version }] as const;
  const { sessionId } = zk;
  try {
    return await OwnedZnode.create(zk, { ...options, path, naming: 'shared', data: newId(), ops });
  } catch (error) {
    if (hasCode(error, 'NODEEXISTS', 'NONODE', 'BADVERSION')) return null;
    if (mayBeApplied(error) && zk.sessionId !== sessionId) return null;
    throw error;
  }
}

function claimOf(zk: ZooKeeperClient, znode: OwnedZnode, item: Item, forget: () => void): Claim {
  const what = `the item "${item.path}"`;
  const hold = holdOf(zk, znode, what);
  // If the queue was purged, a different item may now have the same name.
  const deletion = async (): Promise<readonly MultiOp[]> =>
    (await exists(zk, item)) ? [{ op: 'delete', path: item.path }] : [];
  const acknowledge = async (): Promise<void> => {
    if (znode.isReleased) throw new HoldLostError(`Lost ${what}: it was released`);
    const lossBefore = znode.loss;
    const removal = znode.release(deletion).catch(nullIfMissing);
    const [isApplied] = await Promise.all([removal, hold.release().catch(ignore)]);
    // The reply may have been lost. While the session lived, nobody else could claim the item.
    if (isApplied === true || (lossBefore === null && (await isGone(zk, znode, item)))) {
      return forget();
    }
    const why = lossBefore ?? 'the acknowledgement was not confirmed';
    throw new HoldLostError(`Lost ${what}: ${why}. The item may be delivered again`);
  };
  let acknowledged: Promise<void> | undefined;
  return { ...hold, data: item.data, ack: () => (acknowledged ??= acknowledge()) };
}

async function exists(zk: ZooKeeperClient, { path, stat }: Item): Promise<boolean> {
  return (await zk.exists(path))?.czxid === stat.czxid;
}

async function isGone(zk: ZooKeeperClient, znode: OwnedZnode, item: Item): Promise<boolean> {
  const look = async (): Promise<boolean> =>
    !(await fresh(zk, () => exists(zk, item))) && zk.sessionId === znode.sessionId;
  return (await whileSessionLasts(zk, insist(zk, look).catch(nullIfOver))) === true;
}
