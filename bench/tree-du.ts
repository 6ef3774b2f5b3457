/**
 * Measures `zabra tree du` beside `zabra tree export` on one server: the time, the lines of
 * progress, the peak memory, and the p99 of a neighbour that sends 2,000 requests a second. It also
 * runs `du` on a tenth of the tree, to show how its memory grows. It fails if `du` prints no
 * progress in a long run, or if it raises the p99 more than the export does.
 *
 *   npm run bench -- tree-du --znodes N (1000000) --rounds N (5)
 */

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { connect } from '@zabra/client';
import { TestEnsemble } from '../test/integration/process/ensemble.ts';
import { ZABRA } from '../test/integration/process/proxy-process.ts';
import { BulkWriter, multisOf } from './bulk-writer.ts';
import { median, numberOf, quantile } from './figures.ts';
import { PacedLoad } from './paced-load.ts';

const TEAM_COUNT = 10;
const PARENTS_PER_TEAM = 10;
const REQUESTS_PER_SECOND = 2000;
const QUIET_MS = 3000;
/** A command first reports its progress after two seconds of work. */
const PROGRESS_DUE_MS = 4000;

const { values } = parseArgs({
  options: {
    znodes: { type: 'string', default: '1000000' },
    rounds: { type: 'string', default: '5' },
  },
});
const rounds = numberOf('--rounds', values.rounds, 1);
const parentCount = TEAM_COUNT * PARENTS_PER_TEAM;
const childCount = Math.ceil(numberOf('--znodes', values.znodes, parentCount) / parentCount);
const loadPaths = Array.from({ length: 10 }, (_, n) => `/load/${n}`);

interface Run {
  readonly elapsedMs: number;
  readonly progressCount: number;
  readonly peakMib: number;
  readonly p99Ms: number;
}

async function fill(port: number): Promise<void> {
  await using zk = await connect(`127.0.0.1:${port}`);
  const writer = await BulkWriter.open(port);
  for (const path of ['/load', ...loadPaths, '/teams']) await zk.create(path);
  for (let team = 0; team < TEAM_COUNT; team++) {
    await zk.create(`/teams/${team}`);
    for (let index = 0; index < PARENTS_PER_TEAM; index++) {
      const parent = await zk.create(`/teams/${team}/${index}`);
      await writer.send(multisOf('create', `${parent}/child-`, childCount));
    }
  }
  writer.close();
}

function peakMibOf(pid: number): number {
  try {
    const status = readFileSync(`/proc/${pid}/status`, 'utf8');
    return Number(/VmHWM:\s*(\d+)/.exec(status)?.[1] ?? 0) / 1024;
  } catch {
    return 0;
  }
}

async function measure(load: PacedLoad, verb: string, location: string): Promise<Run> {
  const [command = '', ...args] = [...ZABRA, 'tree', verb, location];
  load.forget();
  const startMs = performance.now();
  const child = spawn(command, args, { stdio: ['ignore', 'ignore', 'pipe'] });
  let [messages, peakMib] = ['', 0];
  child.stderr.on('data', (chunk) => (messages += chunk));
  const timer = setInterval(() => (peakMib = Math.max(peakMib, peakMibOf(child.pid ?? 0))), 50);
  const [code] = await once(child, 'close');
  clearInterval(timer);
  assert.equal(code, 0, messages);
  const elapsedMs = performance.now() - startMs;
  const progressCount = messages.match(/ znodes, .* MiB in /g)?.length ?? 0;
  return { elapsedMs, progressCount, peakMib, p99Ms: quantile(load.latenciesMs, 0.99) };
}

/** Prints the medians, and returns them. */
function report(name: string, runs: readonly Run[]): Run {
  const of = (key: keyof Run): number => median(runs.map((run) => run[key]));
  const [elapsedMs, progressCount] = [of('elapsedMs'), of('progressCount')];
  const [peakMib, p99Ms] = [of('peakMib'), of('p99Ms')];
  const each = runs.map((run) => run.p99Ms.toFixed(2)).join(', ');
  console.log(
    `${name}: ${(elapsedMs / 1000).toFixed(1)} s, ${progressCount} lines of progress, peak ` +
      `${Math.round(peakMib)} MiB, neighbour's p99 ${p99Ms.toFixed(2)} ms (${each})`,
  );
  return { elapsedMs, progressCount, peakMib, p99Ms };
}

await TestEnsemble.run({ kinds: ['zabra'] }, async (ensemble) => {
  await ensemble.start();
  const port = ensemble.servers[0]?.clientPort ?? 0;
  await fill(port);
  const load = await PacedLoad.open(port, loadPaths);
  const sending = load.run(REQUESTS_PER_SECOND);
  const root = `${ensemble.connectString}/teams`;
  const tenth = await measure(load, 'du', `${root}/0`);
  const quietP99s: number[] = [];
  const runs = { du: [] as Run[], export: [] as Run[] };
  for (let round = 0; round < rounds; round++) {
    load.forget();
    await sleep(QUIET_MS);
    quietP99s.push(quantile(load.latenciesMs, 0.99));
    const verbs = round % 2 === 0 ? (['du', 'export'] as const) : (['export', 'du'] as const);
    for (const verb of verbs) runs[verb].push(await measure(load, verb, root));
  }
  load.stop();
  await sending;
  console.log(`${childCount * parentCount} znodes; quiet p99 ${median(quietP99s).toFixed(2)} ms`);
  report('du of a tenth', [tenth]);
  const [du, exported] = [report('du', runs.du), report('export', runs.export)];
  const misses = [
    ...(du.elapsedMs > PROGRESS_DUE_MS && du.progressCount === 0 ? ['du shows no progress'] : []),
    ...(du.p99Ms > exported.p99Ms ? ['du raises the p99 more than the export'] : []),
  ];
  for (const miss of misses) console.log(`MISSED: ${miss}`);
  if (misses.length > 0) process.exitCode = 1;
});
