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
import type { Crowd, Work } from './crowd.ts';
import { median, quantile } from './figures.ts';
import { LoadConnection, type Shape } from './load-connection.ts';
import { Pipeline } from './pipeline.ts';
import { threadUsageOf, threadUsageSince, type ThreadUsage, usageOf } from './process-usage.ts';
import { type BenchShape, createKey, type DataSet, KEYS } from './shapes.ts';

export interface Slice {
  /** All operations, including those that were still in flight at the end. */
  readonly count: number;
  readonly perSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  /** Total CPU time of all servers, per operation. */
  readonly processorUs: number;
  /** The CPU time per operation of the busiest thread of any server, without the JVM's own. */
  readonly busiestUs: number;
  /** Likewise for the busiest main thread, which is meaningful only for Node. */
  readonly mainUs: number;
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
  #crowd: Crowd | null = null;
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

  async fill(data: DataSet): Promise<void> {
    const pipeline = await Pipeline.open(this.ensemble.servers.at(-1)?.clientPort as number);
    for (const request of data.requests()) await pipeline.prepare([request])();
    await pipeline.close();
  }

  async connect(count: number, shape?: BenchShape['shape']): Promise<void> {
    const plainPorts = this.ensemble.servers.map(({ clientPort }) => clientPort);
    const { ports = plainPorts, ca } = this.#secure ?? {};
    if (typeof shape === 'function') {
      const target = { port: ports.at(-1) as number, plainPort: plainPorts.at(-1) as number, ca };
      this.#crowd = await shape(target, count);
      return;
    }
    const nextScript = shape !== undefined && 'scripts' in shape ? shape.scripts() : null;
    for (let index = 0; index < count; index++) {
      const connection = new LoadConnection(nextScript?.());
      await connection.open(ports[index % ports.length] as number, ca);
      this.#connections.push(connection);
    }
  }

  disconnect(): void {
    for (const connection of this.#connections) connection.close();
    this.#connections = [];
    this.#crowd?.close();
    this.#crowd = null;
  }

  async run(
    { name, shape, payloadBytes }: Pick<BenchShape, 'name' | 'shape' | 'payloadBytes'>,
    ms: number,
  ): Promise<Slice> {
    const connections = this.#connections;
    const pids = this.ensemble.servers.map(({ pid }) => pid);
    for (const connection of connections) connection.take();
    const [before, threadsBefore] = [usageOf(pids), threadUsageOf(pids)];
    const startMs = performance.now();
    const { replies, errors, latencies } = await (typeof shape === 'function'
      ? (this.#crowd as Crowd).run(ms)
      : this.#send(shape, ms));
    const elapsed = (performance.now() - startMs) / 1000;
    const [after, threads] = [usageOf(pids), threadUsageSince(threadsBefore, pids)];
    await Promise.all(connections.map((connection) => connection.drain()));
    if (errors > 0) throw new Error(`${errors} requests of "${name}" failed`);
    const busiestUs = (counts: (thread: ThreadUsage) => boolean): number =>
      Math.max(...threads.filter(counts).map(({ processorUs }) => processorUs)) / replies;
    // If the OS does not count written bytes, use the payload that each server received.
    const receivedBytes = replies * payloadBytes * pids.length;
    const writtenBytes = after.writtenBytes - before.writtenBytes || receivedBytes;
    return {
      count: replies + connections.reduce((sum, connection) => sum + connection.take().replies, 0),
      perSecond: replies / elapsed,
      p50Ms: median(latencies),
      p99Ms: quantile(latencies, 0.99),
      processorUs: (after.processorUs - before.processorUs) / replies,
      busiestUs: busiestUs(({ isJvmService }) => !isJvmService),
      mainUs: busiestUs(({ isMain }) => isMain),
      diskMbPerSecond: payloadBytes > 0 ? writtenBytes / elapsed / 1e6 : 0,
    };
  }

  /** The connections are still sending when this returns. */
  async #send(shape: Shape, ms: number): Promise<Work> {
    for (const connection of this.#connections) connection.start(shape);
    await sleep(ms);
    const taken = this.#connections.map((connection) => connection.take());
    return {
      replies: taken.reduce((sum, { replies }) => sum + replies, 0),
      errors: taken.reduce((sum, { errors }) => sum + errors, 0),
      latencies: taken.flatMap(({ latencies }) => latencies),
    };
  }
}
