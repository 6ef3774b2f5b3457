/**
 * Three members of etcd with default settings, as a peer in the key-value workloads. Reads are
 * serializable, so that a member answers them alone, as in ZooKeeper.
 */

import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts } from '#server/host/free-ports.test-kit.js';
import { waitFor } from '../../test/integration/process/wait-for.ts';
import type { Distance } from '../distance.ts';
import { median, quantile } from '../figures.ts';
import { usageOf } from '../process-usage.ts';
import type { BenchShape, DataSet } from '../shapes.ts';
import type { Slice } from '../side.ts';
import { GrpcConnection } from './grpc-connection.ts';
import { type KeyOperation, keyOf, VALUE_BYTES } from './key-values.ts';

const SERVICE = '/etcdserverpb.KV';
/** etcd's default limit. */
const PUTS_PER_TXN = 128;
const FILLER_COUNT = 12;
/** Field 7 of a `RangeRequest`, set to true. */
const SERIALIZABLE = Uint8Array.of(0x38, 1);
const MEMBERS = [0, 1, 2];
const urlOf = (port: number | undefined): string => `http://127.0.0.1:${port}`;

/** The version of the `etcd` command, or null if there is none. */
export function etcdVersion(): string | null {
  const { stdout } = spawnSync('etcd', ['--version'], { encoding: 'utf8' });
  return /etcd Version: (\S+)/.exec(stdout ?? '')?.[1] ?? null;
}

/** A field of a protocol buffer that holds bytes or a message. */
function fieldOf(number: number, bytes: Uint8Array): Buffer {
  const varint = (n: number): number[] => (n < 128 ? [n] : [(n % 128) + 128, ...varint(n >> 7)]);
  return Buffer.concat([Buffer.from([8 * number + 2, ...varint(bytes.length)]), bytes]);
}

/** A `PutRequest`, or with `SERIALIZABLE` a `RangeRequest`. Field 1 of both is the key. */
function requestOf(key: number, rest: Uint8Array): Buffer {
  return Buffer.concat([fieldOf(1, keyOf(key)), rest]);
}

const valueOf = (bytes: number): Buffer => fieldOf(2, Buffer.alloc(bytes));

export class EtcdSide {
  readonly ensemble = { end: (): Promise<void> => this.#end() };
  readonly #directory = mkdtempSync(join(tmpdir(), 'zabra-etcd-'));
  readonly #arguments: string[][] = [];
  #members: ChildProcess[] = [];
  #clientPorts: number[] = [];
  #connections: GrpcConnection[] = [];
  /** The operations of the current workload; null until its first slice. */
  #next: (() => KeyOperation) | null = null;

  static async start(distance: Distance | null): Promise<EtcdSide> {
    const side = new EtcdSide();
    const peerPorts = await freePorts(MEMBERS.length);
    const delayed = (await distance?.delay(peerPorts)) ?? peerPorts;
    side.#clientPorts = await freePorts(MEMBERS.length);
    for (const at of MEMBERS) {
      const options = {
        name: `m${at}`,
        'data-dir': join(side.#directory, `m${at}`),
        'listen-peer-urls': urlOf(peerPorts[at]),
        'initial-advertise-peer-urls': urlOf(delayed[at]),
        'listen-client-urls': urlOf(side.#clientPorts[at]),
        'advertise-client-urls': urlOf(side.#clientPorts[at]),
        'initial-cluster': MEMBERS.map((other) => `m${other}=${urlOf(delayed[other])}`).join(),
      };
      side.#arguments.push(Object.entries(options).map(([name, value]) => `--${name}=${value}`));
    }
    side.#spawn();
    return side;
  }

  #spawn(): void {
    this.#members = this.#arguments.map((words) => spawn('etcd', words, { stdio: 'ignore' }));
  }

  async #kill(): Promise<void> {
    const running = this.#members.filter((member) => member.kill('SIGKILL'));
    await Promise.all(running.map((member) => once(member, 'exit')));
  }

  async fill({ keyCount }: DataSet): Promise<void> {
    await this.connect(FILLER_COUNT);
    const value = valueOf(VALUE_BYTES);
    const keys = Array.from({ length: keyCount }).keys();
    const fill = async (connection: GrpcConnection): Promise<void> => {
      for (;;) {
        // Field 2 of a `TxnRequest` lists its operations, and field 2 of an operation is a put.
        const puts = Array.from({ length: PUTS_PER_TXN }, () => keys.next().value)
          .filter((key) => key !== undefined)
          .map((key) => fieldOf(2, fieldOf(2, requestOf(key, value))));
        if (puts.length === 0) return;
        const { promise, resolve } = Promise.withResolvers<boolean>();
        connection.call(`${SERVICE}/Txn`, Buffer.concat(puts), resolve);
        if (!(await promise)) throw new Error('etcd refused to store the keys');
      }
    };
    await Promise.all(this.#connections.map(fill));
    this.disconnect();
    if (keyCount === 0) return;
    // After large transactions, the reads of etcd 3.4 stay slow until it restarts.
    await this.#kill();
    this.#spawn();
  }

  /** The leader comes last, so that a single connection goes to a follower. */
  async connect(count: number): Promise<void> {
    const ports = await waitFor('a leader of etcd', 120_000, async () => {
      const ordered: number[] = [];
      for (const port of this.#clientPorts) {
        const metrics = await fetch(`${urlOf(port)}/metrics`).then((r) => r.text(), String);
        const has = (line: string): boolean => metrics.includes(`\netcd_server_${line}\n`);
        if (!has('has_leader 1')) return null;
        ordered.splice(has('is_leader 1') ? ordered.length : 0, 0, port);
      }
      return ordered;
    });
    this.#connections = Array.from({ length: count }, (_, index) => {
      return new GrpcConnection(ports[index % ports.length] as number);
    });
  }

  disconnect(): void {
    for (const connection of this.#connections) connection.close();
    this.#next = null;
  }

  async run(shape: BenchShape, ms: number): Promise<Slice> {
    const pids = this.#members.map(({ pid }) => pid as number);
    const before = usageOf(pids);
    const startMs = performance.now();
    const latencies = await this.#send(shape, startMs + ms);
    const seconds = (performance.now() - startMs) / 1000;
    const after = usageOf(pids);
    const count = latencies.length;
    return {
      count,
      perSecond: count / seconds,
      p50Ms: median(latencies),
      p99Ms: quantile(latencies, 0.99),
      processorUs: (after.processorUs - before.processorUs) / count,
      // Go moves its work between threads.
      busiestUs: Number.NaN,
      mainUs: Number.NaN,
      diskMbPerSecond: (after.writtenBytes - before.writtenBytes) / seconds / 1e6,
    };
  }

  /** Returns the latency of each operation. */
  async #send({ name, keys, shape }: BenchShape, untilMs: number): Promise<number[]> {
    if (keys === undefined || typeof shape === 'function') {
      throw new Error(`etcd cannot run "${name}"`);
    }
    this.#next ??= keys.workload();
    const [next, value] = [this.#next, valueOf(keys.valueBytes)];
    const [range, put] = [`${SERVICE}/Range`, `${SERVICE}/Put`];
    const latencies: number[] = [];
    const repeat = (connection: GrpcConnection): Promise<void> => {
      const { promise, resolve, reject } = Promise.withResolvers<void>();
      const send = (sentMs: number): void => {
        const { kind, key } = next();
        const request = requestOf(key, kind === 'read' ? SERIALIZABLE : value);
        connection.call(kind === 'read' ? range : put, request, (isOk) => {
          const nowMs = performance.now();
          latencies.push(nowMs - sentMs);
          if (!isOk) reject(new Error(`etcd refused a request of "${name}"`));
          else if (nowMs < untilMs) send(nowMs);
          else resolve();
        });
      };
      send(performance.now());
      return promise;
    };
    const lanes = this.#connections.flatMap((one) => Array(shape.outstanding).fill(one));
    await Promise.all(lanes.map(repeat));
    return latencies;
  }

  async #end(): Promise<void> {
    await this.#kill();
    rmSync(this.#directory, { recursive: true, force: true });
  }
}
