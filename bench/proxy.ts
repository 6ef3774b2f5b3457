/**
 * Measures what `zabra proxy` costs: the latency that it adds to a read, its CPU time for each
 * request, its memory, and the pause of a move without and with many watches.
 *
 *   npm run bench -- proxy
 *     --rounds N (3)          each figure is the median of these, with the range
 *     --watches N (100000)
 */

import { readFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { connect, type ZooKeeperClient } from '@zabra/client';
import { TestEnsemble } from '../test/integration/process/ensemble.ts';
import { ProxyProcess } from '../test/integration/process/proxy-process.ts';
import type { ServerProcess } from '../test/integration/process/server-process.ts';
import { median, numberOf } from './figures.ts';
import { usageOf } from './process-usage.ts';

const PATH = '/read';
const SERIAL_COUNT = 5000;
const PIPELINED_COUNT = 100_000;
const IN_FLIGHT = 50;

const { values } = parseArgs({
  options: {
    rounds: { type: 'string', default: '3' },
    watches: { type: 'string', default: '100000' },
  },
});
const roundCount = numberOf('--rounds', values.rounds, 1);
const watchCount = numberOf('--watches', values.watches, 1);
const figures = new Map<string, number[]>();

function record(name: string, value: number): void {
  figures.set(name, [...(figures.get(name) ?? []), value]);
}

async function medianLatencyMs(zk: ZooKeeperClient): Promise<number> {
  const latencies: number[] = [];
  while (latencies.length < SERIAL_COUNT) {
    const startMs = performance.now();
    await zk.getData(PATH);
    latencies.push(performance.now() - startMs);
  }
  return median(latencies);
}

async function pipeline(count: number, call: (index: number) => Promise<unknown>): Promise<void> {
  let next = 0;
  const work = async (): Promise<void> => {
    while (next < count) await call(next++);
  };
  await Promise.all(Array.from({ length: IN_FLIGHT }, work));
}

/** The member that has the proxy's only connection. */
async function memberOf(proxy: ProxyProcess, { servers }: TestEnsemble): Promise<ServerProcess> {
  return servers[(await proxy.metric('member_connections')).indexOf(1)] as ServerProcess;
}

async function pauseOfMoveMs(proxy: ProxyProcess, ensemble: TestEnsemble): Promise<number> {
  const member = await memberOf(proxy, ensemble);
  const [before = 0] = await proxy.metric('pause_seconds_total');
  await member.end('SIGTERM');
  const [after = 0] = await proxy.metric('pause_seconds_total');
  const [lostCount] = await proxy.metric('disconnections_total');
  if (lostCount !== 0) throw new Error(`The connection did not move:\n${proxy.log}`);
  member.start();
  await member.waitUntilServing();
  return (after - before) * 1000;
}

async function measure(ensemble: TestEnsemble): Promise<void> {
  await using proxy = await ProxyProcess.start(ensemble.connectString);
  await using zk = await connect(proxy.connectString);
  await using direct = await connect(`127.0.0.1:${(await memberOf(proxy, ensemble)).clientPort}`);
  const cpuUs = (): number => usageOf([proxy.pid]).processorUs;
  for (const client of [direct, zk]) await medianLatencyMs(client);
  const directMs = await medianLatencyMs(direct);
  const startUs = cpuUs();
  record('added latency of a read, ms', (await medianLatencyMs(zk)) - directMs);
  record('latency without the proxy, ms', directMs);
  const serialUs = cpuUs();
  record('CPU time for a request, one in flight, µs', (serialUs - startUs) / SERIAL_COUNT);
  await pipeline(PIPELINED_COUNT, () => zk.getData(PATH));
  record(
    `CPU time for a request, ${IN_FLIGHT} in flight, µs`,
    (cpuUs() - serialUs) / PIPELINED_COUNT,
  );
  record('pause of a move, ms', await pauseOfMoveMs(proxy, ensemble));
  const watch = (): void => undefined;
  await pipeline(watchCount, (index) => zk.exists(`/watched/znode-${index}`, { watch }));
  record(`pause of a move with ${watchCount} watches, ms`, await pauseOfMoveMs(proxy, ensemble));
  const [, peakKib] =
    /VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${proxy.pid}/status`, 'utf8')) ?? [];
  record('peak resident memory, MiB', Number(peakKib) / 1024);
}

await TestEnsemble.run({ kinds: ['zabra', 'zabra', 'zabra'] }, async (ensemble) => {
  await ensemble.start();
  const zk = await connect(ensemble.connectString);
  await zk.create(PATH, new Uint8Array(1024));
  await zk.close();
  for (let round = 1; round <= roundCount; round++) {
    process.stderr.write(`Round ${round} of ${roundCount}\n`);
    await measure(ensemble);
  }
});
for (const [name, all] of figures) {
  const [middle, least, most] = [median(all), Math.min(...all), Math.max(...all)].map((value) =>
    Number(value.toPrecision(3)),
  );
  console.log(`${name}: ${middle} (${least} to ${most})`);
}
