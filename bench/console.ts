/**
 * The console benchmark, on three servers: the clients' p99 with and without an open console, the
 * time until the first page of 300,000 children shows, and the console's memory on a large tree.
 * It fails if a target is missed.
 *
 *   npm run bench -- console --rounds N (9) --znodes N (3000000; 0 measures only latency)
 *     --shared: the console and its visitor compete with the servers for the CPU
 */

import { execFileSync, fork } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { connect } from '@zabra/client';
import { launchBrowser, openPage } from '../test/integration/console/browser.ts';
import { ConsoleProcess } from '../test/integration/console/console-process.ts';
import { PATIENT, TestEnsemble } from '../test/integration/process/ensemble.ts';
import { BulkWriter, multisOf } from './bulk-writer.ts';
import { median, medianInterval, numberOf, quantile } from './figures.ts';
import { PacedLoad } from './paced-load.ts';

const CHILD_COUNT = 300_000;
const REQUESTS_PER_SECOND = 4000;
/** Matches the interval at which the console polls the members. */
const SLICE_MS = 2000;
/** Enough slices for the console to make each of its periodic requests. */
const SLICES_PER_ROUND = 5;
const TARGETS = { p99Ratio: 1.1, firstPageMs: 1000, peakMib: 400 };

const { values } = parseArgs({
  options: {
    shared: { type: 'boolean' },
    rounds: { type: 'string', default: '9' },
    znodes: { type: 'string', default: '3000000' },
  },
});
const rounds = numberOf('--rounds', values.rounds, 6);
const parents = Array.from(
  { length: Math.ceil(numberOf('--znodes', values.znodes, 0) / CHILD_COUNT) },
  (_, n) => `/p${n}`,
);
const paths = Array.from({ length: 20 }, (_, n) => `/load/${n}`);

function report(target: keyof typeof TARGETS, figure: number, text: string): void {
  const isMet = figure < TARGETS[target];
  console.log(`${text}; target ${TARGETS[target]}${isMet ? '' : ': MISSED'}`);
  if (!isMet) process.exitCode = 1;
}

async function measureLatency(ensemble: TestEnsemble, running: ConsoleProcess) {
  const load = await PacedLoad.open(ensemble.servers[0]?.clientPort ?? 0, paths);
  const sending = load.run(REQUESTS_PER_SECOND);
  const visitor = fork(new URL('console-visitor.js', import.meta.url), [running.url.href]);
  const latenciesOf = async (slice: number, isOpen: boolean): Promise<number[]> => {
    load.forget();
    process.kill(running.pid, isOpen ? 'SIGCONT' : 'SIGSTOP');
    await Promise.all([sleep(SLICE_MS), isOpen && visitor.send(slice) && once(visitor, 'message')]);
    return load.latenciesMs;
  };
  // Alternating after each slice exposes both sides to the same changes in the machine's speed.
  const runRound = async (): Promise<number[][][]> => {
    const [without, withConsole]: [number[][], number[][]] = [[], []];
    for (let slice = 0; slice < SLICES_PER_ROUND; slice++) {
      without.push(await latenciesOf(slice, false));
      withConsole.push(await latenciesOf(slice, true));
    }
    return [without, withConsole];
  };
  await runRound();
  // The console and its visitor normally run on other machines, so give them only idle CPU time.
  for (const pid of values.shared ? [] : [running.pid, visitor.pid]) {
    execFileSync('chrt', ['--idle', '--all-tasks', '--pid', '0', String(pid)]);
  }
  const samples: number[][][][] = [];
  for (let round = 0; round < rounds; round++) samples.push(await runRound());
  visitor.kill();
  load.stop();
  await sending;
  // Sorting while the load runs would stall it, and add to the latencies of the next slice.
  const p99Of = (slices: number[][] = []): number => quantile(slices.flat(), 0.99);
  const pairs = samples.map(([without, open]) => [p99Of(without), p99Of(open)] as const);
  const ratios = pairs.map(([without, withConsole]) => withConsole / without);
  const interval = medianInterval(ratios).map((bound) => bound.toFixed(2));
  const ratio = median(ratios).toFixed(2);
  const base = median(pairs.map(([without]) => without)).toFixed(2);
  report(
    'p99Ratio',
    median(ratios),
    `p99 with an open console: ${ratio} (95%: ${interval.join(' to ')}) of ${base} ms`,
  );
}

async function measureFirstPages({ url }: ConsoleProcess): Promise<void> {
  const browser = await launchBrowser();
  const page = await openPage(browser, url, '/tree');
  const times: number[] = [];
  for (const parent of parents) {
    await page.goto(`${url.origin}/#/tree`);
    const link = page.getByRole('link', { name: `${parent.slice(1)} ` });
    await link.waitFor();
    const startMs = performance.now();
    await link.click();
    await page.getByText('1–100 of 300,000').waitFor();
    times.push(Math.round(performance.now() - startMs));
  }
  await browser.close();
  const range = `${Math.min(...times)} to ${Math.max(...times)}`;
  report(
    'firstPageMs',
    median(times),
    `first page of 300,000 children: ${median(times)} ms (${range})`,
  );
}

async function measureLargeTree(ensemble: TestEnsemble, running: ConsoleProcess): Promise<void> {
  if (parents.length === 0) return;
  const writer = await BulkWriter.open(ensemble.servers[0]?.clientPort ?? 0);
  for (const parent of parents)
    await writer.send(multisOf('create', `${parent}/child-`, CHILD_COUNT));
  writer.close();
  await measureFirstPages(running);
  const query = { path: '/', text: 'absent', inValues: true };
  const { searchedCount } = await (await running.visitor()).call('search', query);
  const status = readFileSync(`/proc/${running.pid}/status`, 'utf8');
  const peakMib = Math.round(Number(/VmHWM:\s*(\d+)/.exec(status)?.[1]) / 1024);
  report(
    'peakMib',
    peakMib,
    `peak memory after listing all znodes and searching ${searchedCount}: ${peakMib} MiB`,
  );
}

await TestEnsemble.run({ kinds: ['zabra', 'zabra', 'zabra'], extra: PATIENT }, async (ensemble) => {
  await ensemble.start();
  const zk = await connect(ensemble.connectString);
  for (const path of ['/load', ...paths, ...parents]) await zk.create(path);
  await zk.close();
  for (const measure of [measureLatency, measureLargeTree]) {
    const running = await ConsoleProcess.start([ensemble.connectString]);
    try {
      await measure(ensemble, running);
    } finally {
      process.kill(running.pid, 'SIGCONT');
      await running.stop();
    }
  }
});
