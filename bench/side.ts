/**
 * Side: one system under test. It creates the znodes that the workloads use, holds a workload's
 * connections, and measures the throughput and cost of each time slice. The systems in a comparison
 * are independent of each other.
 */

import { appendFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { OpCode } from '@zabra/protocol';
import { freePorts } from '#server/host/free-ports.test-kit.js';
import { TestEnsemble } from '../test/integration/process/ensemble.ts';
import type { ServerKind, ServerProcess } from '../test/integration/process/server-process.ts';
import { PLAIN } from './conditions.ts';
import { median, quantile } from './figures.ts';
import { LoadConnection } from './load-connection.ts';
import { usageOf } from './process-usage.ts';
import { type BenchShape, createKey, KEYS } from './shapes.ts';

export interface Slice {
  /** All operations, including those that were still in flight at the end. */
  readonly count: number;
  readonly perSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  /** Total CPU time of all servers, per operation. */
  readonly processorUs: number;
  /** Total disk write rate of all servers; 0 for read workloads. */
  readonly diskMbPerSecond: number;
}

/** The part of an ensemble's interface that Side uses. */
export interface Servers {
  readonly servers: readonly Pick<ServerProcess, 'clientPort' | 'pid'>[];
  end(failed?: boolean): Promise<void>;
}

export class Side<Ensemble extends Servers = Servers> {
  readonly ensemble: Ensemble;
  #connections: LoadConnection[] = [];
  #secure: { readonly ports: readonly number[]; readonly ca: string } | null = null;

  private constructor(ensemble: Ensemble) {
    this.ensemble = ensemble;
  }

  static async start(
    kind: ServerKind,
    servers: number,
    { environment, tls, distance } = PLAIN,
  ): Promise<Side<TestEnsemble>> {
    const ensemble = await TestEnsemble.create({
      kinds: Array.from({ length: servers }, () => kind),
      extra: ['globalOutstandingLimit=100000', ...(tls?.configLines ?? [])],
      environment,
    });
    const securePorts = tls === null ? [] : await freePorts(servers);
    for (const [index, port] of securePorts.entries()) {
      const lines = `secureClientPortAddress=127.0.0.1\nsecureClientPort=${port}\n`;
      appendFileSync(ensemble.servers[index]?.configFile as string, lines);
    }
    await distance?.separate(ensemble.servers);
    await ensemble.start();
    if (servers > 1) {
      // The leader comes last, so that a single connection goes to a follower.
      const at = ensemble.servers.indexOf(await ensemble.leader());
      ensemble.servers.push(...ensemble.servers.splice(at, 1));
      securePorts.push(...securePorts.splice(at, 1));
    }
    const side = await Side.of(ensemble);
    if (tls !== null) side.#secure = { ports: securePorts, ca: tls.ca };
    return side;
  }

  /** Wraps a running, empty ensemble and creates the workloads' znodes. */
  static async of<Ensemble extends Servers>(ensemble: Ensemble): Promise<Side<Ensemble>> {
    const filler = new LoadConnection();
    await filler.open(ensemble.servers[0]?.clientPort as number);
    const shape = { opcode: OpCode.create, writeBody: createKey, outstanding: 1 };
    await filler.send(shape, 0, KEYS + 1);
    filler.close();
    return new Side(ensemble);
  }

  async connect(count: number): Promise<void> {
    const ports = this.#secure?.ports ?? this.ensemble.servers.map(({ clientPort }) => clientPort);
    for (let index = 0; index < count; index++) {
      const connection = new LoadConnection();
      await connection.open(ports[index % ports.length] as number, this.#secure?.ca);
      this.#connections.push(connection);
    }
  }

  disconnect(): void {
    for (const connection of this.#connections) connection.close();
    this.#connections = [];
  }

  async run(
    shape: Pick<BenchShape, 'name' | 'shape' | 'payloadBytes'>,
    ms: number,
  ): Promise<Slice> {
    const connections = this.#connections;
    const pids = this.ensemble.servers.map(({ pid }) => pid);
    for (const connection of connections) connection.take();
    const before = usageOf(pids);
    const startMs = performance.now();
    for (const connection of connections) connection.start(shape.shape);
    await sleep(ms);
    const taken = connections.map((connection) => connection.take());
    const elapsed = (performance.now() - startMs) / 1000;
    const after = usageOf(pids);
    await Promise.all(connections.map((connection) => connection.drain()));
    const errors = taken.reduce((sum, { errors: e }) => sum + e, 0);
    if (errors > 0) throw new Error(`${errors} requests of "${shape.name}" failed`);
    const latencies = taken.flatMap(({ latencies: l }) => l);
    const replies = taken.reduce((sum, { replies: r }) => sum + r, 0);
    // If the OS does not count written bytes, use the payload that each server received.
    const payloadBytes = replies * shape.payloadBytes * pids.length;
    const writtenBytes = after.writtenBytes - before.writtenBytes || payloadBytes;
    return {
      count: replies + connections.reduce((sum, connection) => sum + connection.take().replies, 0),
      perSecond: replies / elapsed,
      p50Ms: median(latencies),
      p99Ms: quantile(latencies, 0.99),
      processorUs: (after.processorUs - before.processorUs) / replies,
      diskMbPerSecond: shape.payloadBytes > 0 ? writtenBytes / elapsed / 1e6 : 0,
    };
  }
}
