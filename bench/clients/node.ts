/**
 * Benchmarks a Node client: `node.js CLIENT HOSTS OPERATION OUTSTANDING SECONDS`. CLIENT is
 * `zabra`, or the directory in which node-zookeeper-client is installed. Prints the rate, the
 * median and 99th percentile in ms, and CPU µs per operation.
 */

import { createRequire } from 'node:module';
import { join } from 'node:path';
import process from 'node:process';
import { connect } from '@zabra/client';
import { median, quantile } from '../figures.ts';

type Call = () => Promise<unknown>;

interface OtherClient {
  connect(): void;
  once(event: 'connected', listener: () => void): void;
  getData(path: string, done: (error: unknown) => void): void;
  setData(path: string, data: Buffer, done: (error: unknown) => void): void;
}

const [, , client = '', hosts = '', operation = '', outstanding = '', seconds = ''] = process.argv;
const PATH = '/bench';
const DATA = Buffer.alloc(1024, 'x');
const WARM_UP_MS = 6000;

async function callOfZabra(): Promise<Call> {
  const zk = await connect(hosts);
  return operation === 'get' ? () => zk.getData(PATH) : () => zk.setData(PATH, DATA);
}

async function callOfOther(): Promise<Call> {
  const { createClient } = createRequire(join(client, 'index.js'))('node-zookeeper-client') as {
    createClient: (hosts: string) => OtherClient;
  };
  const zk = createClient(hosts);
  const isConnected = new Promise<void>((resolve) => {
    zk.once('connected', resolve);
  });
  zk.connect();
  await isConnected;
  return () =>
    new Promise<void>((resolve, reject) => {
      const done = (error: unknown): void => (error ? reject(error as Error) : resolve());
      if (operation === 'get') zk.getData(PATH, done);
      else zk.setData(PATH, DATA, done);
    });
}

const call = await (client === 'zabra' ? callOfZabra() : callOfOther());
const latencies: number[] = [];
const fromMs = performance.now() + WARM_UP_MS;
const untilMs = fromMs + Number(seconds) * 1000;

async function goOn(): Promise<void> {
  for (;;) {
    const startMs = performance.now();
    if (startMs >= untilMs) return;
    await call();
    if (startMs >= fromMs) latencies.push(performance.now() - startMs);
  }
}

let before = process.cpuUsage();
setTimeout(() => {
  before = process.cpuUsage();
}, WARM_UP_MS);
await Promise.all(Array.from({ length: Number(outstanding) }, goOn));
const { user, system } = process.cpuUsage(before);
const count = latencies.length;
const rate = count / Number(seconds);
console.log(rate, median(latencies), quantile(latencies, 0.99), (user + system) / count);
process.exit(0);
