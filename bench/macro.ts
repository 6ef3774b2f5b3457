/**
 * The macro benchmark: compares Zabra, Apache and the limit (`limit.ts`) in one run, with the same
 * machine and load generator and with fsync on. The systems alternate in time slices. The result is
 * the median of the ratios, because absolute figures from a shared machine mean little.
 *
 *   npm run bench -- --quick            reads, writes and synchronous writers, 1 and 3 servers
 *   npm run bench -- --rivals           ClickHouse's INSERT and mix, inserts, and YCSB A, B and C
 *   npm run bench -- --ceiling          those, and unpipelined loads, TLS and watches
 *   npm run bench                       all workloads
 *     --rounds N (5)  --seconds S (2)   number of slices per system, and their length
 *     --starts N (1)                    repeats all of that on newly started servers
 *     --warm-up S (8)                   seconds of unmeasured load on each system
 *     --only PATTERN                    only matching workloads, such as "1 x 1.*servers: 3"
 *     --peer RELEASE                    compares only with an earlier release, such as
 *                                       zabra-0.5.0, or with the same build (zabra)
 *     --sync-ms MS                      adds a delay to each sync of every server; needs `cc`
 *     --round-trip-ms MS                delays the links between members; needs `cc`
 *     --tls                             TLS between members and to clients
 *     --io-threads N                    also measures Zabra with zabra.ioThreads=N; repeatable
 *     --apache-cores N                  gives Apache the thread pools of a machine with N cores
 *     --out FILE                        also writes the table, as Markdown
 *   npm run bench -- --guard            the quick workloads, shorter; fails if a ratio dropped
 *     --keep                            stores this run's ratios as the baseline instead
 *
 * If `etcd` is on the PATH, it runs the key-value workloads too, except with --ceiling, --peer,
 * --sync-ms or --tls.
 */

import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { cpus, tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { ROOT as CHECKOUT } from '../test/integration/process/server-process.ts';
import { apacheCores, type Conditions, ioThreads, makeTls, slowSyncs } from './conditions.ts';
import { Distance } from './distance.ts';
import { median, numberOf } from './figures.ts';
import { type Ratios, verdictsOf } from './guard.ts';
import { LimitProcesses } from './limit-process.ts';
import { APACHE, peerOf } from './peer.ts';
import { EtcdSide, etcdVersion } from './rivals/etcd-side.ts';
import {
  type BenchShape,
  CEILING_SHAPES,
  FULL_SHAPES,
  QUICK_SHAPES,
  RIVAL_SHAPES,
} from './shapes.ts';
import { Side, type Slice } from './side.ts';

type SideName = 'zabra' | `ioThreads=${number}` | 'apache' | 'limit' | 'etcd' | 'release';

/** Each system's results for one workload. `limit.ts` does not run read workloads. */
interface Comparison {
  readonly shape: BenchShape;
  readonly slices: ReadonlyMap<SideName, Slice[]>;
}

const { values } = parseArgs({
  options: {
    quick: { type: 'boolean', default: false },
    rivals: { type: 'boolean', default: false },
    ceiling: { type: 'boolean', default: false },
    guard: { type: 'boolean', default: false },
    keep: { type: 'boolean', default: false },
    rounds: { type: 'string' },
    starts: { type: 'string', default: '1' },
    seconds: { type: 'string' },
    'warm-up': { type: 'string' },
    only: { type: 'string', default: '' },
    peer: { type: 'string', default: APACHE },
    'sync-ms': { type: 'string', default: '0' },
    'round-trip-ms': { type: 'string', default: '0' },
    tls: { type: 'boolean', default: false },
    'io-threads': { type: 'string', multiple: true, default: [] },
    'apache-cores': { type: 'string', default: '0' },
    out: { type: 'string' },
  },
});
const isGuard = values.guard || values.keep;
const peer = peerOf(values.peer);
if (isGuard && peer.kind !== APACHE) {
  throw new Error('Cannot combine --peer with --guard or --keep, whose baseline is Apache');
}
/** The medians of fewer rounds are too noisy for the guard. */
const roundCount = numberOf('--rounds', values.rounds ?? '5', isGuard ? 5 : 1);
const startCount = numberOf('--starts', values.starts, 1);
const sliceSeconds = numberOf('--seconds', values.seconds ?? (isGuard ? '1.5' : '2'), 0.1);
const warmUpSeconds = numberOf('--warm-up', values['warm-up'] ?? (isGuard ? '6' : '8'), 0);
const syncMs = numberOf('--sync-ms', values['sync-ms'], 0);
const roundTripMs = numberOf('--round-trip-ms', values['round-trip-ms'], 0);
const threadCounts = new Map<SideName, number>(
  values['io-threads'].map((text) => {
    const count = numberOf('--io-threads', text, 1);
    return [`ioThreads=${count}`, count];
  }),
);
const coreCount = numberOf('--apache-cores', values['apache-cores'], 0);
const directory = mkdtempSync(join(tmpdir(), 'zabra-bench-'));
process.on('exit', () => rmSync(directory, { recursive: true }));
const conditions: Conditions = {
  environment: {
    ...(syncMs > 0 ? slowSyncs(directory, syncMs) : {}),
    ...(coreCount > 0 ? apacheCores(coreCount) : {}),
  },
  tls: makeTls(directory),
  distance: roundTripMs > 0 ? new Distance(directory, roundTripMs) : null,
};
/** etcd makes its system calls directly, so a preloaded library cannot slow down its syncs. */
const hasEtcd = peer.kind === APACHE && !values.ceiling && syncMs === 0 && !values.tls;
const etcd = hasEtcd ? etcdVersion() : null;
const KEPT = join(CHECKOUT, 'bench/ratios.json');

function usesTls({ isTls }: BenchShape): boolean {
  return values.tls || isTls === true;
}

function sidesOf(shape: BenchShape): SideName[] {
  const { payloadBytes, data, keys, wanted } = shape;
  const names: SideName[] = ['zabra', ...threadCounts.keys()];
  if (peer.kind !== APACHE) return [...names, 'release'];
  names.push('apache');
  // `limit.ts` has neither TLS nor distance. The guard omits it, as that ratio depends on the disk.
  const hasLimit = wanted.apache !== undefined && !isGuard && !usesTls(shape) && roundTripMs === 0;
  if (payloadBytes > 0 && data === undefined && hasLimit) names.push('limit');
  if (keys !== undefined && etcd !== null) names.push('etcd');
  return names;
}

async function startSide(name: SideName, shape: BenchShape): Promise<Side | EtcdSide> {
  const { servers } = shape;
  if (name === 'etcd') return await EtcdSide.start(conditions.distance);
  if (name === 'limit') return Side.of(await LimitProcesses.start(servers, conditions.environment));
  const threadCount = threadCounts.get(name) ?? 0;
  return await Side.start(name === 'zabra' || threadCount > 0 ? 'zabra' : peer.kind, servers, {
    ...conditions,
    environment: { ...conditions.environment, ...(threadCount > 0 && ioThreads(threadCount)) },
    tls: usesTls(shape) ? conditions.tls : null,
  });
}

/** Measures `count` more slices of each system, alternating between the systems. */
async function measure(
  { shape, slices }: Comparison,
  sides: ReadonlyMap<SideName, Side | EtcdSide>,
  count: number,
): Promise<void> {
  process.stderr.write(`${shape.name}, servers: ${shape.servers}\n`);
  const pairs = [...slices].map(([name, taken]) => ({
    taken,
    side: sides.get(name) as Side | EtcdSide,
  }));
  for (const { side } of pairs) await side.connect(shape.connections, shape.shape);
  for (let round = -Math.ceil(warmUpSeconds / sliceSeconds); round < count; round++) {
    for (const { side, taken } of pairs) {
      const slice = await side.run(shape, sliceSeconds * 1000);
      if (round >= 0) taken.push(slice);
    }
  }
  for (const { side } of pairs) side.disconnect();
}

/** Measures the comparisons on newly started servers. */
async function measureAll(comparisons: readonly Comparison[], count: number): Promise<void> {
  const setupOf = ({ shape }: Comparison): string => {
    return `${shape.servers} ${usesTls(shape)} ${shape.data?.name}`;
  };
  for (const setup of new Set(comparisons.map(setupOf))) {
    const sides = new Map<SideName, Side | EtcdSide>();
    const due = comparisons.filter((one) => setupOf(one) === setup);
    try {
      for (const name of new Set(due.flatMap(({ slices }) => [...slices.keys()]))) {
        const { shape } = due[0] as Comparison;
        const side = await startSide(name, shape);
        sides.set(name, side);
        if (shape.data !== undefined) await side.fill(shape.data);
      }
      for (const comparison of due) await measure(comparison, sides, count);
    } finally {
      for (const side of sides.values()) await side.ensemble.end();
    }
  }
}

/** Returns the ratio of Zabra's throughput to the named system's, for each round. */
function ratiosTo(name: SideName, { slices }: Comparison): number[] {
  const [ours = [], theirs = []] = [slices.get('zabra'), slices.get(name)];
  return ours.map(({ perSecond }, round) => perSecond / (theirs[round]?.perSecond ?? 0));
}

const HEADS = [
  'workload',
  'servers',
  'system',
  'operations /s',
  'ratio',
  'target',
  'p50 ms',
  'p99 ms',
  'CPU µs per operation',
  'busiest thread',
  'main thread',
  "ceiling / Apache's",
  'disk MB/s',
];

/** With enough cores, each system's busiest thread limits its rate. */
function ceilingOf(ownUs: number, { slices }: Comparison): string {
  const times = slices.get('apache')?.map(({ busiestUs }) => busiestUs);
  return times === undefined ? '' : (median(times) / ownUs).toFixed(2);
}

function tableOf(comparisons: readonly Comparison[]): string {
  const lines = [HEADS, HEADS.map(() => '---')];
  for (const comparison of comparisons) {
    const { shape, slices } = comparison;
    for (const [name, taken] of slices) {
      const middle = (figure: keyof Slice): number => median(taken.map((slice) => slice[figure]));
      const isOurs = name === 'zabra';
      lines.push([
        shape.name,
        String(shape.servers),
        name,
        middle('perSecond').toFixed(0),
        isOurs ? '' : median(ratiosTo(name, comparison)).toFixed(2),
        name === 'apache' || name === 'limit' || name === 'etcd'
          ? String(shape.wanted[name] ?? '')
          : '',
        middle('p50Ms').toFixed(2),
        middle('p99Ms').toFixed(2),
        middle('processorUs').toFixed(1),
        name === 'etcd' ? '' : middle('busiestUs').toFixed(1),
        name === 'apache' || name === 'etcd' ? '' : middle('mainUs').toFixed(1),
        isOurs || threadCounts.has(name) ? ceilingOf(middle('busiestUs'), comparison) : '',
        shape.payloadBytes > 0 ? middle('diskMbPerSecond').toFixed(1) : '',
      ]);
    }
  }
  return lines.map((cells) => `| ${cells.join(' | ')} |\n`).join('');
}

function allRatios(comparisons: readonly Comparison[]): Ratios {
  const entries = comparisons.flatMap((comparison) => {
    const { shape, slices } = comparison;
    const others = [...slices.keys()].filter((name) => name !== 'zabra');
    return others.map((name) => [
      `${shape.name}, servers: ${shape.servers}, to ${name}`,
      ratiosTo(name, comparison).map((ratio) => Number(ratio.toFixed(3))),
    ]);
  });
  return Object.fromEntries(entries) as Ratios;
}

function readKept(): Ratios {
  return (JSON.parse(readFileSync(KEPT, 'utf8')) as { ratios: Ratios }).ratios;
}

function keep(ratios: Ratios, machine: string): void {
  const command = `npm run bench -- ${process.argv.slice(2).join(' ')}`;
  const text = JSON.stringify({ command, machine, ratios }, null, 2);
  // Put each array on one line.
  const lines = text.replace(/\[[^\]]*\]/g, (list) => JSON.stringify(JSON.parse(list)));
  writeFileSync(KEPT, `${lines}\n`);
}

async function main(): Promise<void> {
  const kept = values.guard && !values.keep ? readKept() : null;
  execFileSync('bash', ['test/integration/interop/install-peers.sh'], {
    cwd: CHECKOUT,
    stdio: 'inherit',
  });
  const longer = values.rivals ? RIVAL_SHAPES : values.ceiling ? CEILING_SHAPES : FULL_SHAPES;
  const shapes = (values.quick || isGuard ? QUICK_SHAPES : longer).filter(({ name, servers }) =>
    new RegExp(values.only).test(`${name}, servers: ${servers}`),
  );
  if (shapes.length === 0) throw new Error(`No workload matches --only "${values.only}"`);
  const comparisons = shapes.map((shape) => ({
    shape,
    slices: new Map(sidesOf(shape).map((name) => [name, [] as Slice[]])),
  }));
  // Results vary more between server starts than between slices, so the guard restarts each round.
  const [starts, count] = isGuard ? [roundCount * startCount, 1] : [startCount, roundCount];
  for (let start = 0; start < starts; start++) await measureAll(comparisons, count);
  const machine = `${peer.title()}, Node ${process.version}, ${cpus().length} cores`;
  const about =
    `${machine} shared by servers and load generator, fsync on, ` +
    `medians of ${starts * count} alternating slices of ${sliceSeconds} s. ` +
    `Server starts: ${starts}, with ${warmUpSeconds} s of warm-up each. ` +
    `Delay of each sync: ${syncMs} ms. TLS: ${values.tls ? 'on' : 'off'}. ` +
    `Cores for Apache's pools: ${coreCount || 'all'}. ` +
    `Added round trip between members: ${roundTripMs} ms. etcd: ${etcd ?? 'not measured'}.\n`;
  const text = `${about}\n${tableOf(comparisons)}`;
  process.stdout.write(text);
  if (values.out !== undefined) writeFileSync(values.out, text);
  const ratios = allRatios(comparisons);
  if (values.keep) keep(ratios, machine);
  if (kept === null) return;
  for (const { text: line, isFault } of verdictsOf(ratios, kept)) {
    console.log(`${isFault ? 'not ok' : 'ok'} ${line}`);
    if (isFault) process.exitCode = 1;
  }
}

await main();
