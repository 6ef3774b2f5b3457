/**
 * Tests connections to a host with several addresses: any address may be tried first, and each gets
 * enough time even if the server is slow to accept.
 */

import assert from 'node:assert/strict';
import dns from 'node:dns';
import { once } from 'node:events';
import { syncBuiltinESMExports } from 'node:module';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { type TestContext, test } from 'node:test';
import { Worker } from 'node:worker_threads';
import { dialPlain } from './dialing.ts';

const ADDRESSES = ['127.0.0.1', '127.0.0.2', '127.0.0.3'];

/** Mocks DNS so that every name resolves to these addresses, in this order. */
function resolveAll(t: TestContext, addresses: readonly string[]): void {
  const found = addresses.map((address) => ({ address, family: 4 }));
  const lookup = t.mock.method(dns, 'lookup', (...asked: unknown[]) => {
    process.nextTick(asked.at(-1) as (error: null, all: typeof found) => void, null, found);
  });
  syncBuiltinESMExports();
  t.after(() => {
    lookup.mock.restore();
    syncBuiltinESMExports();
  });
}

/** Connects and returns the remote address, or null on failure. */
function dialed(port: number, withinMs = 10_000): Promise<string | null> {
  return new Promise((resolve) => {
    dialPlain('all-members', port, withinMs, (socket) => {
      resolve(socket?.remoteAddress ?? null);
      socket?.destroy();
    });
  });
}

test('every address of a host name is used, even if DNS returns a fixed order', async (t) => {
  const server = createServer((socket) => socket.destroy()).listen(0, '0.0.0.0');
  t.after(() => server.close());
  await once(server, 'listening');
  resolveAll(t, ADDRESSES);
  const { port } = server.address() as AddressInfo;
  const seen = new Set<string | null>();
  for (let count = 0; count < 200 && seen.size < ADDRESSES.length; count++) {
    seen.add(await dialed(port));
  }
  assert.deepEqual([...seen].sort(), ADDRESSES);
});

/** A server in a worker thread that blocks, accepting nothing, until `gate` is set. */
const SLOW_SERVER = `
const { parentPort, workerData: { gate, host, port } } = require('node:worker_threads');
const server = require('node:net').createServer((socket) => socket.on('error', () => {}));
server.listen({ host, port, backlog: 1 }, () => {
  parentPort.postMessage(server.address().port);
  setImmediate(() => Atomics.wait(gate, 0, 0));
});`;

/** Starts a server whose accept queue is full until `open`, so the kernel drops new SYNs. */
async function slowServer(
  t: TestContext,
  host: string,
  port: number,
): Promise<{ readonly port: number; open(): void }> {
  const gate = new Int32Array(new SharedArrayBuffer(4));
  const worker = new Worker(SLOW_SERVER, { eval: true, workerData: { gate, host, port } });
  const [listening] = (await once(worker, 'message')) as [number];
  const open = (): void => {
    Atomics.store(gate, 0, 1);
    Atomics.notify(gate, 0);
  };
  const waiting: Socket[] = [];
  t.after(async () => {
    for (const socket of waiting) socket.destroy();
    open();
    await worker.terminate();
  });
  // A backlog of 1 holds two connections.
  for (let count = 0; count < 2; count++) {
    const socket = connect({ host, port: listening });
    socket.on('error', () => {});
    waiting.push(socket);
    await once(socket, 'connect');
  }
  return { port: listening, open };
}

test('a server that is slow to accept is reached at any of the addresses', async (t) => {
  resolveAll(t, ADDRESSES);
  // The port is chosen on 127.0.0.1, where the connections of other processes also take theirs.
  const { port } = await slowServer(t, '127.0.0.1', 0);
  const { open } = await slowServer(t, '127.0.0.2', port);
  await slowServer(t, '127.0.0.3', port);
  const reached = dialed(port);
  setTimeout(open, 700);
  assert.equal(await reached, '127.0.0.2');
});
