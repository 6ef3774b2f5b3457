/**
 * Counts what one write costs each of three members: system calls (with strace), bytes allocated on
 * the JavaScript heap (from V8's GC log) and instructions in user mode (with Valgrind's callgrind).
 * These counts depend far less than times on what else the machine does.
 *
 *   npm run bench -- cost [--quick]     --quick omits the instructions, which take minutes
 */

import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parseArgs } from 'node:util';
import { PATIENT, TestEnsemble } from '../test/integration/process/ensemble.ts';
import type { ServerProcess } from '../test/integration/process/server-process.ts';
import { type BenchShape, FULL_SHAPES } from './shapes.ts';
import { Side } from './side.ts';

const START_MS = 300_000;
/** The number of writes that are counted. The warm-up, for the compiler, has four times as many. */
const WRITES: Readonly<Record<string, number>> = {
  'writes 1 x 1, 1 KiB': 800,
  'writes 12 x 50, 1 KiB': 8000,
};
const WARM_UP_FACTOR = 4;
const SHAPES = FULL_SHAPES.filter(({ name, servers }) => servers === 3 && name in WRITES);

interface Counter {
  launcherOf(server: ServerProcess): string[];
  /** Starts counting. The returned function ends it, and returns the totals by column. */
  begin(server: ServerProcess): Promise<() => Promise<Record<string, number>>>;
}

/** Puts options between `node` and the program. */
const nodeWith = (options: string, before = ''): string[] => {
  return ['sh', '-c', `exec ${before} "$0" ${options} "$@"`];
};

const CALLGRIND: Counter = {
  launcherOf({ logFile }) {
    // The optimizing compiler runs on the main thread, where its instructions can be left out.
    const compiler = "'--toggle-collect=v8::internal::Compiler::CompileOptimized*'";
    const tool = `--tool=callgrind --instr-atstart=no ${compiler} --collect-atstart=yes`;
    const options = `--single-threaded --import ${join(import.meta.dirname, 'slow-clock.js')}`;
    return nodeWith(options, `valgrind ${tool} --callgrind-out-file=${logFile}.calls`);
  },
  async begin({ pid, logFile }) {
    const control = (option: string): unknown =>
      execFileSync('callgrind_control', [option, String(pid)], { stdio: 'ignore' });
    control('--instr=on');
    control('--zero');
    return async () => {
      control('--dump');
      control('--instr=off');
      const [file = ''] = readdirSync(dirname(logFile)).filter((name) => /calls\.\d+$/.test(name));
      const dump = readFileSync(join(dirname(logFile), file), 'latin1');
      rmSync(join(dirname(logFile), file));
      return { instructions: Number(/^totals: (\d+)/m.exec(dump)?.[1]) };
    };
  },
};

const STRACE_AND_GC_LOG: Counter = {
  // A small young generation is collected often, so little is left uncounted at the end.
  launcherOf: () => nodeWith('--trace-gc --trace-gc-nvp --max-semi-space-size=1', 'stdbuf -oL'),
  async begin(server) {
    const from = server.log().length;
    const file = `${server.logFile}.strace`;
    const options = ['-f', '-c', '-U', 'calls', '-o', file, '-p', String(server.pid)];
    const strace = spawn('strace', options, { stdio: ['ignore', 'ignore', 'pipe'] });
    await once(strace.stderr, 'data');
    return async () => {
      strace.kill('SIGINT');
      await once(strace, 'exit');
      const found = server
        .log()
        .slice(from)
        .matchAll(/ allocated=(\d+)/g);
      return {
        'system calls': Number(/(\d+) total/.exec(readFileSync(file, 'latin1'))?.[1]),
        'heap bytes': [...found].reduce((sum, [, bytes]) => sum + Number(bytes), 0),
      };
    };
  },
};

/** The first connection goes to the first server of the list. */
const MEMBERS = ['first follower', 'second follower', 'leader'];
const rows = new Map<string, Record<string, number>>();

async function count(counter: Counter, ensemble: TestEnsemble): Promise<void> {
  const { servers } = ensemble;
  for (const server of servers) server.launcher = counter.launcherOf(server);
  await ensemble.start(START_MS);
  servers.push(...servers.splice(servers.indexOf(await ensemble.leader()), 1));
  const side = await Side.of(ensemble);
  for (const shape of SHAPES) {
    await side.connect(shape.connections);
    const wanted = WRITES[shape.name] as number;
    await write(side, shape, wanted * WARM_UP_FACTOR);
    const ends = await Promise.all(servers.map((server) => counter.begin(server)));
    const written = await write(side, shape, wanted);
    for (const [index, end] of ends.entries()) {
      const name = `${shape.name}, ${MEMBERS[index]}`;
      const row = rows.get(name) ?? {};
      for (const [column, total] of Object.entries(await end())) {
        row[column] = Number((total / written).toPrecision(3));
      }
      rows.set(name, row);
    }
    side.disconnect();
  }
}

async function write(side: Side, shape: BenchShape, atLeast: number): Promise<number> {
  let written = 0;
  while (written < atLeast) written += (await side.run(shape, 500)).count;
  return written;
}

const { quick } = parseArgs({ options: { quick: { type: 'boolean' } } }).values;
for (const counter of quick ? [STRACE_AND_GC_LOG] : [STRACE_AND_GC_LOG, CALLGRIND]) {
  // No snapshot is written while the writes are counted.
  const extra = [...PATIENT, 'snapCount=10000000'];
  const options = { kinds: ['zabra', 'zabra', 'zabra'], initLimit: 60, extra } as const;
  await TestEnsemble.run(options, (ensemble) => count(counter, ensemble));
}
console.table(Object.fromEntries(rows));
