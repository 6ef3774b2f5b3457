/** Tests that a client that leaks sessions cannot exhaust the memory or disk of a full server. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { javaHost } from '@zabra/protocol';
import { create, OverloadFixture, MIB } from './overload-fixture.test-kit.ts';

it('admits one session a second from each address, once sessions have spent the reserve', () => {
  const fixture = new OverloadFixture();
  const opens = (host: string): boolean => {
    const client = fixture.connect(host);
    client.handshake({ timeoutMs: 10_000 });
    return !client.connection.destroy;
  };
  fixture.setLimit(4 * MIB);
  fixture.repeat((index) => create(`/fill${index}`, 10_000));
  fixture.pass(200);
  assert.deepEqual(['10.0.0.2', '10.0.0.2'].map(opens), [true, true]);
  const { sessions } = fixture.server.state.database;
  for (let id = 1; id <= 1000; id++) sessions.put(7, id, 600_000);
  fixture.pass(200);
  assert.deepEqual(['10.0.0.2', '10.0.0.2', '10.0.0.3'].map(opens), [true, false, true]);
  fixture.pass(1000);
  assert.ok(opens('10.0.0.2'));
  fixture.setLimit(512 * MIB);
  assert.deepEqual(['10.0.0.2', '10.0.0.2'].map(opens), [true, true]);
});

it('slows down sessions that use much of a full disk, and stops them before it runs out', () => {
  const fixture = new OverloadFixture();
  const opens = (host: string): boolean => {
    const client = fixture.connect(host);
    client.handshake({ timeoutMs: 10_000 });
    return !client.connection.destroy;
  };
  const opensAt = (freeBytes: number, hosts: readonly string[]): boolean[] => {
    // The reserve is 100,000 bytes.
    const space = { freeBytes, sizeBytes: 2_000_000 };
    fixture.pass(11_000);
    fixture.server.overload.disk.onSpaces({ log: space, snap: space, isShared: true }, 0);
    fixture.pass(200);
    return hosts.map(opens);
  };
  const loop = new Array<string>(30).fill('10.0.0.2');
  assert.equal(opensAt(40_000, loop).filter(Boolean).length, 14);
  const hosts = ['10.0.0.2', '10.0.0.2', '10.0.0.3', '127.0.0.1'];
  assert.deepEqual(opensAt(40_000, hosts), [true, false, true, true]);
  assert.deepEqual(opensAt(20_000, hosts), [false, false, false, true]);
  // In the form in which the network layer reports them.
  const others = ['::1', '::ffff:127.0.0.2', '::2', '1::1'].map(javaHost);
  assert.deepEqual(opensAt(20_000, others), [true, true, false, false]);
  assert.deepEqual(opensAt(5000, hosts), [false, false, false, false]);
  assert.deepEqual(opensAt(110_000, hosts), [true, true, true, true]);
});
