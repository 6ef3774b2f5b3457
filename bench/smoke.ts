/**
 * A performance smoke test: a few seconds of load on an ensemble of three. Its thresholds are loose
 * enough for a busy machine, but catch a tenfold regression. The servers and the load share the
 * machine, so the figures are not benchmark results.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '@zabra/client';
import type { TestEnsemble } from '../test/integration/process/ensemble.ts';
import { type BenchShape, FULL_SHAPES, pathOf } from './shapes.ts';
import { Side } from './side.ts';

const WARM_UP_MS = 1000;
const SLICE_MS = 2000;

interface Floor {
  readonly name: string;
  readonly unit: string;
  /** A minimum for rates, or a maximum for times. */
  readonly bound: number;
  readonly atLeast: boolean;
}

const START: Floor = { name: 'start to serving', unit: 'ms', bound: 5000, atLeast: false };
const FAILOVER: Floor = { name: 'leader killed to write', unit: 'ms', bound: 4000, atLeast: false };
const ONE_WRITE: Floor = { name: 'one writer, median', unit: 'ms', bound: 25, atLeast: false };
/** Minimum operations per second, by workload name. */
const RATES: readonly (readonly [string, number])[] = [
  ['reads 12 x 50, 1 KiB', 15_000],
  ['writes 12 x 50, 1 KiB', 3000],
  ['reads 60 x 1, 1 KiB', 3000],
  ['writes 60 x 1, 1 KiB', 1000],
];

let passed = 0;
let failed = 0;

function evaluate({ name, unit, bound, atLeast }: Floor, figure: number): void {
  const good = atLeast ? figure >= bound : figure <= bound;
  if (good) passed++;
  else failed++;
  const wanted = `${atLeast ? 'at least' : 'at most'} ${bound}`;
  const shown = figure < 100 ? figure.toFixed(2) : figure.toFixed(0);
  console.log(`${good ? 'ok    ' : 'not ok'} ${name}: ${shown} ${unit}, expected ${wanted}`);
}

function shapeOf(name: string): BenchShape {
  const found = FULL_SHAPES.find((shape) => shape.name === name && shape.servers === 3);
  if (found === undefined) throw new Error(`Unknown workload "${name}"`);
  return found;
}

/** Returns the time in ms from the leader's exit to the next successful write. */
async function failover(ensemble: TestEnsemble): Promise<number> {
  const client = await connect(ensemble.connectString);
  const leader = await ensemble.leader();
  const started = performance.now();
  await leader.end('SIGKILL');
  let written = false;
  while (!written && performance.now() - started < 2 * FAILOVER.bound) {
    written = await client.setData(pathOf(0), 'after').then(
      () => true,
      () => false,
    );
    if (!written) await sleep(5);
  }
  const tookMs = performance.now() - started;
  await client.close();
  return written ? tookMs : Number.POSITIVE_INFINITY;
}

async function run(side: Side<TestEnsemble>): Promise<void> {
  for (const [name, bound] of RATES) {
    const shape = shapeOf(name);
    await side.connect(shape.connections);
    await side.run(shape, WARM_UP_MS);
    const { perSecond } = await side.run(shape, SLICE_MS);
    evaluate({ name, unit: '/s', bound, atLeast: true }, perSecond);
    side.disconnect();
  }
  const alone = shapeOf('writes 1 x 1, 1 KiB');
  await side.connect(alone.connections);
  evaluate(ONE_WRITE, (await side.run(alone, SLICE_MS)).p50Ms);
  side.disconnect();
  evaluate(FAILOVER, await failover(side.ensemble));
}

const startedMs = performance.now();
const three = await Side.start('zabra', 3);
evaluate(START, performance.now() - startedMs);
let broken = false;
try {
  await run(three);
} catch (error) {
  broken = true;
  failed++;
  console.error(error);
}
await three.ensemble.end(broken);
console.log(`${passed} passed, ${failed} failed`);
process.exitCode = failed === 0 ? 0 : 1;
