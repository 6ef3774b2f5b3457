/**
 * The parent side of a lane that runs in its own process. The child writes its current batch to a
 * file and reports its result in a message. If it exits without a result, an input crashed it,
 * which is also a finding.
 */

import { fork } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type CellRows, Cells } from './cells.ts';

/** A lane's heap limit, MiB: far above normal use, far below that of a runaway allocation. */
const HEAP_MIB_MAX = 512;

export interface LaneOrder {
  readonly server: string;
  readonly seed: number;
  readonly count: number;
  /** The index of the last batch to run; -1 runs until the input count is reached. */
  readonly until: number;
  /** The file in which the child records its current batch. */
  readonly progressFile: string;
}

export interface LaneReport {
  readonly lines: readonly string[];
  readonly isGood: boolean;
  /** Null when the process died. */
  readonly cells: Cells | null;
}

/** The only message that the child sends. */
export interface LaneMessage {
  readonly lines: readonly string[];
  readonly isGood: boolean;
  readonly cells: CellRows;
}

export function runLaneProcess(order: Omit<LaneOrder, 'progressFile'>): Promise<LaneReport> {
  const { server, seed, count } = order;
  const folder = mkdtempSync(join(tmpdir(), 'zabra-fuzz-'));
  const progressFile = join(folder, 'progress');
  const child = fork(fileURLToPath(new URL('./lane-main.js', import.meta.url)), [], {
    execArgv: [`--max-old-space-size=${HEAP_MIB_MAX}`],
  });
  let report: LaneReport | null = null;
  return new Promise((resolve) => {
    child.on('message', ({ lines, isGood, cells }: LaneMessage) => {
      report = { lines, isGood, cells: Cells.fromRows(cells) };
    });
    child.on('close', (code, signal) => {
      const lines = [
        `FAILED: the server "${server}" died with exit code ${code} and signal ${signal}`,
        `${readFileSync(progressFile, 'utf8')}; again:`,
        `  npm run night -- fuzz --server ${server} --seed ${seed} --count ${count}`,
      ];
      rmSync(folder, { recursive: true });
      resolve(report ?? { lines, isGood: false, cells: null });
    });
    child.send({ ...order, progressFile });
  });
}
