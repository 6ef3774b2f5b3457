/**
 * One scenario per recipe, with a client under test that receives the events and a peer that does
 * not. Each scenario asserts the recipe's safety, and resolves only if the peer makes progress.
 */

import assert from 'node:assert/strict';
import * as z from '@zabra/client';
import { passes } from './recipe-drill.ts';

type Client = z.ZooKeeperClient;

export interface Play {
  readonly zk: Client;
  readonly peer: Client;
  readonly path: string;
  readonly options: z.AclOptions;
  readonly peerOptions: z.AclOptions;
  /** Whether znodes may have been deleted behind the recipe's back. */
  readonly deletes: boolean;
  /** Checks the subject's error against the contract, and returns the call's outcome. */
  readonly subject: <T>(call: Promise<T>) => Promise<{ value: T } | 'refused' | 'unknown'>;
  /** Resolves once the subject's background cleanups must have finished. */
  readonly calm: () => Promise<void>;
}

export type Scenario = (play: Play) => Promise<void>;
type Way = (zk: Client, path: string, work: z.LockWork<void>, options: z.AclOptions) => unknown;

const HELD_MS = 30;
/** The queues from which the subject has got an item. */
const worked = new Set<string>();
const text = (data: Uint8Array | null | undefined): string => Buffer.from(data ?? []).toString();
const orMissing = <T>(call: Promise<T>): Promise<T | null> =>
  call.catch((error: z.ZooKeeperError) => (error.code === 'NONODE' ? null : Promise.reject(error)));

function isPending(call: Promise<unknown>): () => boolean {
  let isOver = false;
  const end = (): boolean => (isOver = true);
  void call.then(end, end);
  return () => !isOver;
}

/** The peer holds before and after the subject. */
function holding(way: Way, peerWay = way): Scenario {
  return async ({ zk, peer, path, options, peerOptions, deletes, subject }) => {
    const inside = new Set<AbortSignal>();
    const faults: string[] = [];
    let highest = 0n;
    const work: z.LockWork<void> = async (signal, token) => {
      if (signal.aborted) faults.push('work began after the loss');
      // The next holder may be notified of a deletion before the current one.
      if (!deletes && [...inside].some(({ aborted }) => !aborted)) faults.push('two are inside');
      if (!deletes && token <= highest) faults.push('the token is old');
      highest = token;
      inside.add(signal);
      await passes(HELD_MS);
      inside.delete(signal);
    };
    const hold = async (): Promise<void> => {
      try {
        await peerWay(peer, path, work, peerOptions);
      } catch (error) {
        if (!deletes || !(error instanceof z.HoldLostError)) throw error;
      }
    };
    const own = passes(HELD_MS / 2).then(() => way(zk, path, work, options));
    await Promise.all([hold().then(hold), subject(own)]);
    assert.deepEqual(faults, []);
  };
}

const tryLock: Way = async (zk, path, work, options) => {
  for (;;) {
    await using hold = await z.tryLock(zk, path, options);
    if (hold !== null) return await work(hold.signal, hold.token);
    await passes(HELD_MS);
  }
};

/** The subject adds or removes one item. No item may be duplicated or silently lost. */
function queueing(znodes: 'curator' | 'kazoo-locking', use: (play: Play) => Promise<string>) {
  return async (play: Play): Promise<void> => {
    const { peer, path, peerOptions, deletes } = play;
    const isAcked = znodes === 'kazoo-locking';
    const own = play.subject(use(play));
    const isWaiting = isPending(own);
    const all: string[] = [];
    do {
      await passes(HELD_MS);
      all.push(`item ${all.length}`);
      await z.put(peer, path, all.at(-1) ?? '', { ...peerOptions, znodes });
    } while (all.length < 2 || (play.deletes && isWaiting()));
    const outcome = await own;
    await play.calm();
    await z.put(peer, path, 'end', { ...peerOptions, znodes });
    const left: string[] = [];
    while (left.at(-1) !== 'end') left.push(text(await z.take(peer, path, { znodes })));
    assert.equal(new Set(left).size, left.length, 'an item came twice');
    if (deletes) return;
    const done = typeof outcome === 'object' ? outcome.value : null;
    if (done !== null) assert.equal(left.includes(done), done === 'own');
    const lost = all.filter((item) => item !== done && !left.includes(item));
    // An item whose work has run may be acknowledged although the call failed.
    const mayLose = isAcked ? worked.has(path) && done === null : outcome === 'unknown';
    assert.ok(lost.length <= (mayLose ? 1 : 0), `lost: ${lost.join()}`);
  };
}

/** The peer writes 1 to 3, and the subject must eventually see the last value. */
function watching(
  write: (play: Play, value: string) => Promise<unknown>,
  watch: (play: Play) => AsyncIterable<string | null | undefined>,
): Scenario {
  return async (play) => {
    const look = async (): Promise<void> => {
      for await (const value of watch(play)) if (value === '3') return;
      // Only `close` ends the loop quietly.
      await assert.rejects(play.zk.sync(), { code: 'CLOSING' });
    };
    const own = play.subject(look());
    const isWaiting = isPending(own);
    for (let value = 1; value <= 3 || (play.deletes && isWaiting()); value++) {
      await passes(HELD_MS);
      await write(play, String(Math.min(value, 3)));
    }
    await own;
  };
}

async function* mapped<T, U>(source: AsyncIterable<T>, map: (value: T) => U): AsyncIterable<U> {
  for await (const value of source) yield map(value);
}

const setAt = (below: string, json = false) => {
  return ({ peer, path, peerOptions }: Play, value: string) =>
    z.setText(peer, path + below, json ? `{"address":"${value}"}` : value, peerOptions);
};

/** The member must be listed unless its signal is aborted, and be gone after its release. */
function joining(join: (play: Play) => Promise<z.Membership>, below = ''): Scenario {
  return async (play) => {
    const { peer, path } = play;
    const isThere = async (): Promise<boolean> => {
      await peer.sync();
      const { children = [] } = (await orMissing(peer.getChildren(path + below))) ?? {};
      return children.some((name) => /own|party/.test(name));
    };
    const use = async (): Promise<void> => {
      await using membership = await join(play);
      await passes(HELD_MS);
      while (!membership.signal.aborted && !(await isThere())) await passes(HELD_MS);
    };
    await play.subject(use());
    await play.calm();
    assert.equal(await isThere(), false);
  };
}

/** The subject's write is applied once if it succeeded, and at most once otherwise. */
function adding(add: (zk: Client, path: string, by: number, o: z.AclOptions) => Promise<number>) {
  return async ({ zk, peer, path, options, peerOptions, subject, deletes, calm }: Play) => {
    const start = await add(peer, path, 100, peerOptions);
    const [outcome] = await Promise.all([
      subject(add(zk, path, 1, options)),
      add(peer, path, 10, peerOptions),
    ]);
    await calm();
    const own = (await add(peer, path, 100, peerOptions)) - start - 110;
    if (!deletes) assert.ok(own === 1 || (own === 0 && typeof outcome !== 'object'), `${own}`);
  };
}

const together: Scenario = async ({ zk, peer, path, options, peerOptions, subject, deletes }) => {
  const done: [number, number] = [0, 0];
  const faults: string[] = [];
  const over = new AbortController();
  let isDisturbed = deletes;
  let isSubjectDone = false;
  const { sessionId } = zk;
  const rounds = async (client: Client, who: 0 | 1, given: z.AclOptions): Promise<void> => {
    // After a disturbance the two may be in different rounds, and the peer stays as a partner.
    const isNeeded = (): boolean => who === 1 && isDisturbed && !isSubjectDone;
    for (let round = 1; round <= 2 || isNeeded(); round++) {
      const work = async (): Promise<void> => {
        await passes(HELD_MS / (1 + 2 * who));
        done[who]++;
      };
      await z.together(client, path, 2, work, given);
      isDisturbed ||=
        zk.sessionLeftMs <= 0 || zk.sessionId !== sessionId || zk.state !== 'CONNECTED';
      isDisturbed ||= options.signal?.aborted === true;
      if (!isDisturbed && Math.min(...done) < round)
        faults.push(`${who} left round ${round} early`);
    }
  };
  const other = rounds(peer, 1, { ...peerOptions, signal: over.signal });
  other.catch(() => {});
  const outcome = await subject(rounds(zk, 0, options));
  isSubjectDone = true;
  if (typeof outcome === 'object' && !isDisturbed)
    return assert.deepEqual([await other, faults], [undefined, []]);
  over.abort();
  await other.catch((error: Error) => assert.equal(error.name, 'AbortError'));
};

export const SCENARIOS: Readonly<Record<string, Scenario>> = {
  withLock: holding(z.withLock),
  withReadLock: holding(z.withReadLock, z.withLock),
  withWriteLock: holding(z.withWriteLock, z.withReadLock),
  tryLock: holding(tryLock, z.withLock),
  lead: holding((zk, path, work, o) => z.lead(zk, path, work, { ...o, znodes: 'curator-latch' })),
  withLease: holding((zk, path, work, o) => z.withLease(zk, path, 1, work, o)),
  'withLease of kazoo': holding((zk, path, work, o) =>
    z.withLease(zk, path, 1, work, { ...o, znodes: 'kazoo' }),
  ),
  put: queueing('curator', ({ zk, path, options }) =>
    z.put(zk, path, 'own', options).then(() => 'own'),
  ),
  take: queueing('curator', ({ zk, path, options }) => z.take(zk, path, options).then(text)),
  enqueue: queueing('kazoo-locking', ({ zk, path, options }) =>
    z.enqueue(zk, path, 'own', options).then(() => 'own'),
  ),
  withItem: queueing('kazoo-locking', ({ zk, path, options }) =>
    z.withItem(zk, path, (data) => worked.add(path) && text(data), options),
  ),
  count: adding(z.count),
  updateJson: adding((zk, path, by, o) => z.updateJson<number>(zk, path, (n = 0) => n + by, o)),
  join: joining(({ zk, path, options }) => z.join(zk, path, 'own', 'data', options)),
  'join of kazoo': joining(({ zk, path, options }) =>
    z.join(zk, path, 'own', null, { ...options, znodes: 'kazoo-party' }),
  ),
  register: joining(
    ({ zk, path, options }) =>
      z.register(zk, path, { name: 's', id: 'own', address: 'a' }, options),
    '/s',
  ),
  watchValue: watching(setAt(''), ({ zk, path, options }) =>
    z.watchValue(zk, path, String, options),
  ),
  watchTree: watching(setAt('/a/b'), ({ zk, path, options }) =>
    mapped(z.watchTree(zk, path, options), (tree) => text(tree.get(`${path}/a/b`))),
  ),
  members: watching(setAt('/a'), ({ zk, path, options }) =>
    mapped(z.members(zk, path, options), (all) => text(all.get('a'))),
  ),
  discover: watching(setAt('/s/a', true), ({ zk, path, options }) =>
    mapped(z.discover(zk, path, 's', options), ([first]) => first?.address),
  ),
  watchLeader: watching(setAt('/a-lock-0000000000'), ({ zk, path, options }) =>
    z.watchLeader(zk, path, options),
  ),
  together,
  passBarrier: async ({ zk, peer, path, options, peerOptions, subject, deletes }) => {
    await z.setBarrier(peer, `${path}/gate`, peerOptions);
    let isLifted = deletes;
    const lift = passes(HELD_MS).then(() => {
      isLifted = true;
      return z.liftBarrier(peer, `${path}/gate`);
    });
    const pass = z.passBarrier(zk, `${path}/gate`, options).then(() => assert.ok(isLifted));
    await Promise.all([subject(pass), lift]);
  },
  'setBarrier and liftBarrier': async ({ zk, peer, path, options, subject, deletes }) => {
    const gate = `${path}/gate`;
    const isSet = (): Promise<boolean> => peer.sync().then(async () => !!(await peer.exists(gate)));
    const use = async (): Promise<void> => {
      await z.setBarrier(zk, gate, options);
      assert.ok(deletes || (await isSet()));
      await z.liftBarrier(zk, gate, options);
      assert.ok(!(await isSet()));
    };
    await subject(use());
  },
  'setJson, getJson and deleteRecursive': async ({ zk, peer, path, options, subject, deletes }) => {
    const use = async (): Promise<void> => {
      await z.setJson(zk, `${path}/a/b`, [1], options);
      const value = await z.getJson(zk, `${path}/a/b`, options);
      if (!deletes) assert.deepEqual(value, [1]);
      await z.deleteRecursive(zk, `${path}/a`, options);
      await peer.sync();
      assert.equal(await peer.exists(`${path}/a`), null);
    };
    await subject(use());
  },
};
