/** Runs Zabra and Apache side by side, and measures the CPU time of a server under a load. */

import { type EnsembleOptions, TestEnsemble } from '../../test/integration/process/ensemble.ts';
import type { ServerKind, ServerProcess } from '../../test/integration/process/server-process.ts';
import { APACHE } from '../peer.ts';
import { threadUsageOf, workUsSince } from '../process-usage.ts';
import type { Pair } from './sweep.ts';

/** Runs some cycles, and resolves with their number. */
export type Batch = () => Promise<number>;

export const firstOf = ({ servers }: TestEnsemble): ServerProcess => servers[0] as ServerProcess;

/** `use` must start the servers. */
export async function withEnsembles(
  serverCount: number,
  options: Omit<EnsembleOptions, 'kinds'>,
  use: (ensembles: Pair<TestEnsemble>) => Promise<void>,
): Promise<void> {
  const of = (kind: ServerKind): EnsembleOptions => {
    return { ...options, kinds: Array.from({ length: serverCount }, () => kind) };
  };
  await TestEnsemble.run(of('zabra'), (zabra) => {
    return TestEnsemble.run(of(APACHE), (apache) => use([zabra, apache]));
  });
}

/** Repeats all batches at once. Returns one cycle's CPU time, without the JVM's own threads. */
export async function cycleUs(pid: number, batches: readonly Batch[], ms: number): Promise<number> {
  const before = threadUsageOf([pid]);
  const untilMs = performance.now() + ms;
  let count = 0;
  const repeat = async (batch: Batch): Promise<void> => {
    do {
      const doneCount = await batch();
      count += doneCount;
    } while (performance.now() < untilMs);
  };
  await Promise.all(batches.map(repeat));
  return workUsSince(before, [pid]) / count;
}
