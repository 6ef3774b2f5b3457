/**
 * Implements a double barrier, which makes a group of workers start together and finish together.
 * As in Curator and kazoo, the barrier's znode has one ephemeral child per worker, and a child
 * named `ready` that tells the workers to start.
 *
 * A barrier can be used for several rounds. A round ends with a multi that deletes `ready`, and
 * also checks and increments the version of the barrier's znode. The version check prevents a slow
 * worker from ending the next round by mistake.
 */

import type { ZooKeeperClient } from '../client/client.ts';
import type { WatchEvent } from '../client/public-records.ts';
import { newId } from './names.ts';
import { checkOptions, checkParticipants } from './options.ts';
import { keepIf, OwnedZnode } from './owned-znode.ts';
import { type AclOptions, childPath } from './paths.ts';
import { fresh, hasCode, insist, nullIfMissing, steady } from './steady.ts';
import { abortable, ignore, untilWithGrace, whileSessionLasts } from './waiting.ts';
import { lookUntil, type Watches } from './watches.ts';

const READY = 'ready';
const WORKER = /^[\da-f]{8}(?:-?[\da-f]{4}){3}-?[\da-f]{12}$/;

interface Round {
  readonly znode: OwnedZnode;
  /** The creation zxid of `ready`, or undefined if it was deleted before it could be read. */
  readonly zxid: bigint | undefined;
  /** The parent's version. */
  readonly version: number;
}

/**
 * Implements a double barrier: waits until `count` workers have called this function, runs `work`,
 * and then waits until all workers have finished. The path can be used for any number of rounds. A
 * worker whose session ends counts as finished.
 */
export async function together<T>(
  zk: ZooKeeperClient,
  path: string,
  count: number,
  work: () => T | Promise<T>,
  options: AclOptions = {},
): Promise<T> {
  const given = checkOptions('together', options);
  const { signal } = given;
  const barrier = new DoubleBarrier(zk, path, given);
  const wanted = checkParticipants('together', 'the number of workers', count);
  const giveUp = ({ znode }: Round): Promise<void> => barrier.withdraw(znode);
  const round = await abortable(zk, signal, () => barrier.enter(wanted), giveUp);
  const leave = async (): Promise<void> => {
    if (signal?.aborted !== true) {
      return await untilWithGrace(zk, signal, barrier.leave(round, signal));
    }
    // A timeout that expired during the work was meant for entering the barrier, not for leaving.
    const hasLeft = barrier.leave(round, undefined).then(() => true);
    if ((await whileSessionLasts(zk, hasLeft)) === undefined) throw signal.reason;
  };
  let result: T;
  try {
    result = await work();
  } catch (error) {
    await leave().catch(ignore);
    throw error;
  }
  await leave();
  return result;
}

class DoubleBarrier {
  readonly #zk: ZooKeeperClient;
  readonly #path: string;
  readonly #ready: string;
  readonly #options: AclOptions;

  constructor(zk: ZooKeeperClient, path: string, options: AclOptions) {
    this.#zk = zk;
    this.#path = path;
    this.#ready = childPath(path, READY);
    this.#options = options;
  }

  async enter(count: number): Promise<Round> {
    const zk = this.#zk;
    for (;;) {
      // The workers of the previous round may all have crashed.
      await steady(zk, () => this.#endRoundIfEmpty(), this.#options.signal);
      const path = childPath(this.#path, newId());
      const znode = await OwnedZnode.create(zk, { ...this.#options, path, naming: 'unique' });
      let round: Round | null = null;
      try {
        await keepIf(znode, async () => (round = await this.#waitForAll(znode, count)) !== null);
      } catch (error) {
        await this.withdraw(znode).catch(ignore);
        throw error;
      }
      if (round !== null) return round;
    }
  }

  /** Waits for `count` workers. Returns null if this worker's znode is lost first. */
  #waitForAll(znode: OwnedZnode, count: number): Promise<Round | null> {
    const zk = this.#zk;
    // kazoo deletes `ready` as soon as its first worker is done.
    let wasReady = false;
    const onEvent = ({ type, path }: WatchEvent): void => {
      wasReady ||= type === 'NodeCreated' && path === this.#ready;
    };
    const look = async (watches: Watches): Promise<Round | null | undefined> => {
      for (;;) {
        const [ready, list] = await Promise.all([watches.exists(this.#ready), this.#list()]);
        if (list === null || !list.children.includes(znode.name)) return null;
        const isOpen = ready !== null && list.children.includes(READY);
        if (isOpen || wasReady) return { znode, zxid: ready?.czxid, version: list.stat.version };
        if (list.children.filter((name) => WORKER.test(name)).length < count) return undefined;
        await this.#open(znode);
      }
    };
    return lookUntil(zk, look, { ...this.#options, znode, onEvent });
  }

  async #open({ path }: OwnedZnode): Promise<void> {
    const create = { op: 'create', path: this.#ready, acl: this.#options.acl } as const;
    try {
      await this.#zk.multi([{ op: 'check', path }, create]);
    } catch (error) {
      if (!hasCode(error, 'NODEEXISTS', 'NONODE')) throw error;
    }
  }

  async leave({ znode, zxid, version }: Round, signal: AbortSignal | undefined): Promise<void> {
    const zk = this.#zk;
    try {
      // While this worker's znode exists, no other worker can be in the next round.
      const present = (await steady(zk, () => this.#list(), signal))?.children ?? [];
      const others = new Set(present.includes(znode.name) ? present : []);
      await znode.release();
      const look = async (watches: Watches): Promise<true | undefined> => {
        const reads = [watches.getChildren(this.#path), zk.exists(this.#ready)] as const;
        const [list, ready] = await Promise.all(reads);
        if (list === null) return true;
        const workers = list.children.filter((name) => WORKER.test(name));
        if (ready === null || ready.czxid !== zxid) {
          const isOver = list.stat.version !== version || !workers.some((one) => others.has(one));
          return isOver || undefined;
        }
        if (workers.length === 0) await this.#endRoundIfEmpty();
        return undefined;
      };
      await lookUntil(zk, look, { signal });
    } catch (error) {
      await this.withdraw(znode).catch(ignore);
      throw error;
    }
  }

  /** Leaves without waiting for the others. */
  async withdraw(znode: OwnedZnode): Promise<void> {
    const zk = this.#zk;
    const cleanUp = async (): Promise<void> => {
      await znode.release();
      await insist(zk, () => this.#endRoundIfEmpty());
    };
    await whileSessionLasts(zk, cleanUp());
  }

  async #endRoundIfEmpty(): Promise<void> {
    const [zk, path] = [this.#zk, this.#path];
    const read = () => Promise.all([zk.getData(path).catch(nullIfMissing), this.#list()]);
    const [parent, list] = await fresh(zk, read);
    if (parent === null || list === null || !list.children.includes(READY)) return;
    if (list.children.some((name) => WORKER.test(name))) return;
    const raise = { op: 'setData', path, data: parent.data, version: parent.stat.version } as const;
    try {
      await zk.multi([raise, { op: 'delete', path: this.#ready }]);
    } catch (error) {
      if (hasCode(error, 'NOAUTH')) await zk.delete(this.#ready).catch(nullIfMissing);
      else if (hasCode(error, 'BADVERSION')) await this.#endRoundIfEmpty();
      else if (!hasCode(error, 'NONODE')) throw error;
    }
  }

  #list() {
    return this.#zk.getChildren(this.#path).catch(nullIfMissing);
  }
}
