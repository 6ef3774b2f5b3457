/** Tests the tools and the client with CAs that have signed each other, which make Node loop. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { it, type TestContext } from 'node:test';
import tls from 'node:tls';
import { open } from '@zabra/client';
import { Authority, CN } from '../io/tls/certificates.test-kit.ts';
import { askWord } from './four-letter-word.ts';

const [a, b] = [new Authority('A'), new Authority('B')];
const crossed = [new Authority('A', { key: a.key }, b), new Authority('B', { key: b.key }, a)];
const trust = { ca: crossed.map(({ pem }) => pem).join(''), allowPartialTrustChain: true };
const issuer = new Authority('Issuer', {}, a);
const own = issuer.issue({ subject: [[CN, 'server']], dnsNames: ['localhost'] }) + issuer.pem;

/** Emits `heard` at the first bytes after a handshake. */
async function listen(test: TestContext): Promise<[tls.Server, number]> {
  const server = tls.createServer({ key: own, cert: own }, (socket) => {
    socket.on('error', () => {}).once('data', () => server.emit('heard', socket.end('imok')));
  });
  test.after(() => server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return [server, (server.address() as AddressInfo).port];
}

it('sends a four-letter word, and still checks the host name', async (test) => {
  const [, port] = await listen(test);
  const ask = (servername: string) =>
    askWord('127.0.0.1', port, 'ruok', 10_000, { ...trust, servername });
  assert.equal(await ask('localhost'), 'imok');
  await assert.rejects(ask('other'), /does not match/);
});

it('connects the client', { timeout: 10_000 }, async (test) => {
  const [server, port] = await listen(test);
  const client = open(`127.0.0.1:${port}`, { tls: { ...trust, serverName: 'localhost' } });
  test.after(() => client.close());
  const [socket] = await once(server, 'heard');
  assert.equal(socket.servername, 'localhost');
});
