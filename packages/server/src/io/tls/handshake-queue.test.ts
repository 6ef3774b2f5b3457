/** Tests the order and the limits of queued TLS handshakes, alone and with real sockets. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import net from 'node:net';
import process from 'node:process';
import { describe, it, type TestContext } from 'node:test';
import { ACTIVE_MAX, ACTIVE_PER_HOST_MAX, HandshakeQueue } from './handshake-queue.ts';
import { alice, hello, open, type TlsFixture, until, useSeats } from './tls-fixture.test-kit.ts';

useSeats();

function queueWith(counts: Readonly<Record<string, number>>) {
  const queue = new HandshakeQueue<string>();
  const steps: string[] = [];
  const add = (address: string, key: string) => queue.start(address, key, () => steps.push(key));
  for (const [address, count] of Object.entries(counts)) {
    for (let n = 0; n < count; n++) add(address, `${address}${n}`);
  }
  return { queue, steps, add };
}

describe('HandshakeQueue', () => {
  it('lets addresses take turns, and skips cancelled handshakes', async () => {
    const { queue, steps } = queueWith({ a: 4, b: 1, c: 2 });
    queue.remove('a', 'a1');
    await until(() => steps.length >= 6);
    assert.deepEqual(steps, ['a0', 'b0', 'c0', 'a2', 'c1', 'a3']);
  });

  it('limits active handshakes, except for the first one of an address', async () => {
    const { queue, steps, add } = queueWith({ a: 100, b: 100, c: 100 });
    await until(() => steps.length >= ACTIVE_MAX);
    add('d', 'd0');
    add('d', 'd1');
    await until(() => steps.includes('d0'));
    assert.equal(steps.length, ACTIVE_MAX + 1);
    queue.remove('d', 'd0');
    queue.finish('a0', () => steps.push('finished'));
    await until(() => steps.includes('d1'));
    assert.deepEqual(steps.slice(ACTIVE_MAX), ['d0', 'finished', 'd1']);
  });

  it('yields to the event loop between slices, and counts work in the next tick', async (t) => {
    let nowMs = 0;
    t.mock.method(performance, 'now', () => nowMs);
    const queue = new HandshakeQueue<number>();
    const yieldedAtMs: number[] = [];
    const step = (): void => {
      process.nextTick(() => (nowMs += 2));
      setImmediate(() => yieldedAtMs.push(nowMs));
    };
    for (let key = 0; key < 6; key++) queue.start('a', key, step);
    await until(() => yieldedAtMs.length === 6);
    assert.deepEqual(yieldedAtMs, [4, 4, 8, 8, 12, 12]);
  });

  it('finds a surplus only in a much longer queue', () => {
    const { queue } = queueWith({ a: 5, b: 9, c: 1 });
    const surplus = ['a', 'b', 'c', 'new'].map((address) => queue.surplusFor(address));
    assert.deepEqual(surplus, [undefined, undefined, 'b0', 'b0']);
  });
});

/** Opens connections from 127.0.0.2 that stall after the first byte of the handshake. */
async function stall(t: TestContext, { world }: TlsFixture, count: number): Promise<net.Socket[]> {
  const sockets: net.Socket[] = [];
  t.after(() => sockets.map((socket) => socket.destroy()));
  while (sockets.length < count) {
    const socket = net.connect({ host: '127.0.0.1', port: world.port, localAddress: '127.0.0.2' });
    sockets.push(socket.on('error', () => socket.destroy()).resume());
    socket.write(Uint8Array.of(0x16));
    await once(socket, 'connect');
  }
  return sockets;
}

describe('a burst of TLS connections', { skip: process.platform !== 'linux' }, () => {
  const count = ACTIVE_PER_HOST_MAX + 20;

  it('is served completely', async () => {
    const fixture = await open();
    const replies = await Promise.all(Array.from({ length: count }, () => hello(fixture, alice)));
    assert.deepEqual(new Set(replies), new Set(['<hello>']));
  });

  it('from one address does not lock out another', async (t) => {
    const fixture = await open({ handshakesMax: count });
    await stall(t, fixture, count + 1);
    await until(() => /127\.0\.0\.2.*outstandingHandshake\.limit/.test(fixture.log.join('\n')));
    assert.equal(await hello(fixture, alice), '<hello>');
  });

  it('drops queued connections that give up or wait too long', async (t) => {
    const fixture = await open({ silenceMs: 3000 });
    const [impatient, last] = (await stall(t, fixture, ACTIVE_PER_HOST_MAX + 2)).slice(-2);
    impatient?.end();
    await until(() => impatient?.destroyed === true && last?.destroyed === true);
    assert.equal(fixture.log.filter((line) => /has waited 3000 ms/.test(line)).length, 1);
  });
});
