/**
 * Three members of etcd with default settings, as a peer in the workload of one writer. The writer
 * calls the gRPC method `Put` on a follower.
 */

import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { type ClientHttp2Session, connect } from 'node:http2';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts } from '#server/host/free-ports.test-kit.js';
import { waitFor } from '../test/integration/process/wait-for.ts';
import type { Distance } from './distance.ts';
import { median, quantile } from './figures.ts';
import { usageOf } from './process-usage.ts';
import { type BenchShape, pathOf } from './shapes.ts';
import type { Slice } from './side.ts';

const MEMBERS = [0, 1, 2];
const urlOf = (port: number | undefined): string => `http://127.0.0.1:${port}`;

/** The version of the `etcd` command, or null if there is none. */
export function etcdVersion(): string | null {
  const { stdout } = spawnSync('etcd', ['--version'], { encoding: 'utf8' });
  return /etcd Version: (\S+)/.exec(stdout ?? '')?.[1] ?? null;
}

/** A gRPC message that holds a `PutRequest`, whose fields 1 and 2 are the key and the value. */
function putOf(key: string, valueBytes: number): Buffer {
  const varint = (n: number): number[] => (n < 128 ? [n] : [(n % 128) + 128, ...varint(n >> 7)]);
  const message = Buffer.concat([
    Buffer.from([0, 0, 0, 0, 0, 0x0a, ...varint(key.length)]),
    Buffer.from(key),
    Buffer.from([0x12, ...varint(valueBytes)]),
    Buffer.alloc(valueBytes, 'x'),
  ]);
  message.writeUInt32BE(message.length - 5, 1);
  return message;
}

export class EtcdSide {
  readonly ensemble = { end: (): Promise<void> => this.#end() };
  readonly #directory = mkdtempSync(join(tmpdir(), 'zabra-etcd-'));
  readonly #members: ChildProcess[] = [];
  #clientPorts: number[] = [];
  #session: ClientHttp2Session | null = null;

  static async start(distance: Distance): Promise<EtcdSide> {
    const side = new EtcdSide();
    const peerPorts = await freePorts(MEMBERS.length);
    const delayed = await distance.delay(peerPorts);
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
      const words = Object.entries(options).map(([name, value]) => `--${name}=${value}`);
      side.#members.push(spawn('etcd', words, { stdio: 'ignore' }));
    }
    return side;
  }

  async connect(): Promise<void> {
    const followerPort = await waitFor('a follower of etcd', 30_000, async () => {
      for (const port of this.#clientPorts) {
        const metrics = await fetch(`${urlOf(port)}/metrics`).then((r) => r.text(), String);
        const has = (line: string): boolean => metrics.includes(`\netcd_server_${line}\n`);
        if (has('has_leader 1') && has('is_leader 0')) return port;
      }
      return null;
    });
    this.#session = connect(urlOf(followerPort));
  }

  disconnect(): void {
    this.#session?.destroy();
  }

  async run({ payloadBytes }: BenchShape, ms: number): Promise<Slice> {
    const pids = this.#members.map(({ pid }) => pid as number);
    const before = usageOf(pids);
    const latencies: number[] = [];
    const startMs = performance.now();
    for (let sentMs = startMs; sentMs < startMs + ms; sentMs = performance.now()) {
      await this.#put(putOf(pathOf(latencies.length), payloadBytes));
      latencies.push(performance.now() - sentMs);
    }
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

  #put(message: Buffer): Promise<void> {
    const call = (this.#session as ClientHttp2Session).request({
      ':method': 'POST',
      ':path': '/etcdserverpb.KV/Put',
      'content-type': 'application/grpc',
      te: 'trailers',
    });
    return new Promise((resolve, reject) => {
      call.on('trailers', (trailers) => trailers['grpc-status'] === '0' && resolve());
      call.on('error', reject).on('close', () => reject(new Error('etcd refused a write')));
      call.resume().end(message);
    });
  }

  async #end(): Promise<void> {
    const running = this.#members.filter((member) => member.kill('SIGKILL'));
    await Promise.all(running.map((member) => once(member, 'exit')));
    rmSync(this.#directory, { recursive: true, force: true });
  }
}
