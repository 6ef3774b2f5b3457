/**
 * Tests the loop over real sockets: what starts a turn, the order of work at its end, and shutdown.
 */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import net from 'node:net';
import { afterEach, describe, it } from 'node:test';
import type { ListenKind, Output } from '../peer/api/ready.ts';
import { BARE, endWorlds, makeWorld, readToEnd } from './fake-machine.test-kit.ts';
import type { Preface } from './net/net.ts';

afterEach(endWorlds);

describe('Loop', () => {
  it('runs a turn about every 20 ms, and immediately on request', async () => {
    const world = await makeWorld().listen();
    await world.machine.until(() => true);
    const wantedTurns = world.machine.turnCount + 15;
    // Compare with a reference timer, which a busy machine delays as much as the loop's timer.
    let beats = 0;
    const timer = setInterval(() => beats++, 20);
    const startMs = performance.now();
    await world.machine.until(() => world.machine.turnCount >= wantedTurns);
    const tookMs = performance.now() - startMs;
    clearInterval(timer);
    assert.ok(tookMs >= 260, `15 turns took ${tookMs} ms, wanted about 300`);
    assert.ok(beats <= 20, `15 turns took ${beats} times 20 ms`);
    assert.equal(world.machine.clockCount - world.machine.turnCount <= 1, true);
    let wanted = 0;
    await world.machine.until(() => {
      world.machine.ready.wantsTurn = true;
      return ++wanted === 1000;
    });
    assert.equal(wanted, 1000);
  });

  it('sleeps for as long as the machine allows, but not through input', async () => {
    const { machine, loop } = await makeWorld().listen();
    const turnAfter = async (sleepMs: number, action = (): void => {}): Promise<number> => {
      const startMs = performance.now();
      action();
      await machine.until(() => Boolean((machine.ready.sleepMs = sleepMs)));
      return performance.now() - startMs;
    };
    await turnAfter(200);
    const startMs = performance.now();
    await turnAfter(200);
    await turnAfter(3_600_000);
    assert.ok(performance.now() - startMs >= 200, 'woke early');
    // Neither of these turns would come within the hour.
    await turnAfter(20, () => loop.onDisk(1, null));
    await turnAfter(20);
  });

  it('processes the inputs of one turn together', async () => {
    const world = await makeWorld().listen();
    await world.machine.until(() => true);
    const before = world.machine.turnCount;
    const seen: number[] = [];
    world.machine.onInput = () => seen.push(world.machine.turnCount);
    for (let token = 1; token <= 5; token++) world.loop.onDisk(token, null);
    await world.machine.until(() => seen.length === 5);
    assert.deepEqual(seen, Array(5).fill(before));
  });

  it('submits disk requests and prints events of the turn in order', async () => {
    const world = await makeWorld().listen();
    await world.machine.until(() => {
      for (const token of [1, 2]) {
        world.machine.ready.disk.push({
          kind: 'sync',
          directory: 'log',
          name: 'log.1',
          token,
        });
        world.machine.ready.log('info', 'main', 'Test', `event ${token}`);
      }
      return true;
    });
    await world.machine.until(() => true);
    assert.deepEqual(world.submitted, [1, 2]);
    assert.deepEqual(world.events, ['event 1', 'event 2']);
  });

  it('submits the next disk request on completion, before the turn ends', async () => {
    const world = await makeWorld().listen();
    const { machine } = world;
    await machine.until(() => true);
    let token = 0;
    const seen: string[] = [];
    machine.onFlushLog = () => {
      if (token < 2) {
        machine.ready.disk.push({ kind: 'sync', directory: 'log', name: 'log.1', token: ++token });
      }
      seen.push(`turn ${machine.turnCount}, submitted ${world.submitted.length}`);
    };
    const turn = machine.turnCount;
    world.loop.onDisk(7, null);
    assert.deepEqual(world.submitted, [1], 'at the completion');
    await machine.until(() => machine.turnCount > turn);
    assert.deepEqual(world.submitted, [1, 2]);
    assert.deepEqual(seen.slice(0, 2), [`turn ${turn}, submitted 0`, `turn ${turn}, submitted 1`]);
  });
});

describe('Loop, listeners', () => {
  it('reports a port that is in use, closes a listener and reopens it', async () => {
    const world = await makeWorld().listen();
    const { machine, port } = world;
    const listen = (kind: ListenKind, open: boolean) =>
      machine.until(() => {
        machine.ready.listens.push({ kind, host: '127.0.0.1', port, open });
        return true;
      });
    await listen('quorum', true);
    const failed = await machine.find('listen failed quorum');
    assert.match(failed.text, /EADDRINUSE/);
    assert.equal(failed.id, port);
    const other = await makeWorld().listen('election');
    await other.machine.until(() => {
      // A listener is identified by its requested port, which was 0.
      other.machine.ready.listens.push({
        kind: 'election',
        host: '127.0.0.1',
        port: 0,
        open: false,
      });
      return true;
    });
    await other.machine.until(() => true);
    const socket = net.connect(other.port, '127.0.0.1');
    const [error] = (await once(socket, 'error')) as [Error];
    assert.match(error.message, /ECONNREFUSED/);
  });
});

describe('Loop, shutdown and connection setup', () => {
  it('flushes written output before it exits, and exits once', async () => {
    const world = await makeWorld().listen();
    const socket = await world.connect();
    const text = readToEnd(socket);
    const output = world.machine.outputs.get(
      (await world.machine.find('client open')).id,
    ) as Output;
    await world.machine.until(() => {
      world.machine.write(output, 'z'.repeat(4 << 20));
      world.machine.ready.exit = { code: 3, reason: 'over' };
      return true;
    });
    assert.equal((await text).length, 4 << 20);
    assert.deepEqual(world.exits, ['over']);
  });

  it('lets a preface consume the first bytes of incoming and outgoing sockets', async () => {
    const preface: Preface = (_kind, direction, socket, onReady) => {
      if (direction === 'dialed') {
        socket.write('PRE!');
        onReady(socket, null);
        return;
      }
      socket.once('readable', () => {
        assert.equal(String(socket.read(4)), 'PRE!');
        onReady(socket, null);
      });
    };
    const world = await makeWorld({ ...BARE, prefaces: { quorum: preface } }).listen('quorum');
    await world.machine.until(() => {
      world.machine.write(world.machine.dial('quorum', '127.0.0.1', world.port), 'body');
      return true;
    });
    assert.equal((await world.machine.find('link bytes')).text, 'body');
  });
});
