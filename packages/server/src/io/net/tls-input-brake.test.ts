/** Tests the brake with real TLS sockets, because it depends on Node's internals. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import type net from 'node:net';
import { it, type TestContext } from 'node:test';
import tls from 'node:tls';
import { TLS_SENDERS } from '../../ops/base/tuning.ts';
import { ours, SERVER, until, useSeats } from '../tls/tls-fixture.test-kit.ts';
import { TlsInputBrake } from './tls-input-brake.ts';

const COUNT = 5 * TLS_SENDERS;

useSeats();

/** Records which sockets were read in each iteration, by the order in which they connected. */
async function crowdOf(t: TestContext, isShort: () => boolean) {
  const pem = ours.issue(SERVER);
  const brake = new TlsInputBrake(isShort);
  const clients: tls.TLSSocket[] = [];
  const iterations: Set<number>[] = [];
  let [isOver, missingBytes] = [true, 0];
  const server = tls.createServer({ key: pem, cert: pem }, (socket) => {
    const id = clients.length - 1;
    brake.add(socket.on('error', () => socket.destroy()));
    socket.on('data', ({ length }: Buffer) => {
      if (isOver) {
        isOver = false;
        iterations.push(new Set());
        setImmediate(() => (isOver = true));
      }
      iterations.at(-1)?.add(id);
      missingBytes -= length;
    });
  });
  t.after(() => [server.close(), clients.map((client) => client.destroy())]);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as net.AddressInfo;
  const secureContext = tls.createSecureContext({ ca: ours.pem });
  while (clients.length < COUNT) {
    const client = tls.connect({ host: '127.0.0.1', port, servername: 'localhost', secureContext });
    clients.push(client.setNoDelay());
    await once(server, 'secureConnection');
    client.setMaxSendFragment(1024);
  }
  /** All clients send large input in small records, except that the last one sends a byte. */
  return async (rounds: number): Promise<Set<number>[]> => {
    const write = (client: net.Socket, id: number) => {
      const chunk = new Uint8Array(id === COUNT - 1 ? 1 : 8000);
      missingBytes += chunk.length;
      return new Promise((done) => client.write(chunk, done));
    };
    for (let round = 0; round < rounds; round++) await Promise.all(clients.map(write));
    await until(() => missingBytes === 0);
    return iterations.splice(0);
  };
}

it('brakes only when memory is short, starves no socket, and favours light ones', async (t) => {
  let isShort = true;
  const flood = await crowdOf(t, () => isShort);
  const braked = await flood(20);
  assert.ok(braked.every(({ size }) => size < 2 * TLS_SENDERS));
  assert.equal(new Set(braked.slice(0, 10).flatMap((ids) => [...ids])).size, COUNT);
  assert.ok((await flood(1)).slice(0, 3).some((ids) => ids.has(COUNT - 1)));
  isShort = false;
  assert.ok((await flood(1)).some(({ size }) => size > 2 * TLS_SENDERS));
});
