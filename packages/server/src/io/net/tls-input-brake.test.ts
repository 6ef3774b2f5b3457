/** Tests the brake with real TLS sockets, because it depends on Node's internals. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import type net from 'node:net';
import { it } from 'node:test';
import tls from 'node:tls';
import { ours, SERVER, until, useSeats } from '../tls/tls-seat.test-kit.ts';
import { FEW_SOCKETS, SENDERS_MAX, TlsInputBrake } from './tls-input-brake.ts';

useSeats();

it('spreads large input over iterations, and neither loses nor starves any', async (t) => {
  const pem = ours.issue(SERVER);
  const brake = new TlsInputBrake();
  const received = new Map<net.Socket, number>();
  const inIteration = new Set<net.Socket>();
  const clients: net.Socket[] = [];
  let [mostAtOnce, iterations, longestWait] = [0, 0, 0];
  const server = tls.createServer({ key: pem, cert: pem }, (socket) => {
    received.set(socket, 0);
    brake.add(socket.on('error', () => socket.destroy()));
    socket.on('data', ({ length }: Buffer) => {
      if (received.get(socket) === 0) longestWait = iterations;
      received.set(socket, (received.get(socket) ?? 0) + length);
      if (inIteration.size === 0) iterations++;
      if (inIteration.size === 0) setImmediate(() => inIteration.clear());
      mostAtOnce = Math.max(mostAtOnce, inIteration.add(socket).size);
    });
  });
  t.after(() => [server.close(), clients.map((client) => client.destroy())]);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as net.AddressInfo;
  const secureContext = tls.createSecureContext({ ca: ours.pem });
  while (clients.length < FEW_SOCKETS + SENDERS_MAX) {
    const client = tls.connect({ host: '127.0.0.1', port, servername: 'localhost', secureContext });
    clients.push(client);
    await once(client, 'secureConnect');
  }
  await until(() => received.size === clients.length);
  const [rounds, chunk] = [20, new Uint8Array(8000)];
  for (let round = 0; round < rounds; round++) {
    await Promise.all(clients.map((client) => new Promise((done) => client.write(chunk, done))));
  }
  await until(() => [...received.values()].every((bytes) => bytes === rounds * chunk.length));
  assert.ok(mostAtOnce <= SENDERS_MAX, `${mostAtOnce} sockets were read in one iteration`);
  assert.ok(longestWait < rounds / 2, `a socket waited for ${longestWait} iterations`);
});
