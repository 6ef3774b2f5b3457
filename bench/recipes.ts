/**
 * The recipes benchmark: what one change or one call costs, at full size and at a tenth of it, on a
 * standalone server. Exits with 1 if a limit is missed.
 *
 *   npm run bench -- recipes
 */

import * as z from '@zabra/client';
import { TestEnsemble } from '../test/integration/process/ensemble.ts';
import { median } from './figures.ts';

const SAMPLES = 300;
const FILL_BATCH = 1000;
const DATA = new Uint8Array(20);

const times = <T>(count: number, make: (index: number) => T): T[] =>
  Array.from({ length: count }, (_, index) => make(index));

function report(what: string, value: number, limit = Number.POSITIVE_INFINITY): void {
  const verdict = Number.isFinite(limit) ? `limit ${limit}${value > limit ? ', MISSED' : ''}` : '';
  console.log(what.padEnd(60), String(Number(value.toFixed(2))).padStart(8), '', verdict);
  if (value > limit) process.exitCode = 1;
}

async function fill(zk: z.ZooKeeperClient, prefix: string, count: number): Promise<string[]> {
  await z.ensurePath(zk, prefix.slice(0, prefix.lastIndexOf('/')));
  const op = { op: 'create', path: prefix, data: DATA, sequential: true } as const;
  const paths: string[] = [];
  while (paths.length < count) {
    const made = await zk.multi(times(Math.min(FILL_BATCH, count - paths.length), () => op));
    paths.push(...made.map(({ path }) => path));
  }
  return paths;
}

/** Creates, changes and deletes a child in turn. */
function change(zk: z.ZooKeeperClient, path: string, sample: number): Promise<unknown> {
  if (sample % 3 === 0) return zk.create(`${path}/new`);
  return sample % 3 === 1 ? zk.setData(`${path}/new`, DATA) : zk.delete(`${path}/new`);
}

async function members(servers: string, writer: z.ZooKeeperClient, size: number): Promise<void> {
  await using zk = await z.connect(servers);
  const path = `/members-${size}`;
  await fill(writer, `${path}/m`, size);
  const loop = z.members(zk, path);
  await loop.next();
  let [requests, most] = [0, 0];
  for (const name of ['getData', 'getChildren', 'exists', 'sync', 'removeWatches'] as const) {
    const method = zk[name].bind(zk) as (...args: unknown[]) => unknown;
    Object.assign(zk, { [name]: (...args: unknown[]) => ++requests && method(...args) });
  }
  for (let sample = 0; sample < SAMPLES; sample++) {
    requests = 0;
    await Promise.all([change(writer, path, sample), loop.next()]);
    most = Math.max(most, requests);
  }
  report(`members of ${size}: most requests for a change`, most, 5);
  await loop.return();
}

function usedMib(): number {
  for (let pass = 0; pass < 2; pass++) globalThis.gc?.();
  const { heapUsed, external } = process.memoryUsage();
  return (heapUsed + external) / 2 ** 20;
}

async function tree(servers: string, writer: z.ZooKeeperClient, size: number): Promise<void> {
  const path = `/tree-${size}`;
  await fill(writer, `${path}/z`, size);
  // A separate scope, so that no object from the first measurement is live during the second.
  const measure = async (isCopied: boolean): Promise<void> => {
    await using zk = await z.connect(servers);
    const what = `watchTree of ${size}${isCopied ? ', copies' : ', changes'}`;
    const beforeMib = usedMib();
    const loop = isCopied ? z.watchTree(zk, path) : z.watchTree(zk, path, { changes: true });
    const first = await loop.next();
    report(`${what}: MiB`, usedMib() - beforeMib, first.done === true ? 0 : 100);
    const samples: number[] = [];
    for (let sample = 0; sample < (isCopied ? SAMPLES / 10 : SAMPLES); sample++) {
      await change(writer, path, sample);
      const startMs = performance.now();
      await loop.next();
      samples.push(performance.now() - startMs);
    }
    report(`${what}: median ms for an event`, median(samples), isCopied ? undefined : 1);
    await loop.return();
  };
  await measure(false);
  await measure(true);
}

async function crowd(servers: string, observer: z.ZooKeeperClient, size: number): Promise<void> {
  const clients = await Promise.all(times(size, () => z.connect(servers)));
  const zxid = (): Promise<bigint> => observer.sync().then(() => observer.lastZxid);
  const measure = async (what: string, call: (zk: z.ZooKeeperClient) => Promise<unknown>) => {
    const [before, startMs] = [await zxid(), performance.now()];
    await Promise.all(clients.map(call));
    const seconds = ((performance.now() - startMs) / 1000).toFixed(1);
    report(
      `${size} ${what} (${seconds} s): transactions`,
      Number((await zxid()) - before),
      5 * size,
    );
  };
  await measure('increments by one client', () => z.count(observer, `/one-${size}`));
  await measure('increments by separate clients', (zk) => z.count(zk, `/each-${size}`));
  await fill(observer, `/herd-${size}/qn-`, size);
  await measure('takes by separate clients', (zk) => z.take(zk, `/herd-${size}`));
  await Promise.all(clients.map((zk) => zk.close()));
}

/** Alternates between two queues, so that both see the same noise. The first listing is timed. */
async function take(zk: z.ZooKeeperClient, size: number): Promise<void> {
  const queues = [500, size].map((length) => ({ length, path: `/q-${size}-${length}`, ms: 0 }));
  for (const { path, length } of queues) await fill(zk, `${path}/qn-`, length);
  for (let sample = 0; sample < SAMPLES; sample++) {
    for (const queue of queues) {
      const startMs = performance.now();
      await z.take(zk, queue.path);
      queue.ms += performance.now() - startMs;
      await z.put(zk, queue.path, DATA);
    }
  }
  const [short = 0, long = 0] = queues.map(({ ms }) => ms);
  report(
    `take from ${size}, as a ratio to 500 (${(short / SAMPLES).toFixed(2)} ms)`,
    long / short,
    2,
  );
}

await TestEnsemble.run({ kinds: ['zabra'], extra: ['maxClientCnxns=0'] }, async (ensemble) => {
  await ensemble.start();
  const servers = ensemble.connectString;
  await using zk = await z.connect(servers);
  for (const scale of [0.1, 1]) {
    await members(servers, zk, 500 * scale);
    await tree(servers, zk, 100_000 * scale);
    await crowd(servers, zk, 300 * scale);
    await take(zk, 50_000 * scale);
  }
});
