/**
 * Tests real I/O threads over loopback sockets: that the state machine sees no difference, and what
 * only threads can do wrong. The tests need Linux and the package koffi.
 */

import assert from 'node:assert/strict';
import { createHash, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import fs from 'node:fs';
import type net from 'node:net';
import { afterEach, describe, it } from 'node:test';
import type { Worker } from 'node:worker_threads';
import { READ_BYTES } from '../../ops/base/tuning.ts';
import type { Output } from '../../peer/api/ready.ts';
import { systemClock } from '../clock.ts';
import { BARE, makeWorld, readToEnd, type World } from '../fake-machine.test-kit.ts';
import { clientCases } from '../net/client-cases.test-kit.ts';
import { kernelMemory } from '../net/kernel-queues.ts';
import { SocketGate } from '../net/socket-gate.ts';
import { writePem } from '../tls/certificates.test-kit.ts';
import * as TlsFixture from '../tls/tls-fixture.test-kit.ts';
import { IoThreads } from './io-threads.ts';
import { INPUT_WINDOW_BYTES } from './thread-protocol.ts';

const MIB = 1 << 20;
const { alice, hello, open, until } = TlsFixture;

let pools: IoThreads[] = [];
let deaths: string[] = [];

TlsFixture.useSeats();
afterEach(async () => {
  await Promise.all(pools.map((pool) => pool.stop()));
  assert.deepEqual(deaths, []);
  pools = [];
});

function makeThreads(count = 2, sharedReads = true, gate = new SocketGate(-1, () => {})) {
  const threads = new IoThreads({ count, sharedReads, gate, onDeath: (why) => deaths.push(why) });
  pools.push(threads);
  return threads;
}

function listen(threads = makeThreads(1)): Promise<World> {
  return makeWorld({ ...BARE, threads }).listen();
}

async function connect(world: World): Promise<[net.Socket, Output]> {
  const { outputs } = world.machine;
  const id = outputs.size + 1;
  const socket = await world.connect();
  await world.machine.until(() => outputs.has(id));
  return [socket, outputs.get(id) as Output];
}

function inTurn({ machine }: World, action: () => void): Promise<void> {
  return machine.until(() => {
    action();
    return true;
  });
}

async function digestOf(socket: net.Socket): Promise<string> {
  const hash = createHash('sha1');
  for await (const chunk of socket) hash.update(chunk);
  return hash.digest('hex');
}

for (const sharedReads of [true, false]) {
  describe(`A client of an I/O thread, shared read buffer: ${sharedReads}`, () => {
    clientCases(() => ({ ...BARE, threads: makeThreads(1, sharedReads) }));
  });
}

describe('I/O threads, output', () => {
  it('keeps the order of large, small and shared bytes while the ring is full', async () => {
    const world = await listen();
    const clients: [net.Socket, Output][] = [];
    for (let count = 0; count < 8; count++) clients.push(await connect(world));
    const hash = createHash('sha1');
    const digests = clients.map(([socket]) => digestOf(socket));
    const outputs = clients.map(([, output]) => output);
    for (const [turn, length] of [MIB, 3, 5000, 3, 3, 100_000, MIB, 70_000, 1].entries()) {
      const [own, list] = [randomBytes(length), randomBytes(turn % 3 === 2 ? 300_000 : 0)];
      hash.update(own).update(list);
      await inTurn(world, () => {
        for (const output of outputs) {
          output.bytes.raw(own, 0, length);
          if (list.length > 0) output.shared = [{ at: output.bytes.position, bytes: list }];
          output.closeAfterFlush = length === 1;
          world.machine.ready.touch(output);
        }
      });
    }
    assert.deepEqual(await Promise.all(digests), Array(8).fill(hash.digest('hex')));
  });

  it("serves a light client beside stalled ones, and reports the kernel's queues", async () => {
    const world = await listen();
    const [[stalled, heavy], [prompt, light]] = [await connect(world), await connect(world)];
    stalled.pause().on('error', () => {});
    // The threads of earlier tests were stopped before they had reported every close.
    kernelMemory.queuedBytes = 0;
    await inTurn(world, () => world.machine.write(heavy, 'x'.repeat(32 * MIB)));
    await world.machine.until(() => (heavy.kernelOutputBytes ?? 0) > 0);
    assert.ok(heavy.unsentBytes >= 32 * MIB, 'the buffer is held until its last byte has left');
    assert.equal(kernelMemory.queuedBytes, heavy.kernelOutputBytes);
    await inTurn(world, () => world.machine.write(light, 'quick'));
    assert.equal(String((await once(prompt, 'data'))[0]), 'quick');
    await inTurn(world, () => {
      heavy.destroy = true;
      world.machine.ready.touch(heavy);
    });
    await world.machine.find('client closed');
    assert.deepEqual([heavy.unsentBytes, kernelMemory.queuedBytes], [0, 0]);
    prompt.destroy();
    stalled.destroy();
  });

  it('gives up on a closing connection whose client does not read', async () => {
    const world = await listen();
    const [socket, output] = await connect(world);
    socket.pause().on('error', () => {});
    await inTurn(world, () => {
      world.machine.write(output, 'x'.repeat(32 * MIB));
      output.closeAfterFlush = true;
    });
    assert.equal((await world.machine.find('client closed')).text, 'closed by this server');
    socket.destroy();
  });

  it('delivers what the rings and queues hold at a planned stop', async () => {
    const world = await listen();
    const [socket, output] = await connect(world);
    const text = readToEnd(socket);
    await inTurn(world, () => {
      world.machine.write(output, 'x'.repeat(2 * MIB));
      output.closeAfterFlush = true;
      world.loop.stop();
    });
    await until(() => world.exits.length > 0);
    await pools[0]?.stop();
    assert.equal((await text).length, 2 * MIB);
  });
});

describe('I/O threads, leases', () => {
  for (const [field, read, outcome] of [
    ['sendByMs', systemClock.nowMs, 'renewed'],
    ['sendByMs', systemClock.nowMs, 'lost'],
    ['sendByWallMs', systemClock.wallMs, 'renewed'],
  ] as const) {
    it(`holds output whose ${field} has passed, until the lease is ${outcome}`, async () => {
      const world = await listen();
      const { machine } = world;
      const [socket, output] = await connect(world);
      const text = readToEnd(socket);
      await inTurn(world, () => {
        Object.assign(output, { [field]: read(), closeAfterFlush: true });
        machine.write(output, 'late');
      });
      // The thread asks for a later time.
      await machine.until(() => output.touched);
      assert.equal(socket.bytesRead, 0);
      await inTurn(world, () => {
        Object.assign(output, outcome === 'lost' ? { destroy: true } : { [field]: Infinity });
        machine.ready.touch(output);
      });
      assert.equal(await text, outcome === 'lost' ? '' : 'late');
    });
  }
});

describe('I/O threads, input', () => {
  it('takes one window from each flooding client while the main thread is busy', async () => {
    const world = await listen();
    const { machine } = world;
    const clients: [net.Socket, Output][] = [];
    for (let count = 0; count < 20; count++) clients.push(await connect(world));
    machine.onInput = (_heard, output) => {
      if (output !== undefined) output.pauseReading = true;
    };
    for (const [socket] of clients) socket.on('error', () => {}).write(Buffer.alloc(8 * MIB));
    // More arrives than the ring holds, so the thread must wait too.
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 200);
    await machine.until(() => clients.every(([, output]) => (output.kernelInputBytes ?? 0) > 0));
    assert.ok(machine.bytesReceived <= 20 * (INPUT_WINDOW_BYTES + READ_BYTES));
    machine.onInput = () => {};
    await inTurn(world, () => {
      for (const [, output] of clients) machine.ready.touch(Object.assign(output, RESUMED));
    });
    await machine.until(() => machine.bytesReceived === 20 * 8 * MIB);
    for (const [socket] of clients) socket.destroy();
  });
});

const RESUMED = { pauseReading: false };

describe('I/O threads, as a pool', () => {
  it('keeps the reserve of file descriptors', async () => {
    const countMax = fs.readdirSync('/proc/self/fd').length + 120;
    const logs: string[] = [];
    const gate = new SocketGate(countMax, ([event]) => void logs.push(event?.message ?? ''));
    const threads = makeThreads(1, true, gate);
    const world = await makeWorld({ ...BARE, gate, threads }).listen();
    const sockets = [];
    while (logs.length === 0) {
      const count = sockets.push((await world.connect()).on('error', () => {}));
      await until(() => logs.length > 0 || world.machine.outputs.size === count);
    }
    assert.match(logs[0] ?? '', /Refused a connection/);
    assert.ok(fs.readdirSync('/proc/self/fd').length < countMax - 32);
    for (const socket of sockets) socket.destroy();
  });

  it('reports a thread that dies', async () => {
    const created = once(process, 'worker');
    await makeThreads(1).started();
    await ((await created)[0] as Worker).terminate();
    assert.match(deaths.join(), /^Cannot serve the clients of I\/O thread 1: it has exited/);
    deaths = [];
  });
});

describe('I/O threads, TLS', () => {
  it('identifies a client, and refuses and counts a stranger', async () => {
    const seat = await open({}, 'secureClient', makeThreads());
    assert.equal(await hello(seat, alice), '<hello>');
    assert.notEqual(await hello(seat, TlsFixture.stranger), '<hello>');
    await until(() => seat.handshakes.failed === 1 && seat.handshakes.outstanding === 0);
    assert.match(TlsFixture.openings(seat).join(';'), /^client over TLS x509 CN=alice,[^;]*$/);
    assert.match(seat.world.events.join(), /Refused TLS with .* its certificate is invalid/);
  });

  it('serves plain and TLS clients on a unified port', async () => {
    const seat = await open({}, 'client', makeThreads());
    const plain = await seat.world.connect();
    plain.end('ruok');
    assert.equal(await readToEnd(plain), '<ruok>');
    assert.equal(await hello(seat, alice), '<hello>');
  });

  it('limits the handshakes of all threads together', async () => {
    const seat = await open({ handshakesMax: 3 }, 'secureClient', makeThreads());
    const begin = async (): Promise<net.Socket> => {
      const socket = await seat.world.connect();
      socket.on('error', () => {}).write(Uint8Array.of(0x16, 3, 1));
      return socket;
    };
    const stuck = [await begin(), await begin(), await begin()];
    await until(() => seat.handshakes.outstanding === 3);
    assert.notEqual(await hello(seat, alice), '<hello>');
    assert.equal(seat.handshakes.refused, 1);
    for (const socket of stuck) socket.destroy();
    await until(() => seat.handshakes.outstanding === 0);
    assert.equal(await hello(seat, alice), '<hello>');
  });

  it('applies a reloaded truststore on every thread', async () => {
    const trustFile = writePem(TlsFixture.directory, 'changing.pem', TlsFixture.ours.pem);
    const seat = await open({ trustFile, reloadsFiles: true }, 'secureClient', makeThreads());
    const kept = TlsFixture.connect(seat, alice);
    await seat.world.machine.find('client open');
    writePem(TlsFixture.directory, 'changing.pem', TlsFixture.theirs.pem);
    await until(() => seat.log.some((line) => line.includes('New connections use')));
    // The first thread has one socket more, until the second has one too.
    const sockets = [
      kept,
      TlsFixture.connect(seat, TlsFixture.stranger),
      TlsFixture.connect(seat, TlsFixture.stranger),
    ];
    await until(() => TlsFixture.openings(seat).length === 3);
    assert.notEqual(await hello(seat, alice), '<hello>');
    for (const socket of sockets) socket.destroy();
  });
});
