/**
 * `zabra tool NAME`: runs the equivalent of one of ZooKeeper's scripts for transaction logs and
 * snapshots.
 */

import { EXIT_INVALID_CONFIG, EXIT_UNEXPECTED } from '../../config/config-error.ts';
import { endWith, fail, outliveReader } from '../terminal/exit.ts';
import { runSnapshotComparer } from './snapshot-comparer.ts';
import { runSnapshotSummary, runSnapshotToolkit } from './snapshot-toolkit.ts';
import { runTxnLogToolkit } from './txn-log-toolkit.ts';

const TOOLS: Readonly<Record<string, (args: readonly string[]) => unknown>> = {
  'txn-log': runTxnLogToolkit,
  snapshot: runSnapshotToolkit,
  'snapshot-summary': runSnapshotSummary,
  'snapshot-comparer': runSnapshotComparer,
};

export async function runTool([name = '', ...args]: readonly string[]): Promise<void> {
  const run = Object.hasOwn(TOOLS, name) ? TOOLS[name] : undefined;
  if (run !== undefined) {
    // A log that is being repaired must be finished.
    outliveReader();
    await endWith(EXIT_UNEXPECTED, () => run(args));
    return;
  }
  const known = Object.keys(TOOLS).join(', ');
  const problem = name === '' ? 'No tool given' : `Unknown tool "${name}"`;
  fail(`${problem}, expected one of ${known}`, EXIT_INVALID_CONFIG);
}
