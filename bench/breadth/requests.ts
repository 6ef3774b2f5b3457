/** Measures the rows of `request-rows.ts` on standalone servers, with four connections. */

import type { TestEnsemble } from '../../test/integration/process/ensemble.ts';
import { create, encode } from '../frames.ts';
import { Pipeline } from '../pipeline.ts';
import { AUDITED_ROWS, QUOTA_ROWS, ROWS, type Row, WARM_UP } from './request-rows.ts';
import { type Batch, cycleUs, firstOf, withEnsembles } from './servers.ts';
import { type Pair, type Sweep, sizesFrom } from './sweep.ts';

const CONNECTION_COUNT = 4;
/** Each connection has this many small cycles in flight, or about this many bytes. */
const CYCLE_COUNT_MAX = 25;
const BATCH_BYTES = 64 * 1024;

interface Load {
  readonly run: (ms: number) => Promise<number>;
  readonly close: () => Promise<unknown>;
}

let rootCount = 0;

async function batchOf(row: Row, size: number, pipeline: Pipeline, port: number): Promise<Batch> {
  const root = `/breadth-${rootCount++}`;
  await pipeline.prepare([create(root), ...(row.setUp?.(root, size) ?? [])])();
  if ('visitor' in row) {
    const visit = row.visitor(port, root, size);
    return () => visit().then(() => 1);
  }
  const ops = row.cycle(root, size);
  const count = Math.min(CYCLE_COUNT_MAX, Math.ceil(BATCH_BYTES / encode(ops).length));
  const send = pipeline.prepare(Array.from({ length: count }, () => ops).flat());
  return () => send().then(() => count);
}

async function loadOf(ensemble: TestEnsemble, row: Row, size: number): Promise<Load> {
  const { clientPort: port, pid } = firstOf(ensemble);
  const pipelines = await Promise.all(
    Array.from({ length: CONNECTION_COUNT }, () => Pipeline.open(port)),
  );
  const batches = await Promise.all(pipelines.map((one) => batchOf(row, size, one, port)));
  return {
    run: (ms) => cycleUs(pid, batches, ms),
    close: () => Promise.all(pipelines.map((one) => one.close())),
  };
}

async function measure(sweep: Sweep, ensembles: Pair<TestEnsemble>, rows: readonly Row[]) {
  const { roundMs, warmUpMs } = sweep.options;
  for (const ensemble of ensembles) {
    await ensemble.start();
    const load = await loadOf(ensemble, WARM_UP, WARM_UP.size);
    await load.run(warmUpMs);
    await load.close();
  }
  for (const row of rows) {
    for (const size of sizesFrom(row.size)) {
      const [zabra, apache] = ensembles;
      const loads = [await loadOf(zabra, row, size), await loadOf(apache, row, size)] as const;
      const subject = { name: row.name, size, unit: 'CPU µs', warmsUp: true } as const;
      await sweep.compare(subject, loads, (load) => load.run(roundMs));
      for (const load of loads) await load.close();
    }
  }
}

export async function sweepRequests(sweep: Sweep): Promise<void> {
  const setups = [
    // A quota adds work to all later writes.
    { rows: sweep.select([...ROWS, ...QUOTA_ROWS]), extra: [] },
    { rows: sweep.select(AUDITED_ROWS), extra: ['audit.enable=true'] },
  ];
  for (const { rows, extra } of setups) {
    if (rows.length > 0) await withEnsembles(1, { extra }, (both) => measure(sweep, both, rows));
  }
}
