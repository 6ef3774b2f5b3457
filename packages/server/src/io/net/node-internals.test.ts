/** Tests that this version of Node has the internals, and what happens on one that lacks them. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import net from 'node:net';
import { it } from 'node:test';
import tls from 'node:tls';
import * as internals from './node-internals.ts';

it('finds every internal on this version of Node', async (t) => {
  const server = net.createServer({ pauseOnConnect: true }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const client = net.connect((server.address() as net.AddressInfo).port, '127.0.0.1');
  const [accepted] = (await once(server, 'connection')) as [net.Socket];
  assert.deepEqual(internals.lackingInternals(server), []);
  assert.ok(internals.descriptorOf(accepted) > 2);
  const buffer = new Uint8Array(8);
  const count = await new Promise((resolve) => {
    const callback = (bytes: number): boolean => (resolve(bytes), true);
    const moved = internals.withReadOptions(accepted, { buffer, callback })?.resume();
    t.after(() => [moved?.destroy(), client.destroy(), server.close()]);
    client.write(Uint8Array.of(7));
  });
  assert.deepEqual([count, buffer[0]], [1, 7]);
  internals.allowPartialTrustChain(new tls.Server());
});

it('falls back, or refuses, without the internals', () => {
  const socket = new net.Socket();
  const onread = { buffer: new Uint8Array(1), callback: () => true };
  assert.equal(internals.lackingInternals(new net.Server()).length, 3);
  assert.equal(internals.descriptorOf(socket), -1);
  assert.equal(internals.withReadOptions(socket, onread), null);
  assert.throws(() => internals.allowPartialTrustChain({} as tls.Server), Error);
});
