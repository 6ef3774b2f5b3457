/** The loads of the scenarios. All are paced, so that they leave the machine mostly idle. */

import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ZooKeeperClient } from '@zabra/client';
import { type Clients, LONG_SESSION_MS, SHORT_SESSION_MS } from './clients.ts';

const PROBE_PERIOD_MS = 100;
const PROBE_CREATE_BYTES = 50;
/** A burst lasts 1.6 s, at 22 MB/s. */
const BURST = { periodMs: 4000, writeCount: 40, gapMs: 40, bytes: 900_000 };
const WATCHES = { znodeCount: 500, sessionsPerMember: 4, periodMs: 200, changeCount: 10 };

/** Sets up a load, and returns the function that starts it. */
type Load = Promise<() => void>;

/** Three sessions, for small creates, one-byte updates and reads. */
export async function probes(clients: Clients): Load {
  const [creator, updater, reader] = await Promise.all([
    clients.connect(LONG_SESSION_MS),
    clients.connect(SHORT_SESSION_MS),
    clients.connect(SHORT_SESSION_MS),
  ]);
  const data = randomBytes(PROBE_CREATE_BYTES);
  const repeat = (send: () => Promise<unknown>, bytes: number) =>
    clients.every(PROBE_PERIOD_MS, () => clients.request(send, bytes, SHORT_SESSION_MS));
  // The first update creates its znode, so that a refusal is recorded like any other.
  let path: string | null = null;
  const update = async () => {
    path ??= await updater.create('/updated-', '', { sequential: true });
    await updater.setData(path, 'x');
  };
  return () => {
    const create = () => creator.create('/probe-', data, { sequential: true });
    clients.pipeline(PROBE_PERIOD_MS, create, data.length);
    repeat(update, 1);
    repeat(() => reader.getData(path ?? '/'), 0);
  };
}

/** One session that sends `writeCount` updates in each period, without waiting for replies. */
export async function updates(
  clients: Clients,
  { periodMs, writeCount, gapMs, bytes } = BURST,
): Load {
  const zk = await clients.connect(LONG_SESSION_MS);
  const path = await zk.create('/large-', '', { sequential: true });
  const data = randomBytes(bytes);
  const write = async (_: unknown, index: number): Promise<void> => {
    if (index > 0) await sleep(index * gapMs);
    await clients.request(() => zk.setData(path, data), bytes);
  };
  return () =>
    clients.every(periodMs, () => Promise.all(Array.from({ length: writeCount }, write)));
}

/** A watcher's stall lasts from the first attempt of a change until its event arrives. */
async function watches(writer: Clients, everyone: readonly Clients[]): Load {
  const { znodeCount, sessionsPerMember, periodMs, changeCount } = WATCHES;
  const paths = Array.from({ length: znodeCount }, (_, index) => `/watched-${index}`);
  const changedMs = new Map<string, number>();
  const zk = await writer.connect(LONG_SESSION_MS);
  await zk.multi(paths.map((path) => ({ op: 'create', path })));
  const keepWatching = (clients: Clients, watcher: ZooKeeperClient, path: string) => {
    const read = () => clients.request(() => watcher.exists(path, { watch }));
    const watch = (): void => {
      clients.noteWaitSince(changedMs.get(path) ?? performance.now());
      void read();
    };
    return read();
  };
  const sessions = everyone.flatMap((clients) => Array<Clients>(sessionsPerMember).fill(clients));
  await Promise.all(
    sessions.map(async (clients) => {
      const watcher = await clients.connect(LONG_SESSION_MS);
      await Promise.all(paths.map((path) => keepWatching(clients, watcher, path)));
    }),
  );
  const change = (): Promise<void> => {
    const changed = paths.splice(0, changeCount);
    paths.push(...changed);
    for (const path of changed) changedMs.set(path, performance.now());
    const ops = changed.map((path) => ({ op: 'setData' as const, path, data: 'x' }));
    return writer.request(() => zk.multi(ops), changeCount);
  };
  return () => writer.every(periodMs, change);
}

/** What each workload adds to the probes on every member. `writer` is on a healthy member. */
export const WORKLOADS = {
  light: () => [],
  bursts: (writer) => [updates(writer)],
  watches: (writer, everyone) => [watches(writer, everyone)],
} satisfies Record<string, (writer: Clients, everyone: readonly Clients[]) => Load[]>;

export type WorkloadName = keyof typeof WORKLOADS;
