/**
 * Measures the time from the start of a command to its exit, beside the Java tool that does the
 * same. Both work on the same Zabra server or file. For a command that Apache lacks, the tool that
 * reads the same data stands in.
 */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { isSegmentName } from '#server/log/file-names.js';
import { TestEnsemble } from '../../test/integration/process/ensemble.ts';
import { classPathOf, ROOT } from '../../test/integration/process/server-process.ts';
import { setData } from '../frames.ts';
import { APACHE } from '../peer.ts';
import { Pipeline } from '../pipeline.ts';
import { directoryOf, pathOf, writeSnapshot } from '../stored-tree.ts';
import { firstOf } from './servers.ts';
import { type Pair, type Sweep, sizesFrom } from './sweep.ts';

interface Inputs {
  readonly address: string;
  readonly configFile: string;
  readonly snapshot: string;
  /** It has one update for each znode. */
  readonly log: string;
}

type Command = readonly string[];

interface Row {
  readonly name: string;
  commands(inputs: Inputs): Pair<Command>;
}

const ZNODE_COUNT = 3000;

const ours = (script: string, ...args: string[]): Command => [join(ROOT, 'bin', script), ...args];

function java(className: string, ...args: string[]): Command {
  return ['java', '-cp', classPathOf(APACHE), `org.apache.zookeeper.${className}`, ...args];
}

function both(script: string, className: string, ...args: string[]): Pair<Command> {
  return [ours(script, ...args), java(className, ...args)];
}

function shell({ address }: Inputs, ...words: string[]): Pair<Command> {
  return both('zkCli.sh', 'ZooKeeperMain', '-server', address, ...words);
}

function summary({ snapshot }: Inputs): Pair<Command> {
  const script = 'zkSnapshotRecursiveSummaryToolkit.sh';
  return both(script, 'server.SnapshotRecursiveSummary', snapshot, '/', '1');
}

const ROWS: readonly Row[] = [
  { name: 'shell get among N znodes', commands: (on) => shell(on, 'get', pathOf(0)) },
  { name: 'shell ls -R of N znodes', commands: (on) => shell(on, 'ls', '-R', '/') },
  {
    name: 'tree ls -R of N znodes',
    commands: (on) => [
      ours('zabra', 'tree', 'ls', '-R', `${on.address}/`),
      shell(on, 'ls', '-R', '/')[1],
    ],
  },
  {
    name: 'log toolkit on N transactions',
    commands: ({ log }) => both('zkTxnLogToolkit.sh', 'server.persistence.TxnLogToolkit', log),
  },
  {
    name: 'snapshot toolkit on N znodes',
    commands: ({ snapshot }) => both('zkSnapShotToolkit.sh', 'server.SnapshotFormatter', snapshot),
  },
  { name: 'summary toolkit on N znodes', commands: summary },
  {
    name: 'comparer toolkit on N znodes',
    commands: ({ snapshot }) => {
      const args = ['-l', snapshot, '-r', snapshot, '-b', '1', '-n', '1'];
      return both('zkSnapshotComparer.sh', 'server.SnapshotComparer', ...args);
    },
  },
  {
    name: 'snapshot verify of N znodes',
    commands: (on) => [ours('zabra', 'snapshot', 'verify', on.snapshot), summary(on)[1]],
  },
  {
    name: 'doctor on N znodes',
    commands: (on) => [ours('zabra', 'doctor', on.configFile), summary(on)[1]],
  },
];

async function msToRun([program = '', ...args]: Command): Promise<number> {
  const startMs = performance.now();
  const [status] = await once(spawn(program, args, { stdio: 'ignore' }), 'exit');
  if (status !== 0) throw new Error(`"${program} ${args.join(' ')}" exited with ${status}`);
  return performance.now() - startMs;
}

async function inputsOf(ensemble: TestEnsemble, size: number): Promise<Inputs> {
  const server = firstOf(ensemble);
  const snapshot = writeSnapshot(server, size);
  await ensemble.start();
  const pipeline = await Pipeline.open(server.clientPort);
  await pipeline.prepare(Array.from({ length: size }, (_, n) => setData(pathOf(n), 100)))();
  await pipeline.close();
  const log = join(directoryOf(server), readdirSync(directoryOf(server)).find(isSegmentName) ?? '');
  return { address: ensemble.connectString, configFile: server.configFile, snapshot, log };
}

export async function sweepCommands(sweep: Sweep): Promise<void> {
  const rows = sweep.select(ROWS);
  for (const size of rows.length > 0 ? sizesFrom(ZNODE_COUNT) : []) {
    await TestEnsemble.run({ kinds: ['zabra'] }, async (ensemble) => {
      const inputs = await inputsOf(ensemble, size);
      for (const { name, commands } of rows) {
        await sweep.compare({ name, size, unit: 'ms' }, commands(inputs), msToRun);
      }
    });
  }
}
