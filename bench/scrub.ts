/**
 * The scrub benchmark: write latency of three servers whose scrub never pauses, at its default
 * rate, as a ratio to three servers without a scrub. A second ensemble without one shows the noise.
 * The ensembles take turns, and those that wait are suspended.
 *
 *   npm run bench:scrub -- --rounds N (21) --rate BYTES (the server's default)
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { PATIENT, TestEnsemble } from '../test/process/ensemble.ts';
import { askWord } from '../test/process/four-letter-word.ts';
import { median, numberOf, quantile } from './figures.ts';
import { type BenchShape, FULL_SHAPES } from './shapes.ts';
import { Side } from './side.ts';

const SLICE_MS = 1000;
/** After a suspension, timers catch up. */
const WAKE_MS = 100;
/** Writes this long make a log that takes the scrub several seconds. */
const FILL_MS = 3000;
const SHAPES = FULL_SHAPES.filter(
  ({ name, servers }) => servers === 3 && / x 1, /.test(name) && name.startsWith('writes'),
);

const { values } = parseArgs({
  options: { rounds: { type: 'string', default: '21' }, rate: { type: 'string' } },
});
const rounds = numberOf('rounds', values.rounds, 1);

async function start(intervalMs: number): Promise<Side<TestEnsemble>> {
  const extra = [...PATIENT, 'snapCount=100000000', `zabra.scrubIntervalMs=${intervalMs}`];
  if (values.rate !== undefined) extra.push(`zabra.scrubBytesPerSecond=${values.rate}`);
  const ensemble = await TestEnsemble.create({
    kinds: ['zabra', 'zabra', 'zabra'],
    syncLimit: 15,
    extra,
  });
  await ensemble.start();
  return await Side.of(ensemble);
}

/** The p99 of one slice, ms. */
async function slice(side: Side<TestEnsemble>, shape: BenchShape, ms: number): Promise<number> {
  for (const server of side.ensemble.servers) server.freeze(false);
  await side.connect(shape.connections);
  await sleep(WAKE_MS);
  const { p99Ms } = await side.run(shape, ms);
  side.disconnect();
  for (const server of side.ensemble.servers) server.freeze(true);
  return p99Ms;
}

function ratioText(figures: readonly number[], base: readonly number[]): string {
  const ratios = figures.map((figure, round) => figure / (base[round] as number));
  const [low, high] = [quantile(ratios, 0.25), quantile(ratios, 0.75)];
  return `${median(ratios).toFixed(2)} (quartiles ${low.toFixed(2)} to ${high.toFixed(2)})`;
}

const sides: Side<TestEnsemble>[] = [];
try {
  for (const intervalMs of [0, 100, 0]) {
    const side = await start(intervalMs);
    sides.push(side);
    await slice(side, SHAPES[0] as BenchShape, FILL_MS);
  }
  for (const shape of SHAPES) {
    const [off, on, control]: [number[], number[], number[]] = [[], [], []];
    for (let round = 0; round < rounds; round++) {
      // The order rotates, because a slice pays for the disk work that the one before has left.
      for (const index of [0, 1, 2].map((place) => (place + round) % 3)) {
        const figure = await slice(sides[index] as Side<TestEnsemble>, shape, SLICE_MS);
        [off, on, control][index]?.push(figure);
      }
    }
    console.log(`${shape.name}: p99 without a scrub ${median(off).toFixed(2)} ms`);
    console.log(`  with the scrub   ${ratioText(on, off)}`);
    console.log(`  again without it ${ratioText(control, off)}`);
  }
  const [scrubbed] = sides[1]?.ensemble.servers ?? [];
  scrubbed?.freeze(false);
  const metrics = await askWord(scrubbed?.clientPort ?? 0, 'mntr');
  console.log(
    metrics
      .split('\n')
      .filter((line) => line.startsWith('zk_zabra_scrub'))
      .join('\n'),
  );
} finally {
  for (const side of sides) await side.ensemble.end();
}
