/**
 * The workloads: operation, size, connections and pipeline depth, as named in the design targets.
 */

import { type JuteWriter, OPEN_ACL_UNSAFE, OpCode, writeAclVector } from '@zabra/protocol';
import type { Crowd, Target } from './crowd.ts';
import type { Op } from './frames.ts';
import type { Shape } from './load-connection.ts';
import { ReconnectStorm } from './reconnect-storm.ts';
import * as clickhouse from './rivals/clickhouse.ts';
import * as keyValues from './rivals/key-values.ts';
import { WatchFanOut } from './watch-fan-out.ts';

/** What a workload needs beyond the common znodes. Each data set gets new servers. */
export interface DataSet {
  readonly name: string;
  readonly requests: () => Iterable<Op>;
  /** The number of keys that a key-value store needs instead. */
  readonly keyCount: number;
}

export interface BenchShape {
  readonly name: string;
  readonly servers: 1 | 3;
  readonly connections: number;
  /** Bytes of data that one operation writes; 0 for reads. */
  readonly payloadBytes: number;
  /** The minimum target ratio of Zabra's throughput to each other system's. */
  readonly wanted: { readonly apache?: number; readonly limit?: number; readonly etcd?: number };
  readonly data?: DataSet;
  /** The same workload for a key-value store, if it can run it. */
  readonly keys?: { readonly workload: keyValues.KeyWorkload; readonly valueBytes: number };
  /** The workload uses TLS even without `--tls`. */
  readonly isTls?: true;
  /** The requests of each connection, or a function that connects clients that work together. */
  readonly shape: Shape | ((target: Target, connections: number) => Promise<Crowd>);
}

export const KEYS = 1000;
export const ROOT = '/bench';
const KIB = new Uint8Array(1024).fill(0x78);
const SMALL = new Uint8Array(100).fill(0x78);

export const pathOf = (n: number): string => `${ROOT}/key-${String(n % KEYS).padStart(6, '0')}`;

const PATHS: readonly string[] = Array.from({ length: KEYS }, (_, n) => pathOf(n));

function getData(w: JuteWriter, n: number): void {
  w.string(PATHS[n % KEYS] as string);
  w.bool(false);
}

function setData(w: JuteWriter, n: number): void {
  w.string(PATHS[n % KEYS] as string);
  w.bytes(KIB);
  w.int(-1);
}

function createSequential(w: JuteWriter, _n: number): void {
  w.string(`${ROOT}/c-`);
  w.bytes(SMALL);
  writeAclVector(w, OPEN_ACL_UNSAFE);
  w.int(2);
}

/** Encodes the setup requests of a run, which create the root and then the keys. */
export function createKey(w: JuteWriter, n: number): void {
  w.string(n === 0 ? ROOT : pathOf(n - 1));
  w.bytes(KIB);
  writeAclVector(w, OPEN_ACL_UNSAFE);
  w.int(0);
}

type Load = Pick<BenchShape, 'connections' | 'payloadBytes' | 'shape'>;

/** A read workload with `outstanding` requests in flight on each connection. */
const reads = (connections: number, outstanding: number): Load => ({
  connections,
  payloadBytes: 0,
  shape: { opcode: OpCode.getData, writeBody: getData, outstanding },
});
const writes = (connections: number, outstanding: number): Load => ({
  connections,
  payloadBytes: KIB.length,
  shape: { opcode: OpCode.setData, writeBody: setData, outstanding },
});
const creates = (connections: number, outstanding: number): Load => ({
  connections,
  payloadBytes: SMALL.length,
  shape: { opcode: OpCode.create, writeBody: createSequential, outstanding },
});

const READS = { name: 'reads 12 x 50, 1 KiB', wanted: { apache: 4 }, ...reads(12, 50) };
const WRITES = { name: 'writes 12 x 50, 1 KiB', ...writes(12, 50) };
const WRITERS = { name: 'writes 60 x 1, 1 KiB', wanted: { apache: 3.5 }, ...writes(60, 1) };

/** The workloads of `--quick` and `--guard`. */
export const QUICK_SHAPES: readonly BenchShape[] = [
  { ...READS, servers: 1 },
  { ...WRITES, servers: 1, wanted: { apache: 3.5, limit: 0.6 } },
  { ...WRITERS, servers: 1 },
  { ...READS, servers: 3 },
  { ...WRITES, servers: 3, wanted: { apache: 4, limit: 0.6 } },
  { ...WRITERS, servers: 3 },
];

const ALONE = { servers: 1, wanted: {} } as const;
const THREE = { servers: 3, wanted: {} } as const;

/** The loads of applications, whose clients mostly wait for each reply. */
const APPLICATION_SHAPES: readonly BenchShape[] = [
  { name: 'reads 200 x 1, 1 KiB', ...ALONE, ...reads(200, 1) },
  { name: 'writes 200 x 1, 1 KiB', ...ALONE, ...writes(200, 1) },
  {
    name: 'watch fan-out to 1,000',
    ...ALONE,
    connections: 1000,
    payloadBytes: 0,
    shape: (target, count) => WatchFanOut.connect(target, count, pathOf(0), KIB),
  },
  {
    name: 'reads 200 x 1, 1 KiB, TLS',
    servers: 1,
    wanted: { apache: 1.5 },
    isTls: true,
    ...reads(200, 1),
  },
  { name: 'writes 200 x 1, 1 KiB, TLS', ...ALONE, isTls: true, ...writes(200, 1) },
  {
    name: 'storm of 2,000 reconnections, TLS',
    ...THREE,
    isTls: true,
    connections: 2000,
    payloadBytes: 0,
    shape: (target, count) => ReconnectStorm.connect(target, count, pathOf(0)),
  },
];

const CLICKHOUSE = {
  servers: 3,
  wanted: { apache: 3 },
  data: { name: 'ClickHouse', requests: clickhouse.createParents, keyCount: 0 },
} as const;

function keyShape(name: string, keyCount: number, workload: keyValues.KeyWorkload): BenchShape {
  const valueBytes = keyValues.VALUE_BYTES;
  return {
    name: `${name} 12 x 50, ${valueBytes} B`,
    servers: 3,
    wanted: { apache: 8, etcd: 2 },
    connections: 12,
    payloadBytes: valueBytes,
    data: { name: `${keyCount} keys`, requests: () => keyValues.createKeys(keyCount), keyCount },
    keys: { workload, valueBytes },
    shape: { scripts: () => keyValues.scriptsOf(workload), outstanding: 50 },
  };
}

/** The workloads that other coordinators publish. An INSERT is two operations. */
export const RIVAL_SHAPES: readonly BenchShape[] = [
  {
    name: 'ClickHouse INSERT 60 x 1',
    ...CLICKHOUSE,
    connections: 60,
    payloadBytes: clickhouse.INSERT_BYTES,
    shape: { scripts: clickhouse.insertScripts, outstanding: 1 },
  },
  {
    name: 'ClickHouse mix 64 x 1',
    ...CLICKHOUSE,
    connections: 64,
    payloadBytes: clickhouse.MIX_VALUE_BYTES_MAX / 2,
    shape: { scripts: clickhouse.mixScripts, outstanding: 1 },
  },
  keyShape('inserts', 0, keyValues.inserts),
  keyShape('YCSB A', keyValues.YCSB_KEY_COUNT, keyValues.ycsb(50)),
  keyShape('YCSB B', keyValues.YCSB_KEY_COUNT, keyValues.ycsb(95)),
  { ...keyShape('YCSB C', keyValues.YCSB_KEY_COUNT, keyValues.ycsb(100)), payloadBytes: 0 },
];

/** The workloads of `--ceiling`. */
export const CEILING_SHAPES: readonly BenchShape[] = [
  { ...WRITES, ...THREE },
  ...APPLICATION_SHAPES,
  ...RIVAL_SHAPES,
];

export const FULL_SHAPES: readonly BenchShape[] = [
  ...QUICK_SHAPES,
  { name: 'creates 12 x 50, 100 B', servers: 3, wanted: { apache: 4 }, ...creates(12, 50) },
  { name: 'reads 60 x 1, 1 KiB', servers: 3, wanted: { apache: 2 }, ...reads(60, 1) },
  {
    name: 'writes 1 x 1, 1 KiB',
    servers: 3,
    wanted: { apache: 1.4 },
    ...writes(1, 1),
    keys: { workload: keyValues.updates(KEYS), valueBytes: KIB.length },
  },
  ...APPLICATION_SHAPES,
  ...RIVAL_SHAPES,
];
