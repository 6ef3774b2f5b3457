/**
 * The scrub benchmark: write latency of three servers while all of them scrub, as a ratio to the
 * same servers while the scrub is paused. A second paused slice in each round shows the noise.
 *
 *   npm run bench -- scrub --rounds N (90) --rate BYTES (the server's default)
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { PATIENT, TestEnsemble } from '../test/integration/process/ensemble.ts';
import { median, medianInterval, numberOf } from './figures.ts';
import { usageOf } from './process-usage.ts';
import { PAUSE_SIGNAL, RESUME_SIGNAL } from './scrub-switch.ts';
import { type BenchShape, FULL_SHAPES } from './shapes.ts';
import { Side } from './side.ts';

const SLICE_MS = 500;
/** Time for the signal to arrive and for a read in flight to complete. */
const SWITCH_MS = 20;
/** Duration of the warm-up, which writes more log than the scrub can read during the benchmark. */
const FILL_MS = 10_000;
const SHAPES = FULL_SHAPES.filter(
  ({ name, servers }) => servers === 3 && / x 1, /.test(name) && name.startsWith('writes'),
);
const MODES = ['paused', 'scrubbing', 'control'] as const;
type Mode = (typeof MODES)[number];

interface Sample {
  readonly p99Ms: number;
  /** One server's read rate from the physical disk. */
  readonly readMibPerSecond: number;
}

const { values } = parseArgs({
  options: { rounds: { type: 'string', default: '90' }, rate: { type: 'string' } },
});
const rounds = numberOf('rounds', values.rounds, 6);

async function start(): Promise<Side<TestEnsemble>> {
  const extra = [...PATIENT, 'snapCount=100000000', 'zabra.scrubIntervalMs=100'];
  if (values.rate !== undefined) extra.push(`zabra.scrubBytesPerSecond=${values.rate}`);
  const ensemble = await TestEnsemble.create({
    kinds: ['zabra', 'zabra', 'zabra'],
    extra,
    environment: { NODE_OPTIONS: `--import=${new URL('scrub-switch.js', import.meta.url)}` },
  });
  await ensemble.start();
  return await Side.of(ensemble);
}

async function sample(side: Side, shape: BenchShape, mode: Mode): Promise<Sample> {
  const pids = side.ensemble.servers.map(({ pid }) => pid);
  for (const pid of pids) process.kill(pid, mode === 'scrubbing' ? RESUME_SIGNAL : PAUSE_SIGNAL);
  await sleep(SWITCH_MS);
  const before = usageOf(pids).readBytes;
  const { p99Ms } = await side.run(shape, SLICE_MS);
  const readMib = (usageOf(pids).readBytes - before) / pids.length / (1 << 20);
  return { p99Ms, readMibPerSecond: (readMib * 1000) / SLICE_MS };
}

function report(samples: readonly Sample[], base: readonly Sample[]): string {
  const ratios = samples.map(({ p99Ms }, round) => p99Ms / (base[round] as Sample).p99Ms);
  const interval = medianInterval(ratios).map((ratio) => ratio.toFixed(2));
  const read = median(samples.map(({ readMibPerSecond }) => readMibPerSecond)).toFixed(2);
  return `${median(ratios).toFixed(2)} (95%: ${interval.join(' to ')}), reading ${read} MiB/s`;
}

for (const shape of SHAPES) {
  const side = await start();
  try {
    await side.connect(shape.connections);
    await side.run(shape, FILL_MS);
    const samples: Record<Mode, Sample[]> = { paused: [], scrubbing: [], control: [] };
    for (let round = 0; round < rounds; round++) {
      // Cycle through all six orders, because work left by one slice slows down the next.
      const order = MODES.map((_, place) => MODES[(place + round) % MODES.length] as Mode);
      for (const mode of round % 2 === 0 ? order : order.reverse()) {
        samples[mode].push(await sample(side, shape, mode));
      }
    }
    const baseMs = median(samples.paused.map(({ p99Ms }) => p99Ms));
    console.log(`${shape.name}: p99 with the scrub paused ${baseMs.toFixed(2)} ms`);
    console.log(`  scrubbing    ${report(samples.scrubbing, samples.paused)}`);
    console.log(`  paused again ${report(samples.control, samples.paused)}`);
  } finally {
    side.disconnect();
    await side.ensemble.end();
  }
}
