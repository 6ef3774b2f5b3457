/**
 * The tests of a client connection over loopback: data in both directions, back pressure, and
 * closing. They hold whichever thread owns the socket.
 */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { it } from 'node:test';
import type { Output } from '../../peer/api/ready.ts';
import { makeWorld, readToEnd } from '../fake-machine.test-kit.ts';
import type { NetworkOptions } from './net.ts';

/** Registers the tests. Each calls `network` for the options of its own server. */
export function clientCases(network: () => NetworkOptions): void {
  clients(network);
  pressure(network);
  gentleEnds(network);
  hardEnds(network);
}

function clients(network: () => NetworkOptions): void {
  it('reports a client by its plain address and echoes its bytes', async () => {
    const world = await makeWorld(network()).listen();
    world.machine.onInput = (heard, output) => {
      if (heard.what === 'client bytes') world.machine.write(output as Output, heard.text);
    };
    const socket = await world.connect();
    socket.write('hello');
    const [chunk] = await once(socket, 'data');
    assert.equal(String(chunk), 'hello');
    assert.equal((await world.machine.find('client open')).text, '127.0.0.1');
    socket.destroy();
    assert.ok((await world.machine.find('client closed')).text.length > 0);
  });

  it('writes the output of a turn in one write, in order', async () => {
    const world = await makeWorld(network()).listen();
    const socket = await world.connect();
    const { id } = await world.machine.find('client open');
    await world.machine.until(() => {
      const output = world.machine.outputs.get(id) as Output;
      for (let n = 0; n < 100; n++) world.machine.write(output, `${n},`);
      return true;
    });
    const [chunk] = await once(socket, 'data');
    assert.equal(String(chunk), Array.from({ length: 100 }, (_, n) => `${n},`).join(''));
    socket.destroy();
  });
}

function pressure(network: () => NetworkOptions): void {
  it('delivers a long stream intact to any reader, and counts queued bytes', async () => {
    const world = await makeWorld(network()).listen();
    const socket = await world.connect();
    socket.pause();
    const output = world.machine.outputs.get(
      (await world.machine.find('client open')).id,
    ) as Output;
    const block = 'x'.repeat(1 << 20);
    let behind = 0;
    for (let n = 0; n < 24; n++) {
      await world.machine.until(() => {
        world.machine.write(output, n === 23 ? `${block}end` : block);
        return true;
      });
      await world.machine.until(() => true);
      behind = Math.max(behind, output.unsentBytes);
    }
    assert.ok(behind > 1 << 20, `wanted the network to fall behind, it held ${behind}`);
    const drained = world.machine.until(() => output.unsentBytes === 0);
    let tail = '';
    socket.on('data', (chunk: Buffer) => {
      tail = (tail + chunk.toString()).slice(-4);
    });
    socket.resume();
    await drained;
    while (socket.bytesRead < 24 * (1 << 20) + 3) await once(socket, 'data');
    assert.equal(tail, 'xend');
    socket.destroy();
  });

  it('pauses reading when the machine requests it, and loses nothing', async () => {
    const world = await makeWorld(network()).listen();
    const socket = await world.connect();
    const output = world.machine.outputs.get(
      (await world.machine.find('client open')).id,
    ) as Output;
    const pause = (wanted: boolean) =>
      world.machine.until(() => {
        output.pauseReading = wanted;
        world.machine.ready.touch(output);
        return true;
      });
    await pause(true);
    // The pause is in force once output that was written after it has arrived.
    world.machine.write(output, 'paused');
    await once(socket, 'data');
    const total = 32 << 20;
    socket.write(Buffer.alloc(total));
    const { turnCount } = world.machine;
    await world.machine.until(() => world.machine.turnCount >= turnCount + 5);
    assert.equal(world.machine.bytesReceived, 0);
    assert.ok(socket.writableLength > 0, 'wanted the sender to be held up');
    await pause(false);
    await world.machine.until(() => world.machine.bytesReceived === total);
    socket.destroy();
  });

  it('reads only once from a full socket when the machine pauses reading', async () => {
    const world = await makeWorld(network()).listen();
    const { machine } = world;
    let reads = 0;
    machine.onInput = ({ what }, output) => {
      if (what !== 'client bytes' || output === undefined) return;
      reads++;
      output.pauseReading = true;
      machine.ready.touch(output);
    };
    const socket = await world.connect();
    await machine.find('client open');
    socket.write(Buffer.alloc(16 << 20));
    await machine.find('client bytes');
    const { turnCount } = machine;
    await machine.until(() => machine.turnCount >= turnCount + 5);
    assert.equal(reads, 1);
    assert.ok(machine.bytesReceived <= 64 << 10, `${machine.bytesReceived} bytes at once`);
    socket.destroy();
  });
}

function gentleEnds(network: () => NetworkOptions): void {
  it('closes after the last byte is sent, even for a client that sent FIN', async () => {
    const world = await makeWorld(network()).listen();
    world.machine.onInput = (heard, output) => {
      if (heard.what !== 'client bytes' || output === undefined) return;
      world.machine.write(output, `${'y'.repeat(3 << 20)}imok`);
      output.closeAfterFlush = true;
    };
    const socket = await world.connect();
    socket.end('ruok and junk that nobody reads');
    const text = await readToEnd(socket);
    assert.equal(text.length, (3 << 20) + 4);
    assert.ok(text.endsWith('imok'));
    assert.equal((await world.machine.find('client closed')).text, 'closed by this server');
  });

  it('discards input after a reply that closes the connection', async () => {
    const world = await makeWorld(network()).listen();
    world.machine.onInput = (heard, output) => {
      if (heard.what !== 'client bytes' || output === undefined) return;
      world.machine.write(output, 'imok');
      output.closeAfterFlush = true;
    };
    const socket = await world.connect();
    socket.on('error', () => {});
    socket.write('ruok');
    await world.machine.find('client bytes');
    const received = world.machine.bytesReceived;
    await world.machine.until(() => true);
    for (let n = 0; n < 20; n++) socket.write(Buffer.alloc(10_000));
    socket.end();
    assert.equal(await readToEnd(socket), 'imok');
    await world.machine.find('client closed');
    assert.equal(world.machine.bytesReceived, received);
  });
}

function hardEnds(network: () => NetworkOptions): void {
  it('destroys a connection immediately and drops queued output', async () => {
    const world = await makeWorld(network()).listen();
    const socket = await world.connect();
    socket.on('error', () => {});
    const closed = once(socket, 'close');
    const output = world.machine.outputs.get(
      (await world.machine.find('client open')).id,
    ) as Output;
    await world.machine.until(() => {
      world.machine.write(output, 'never sent');
      output.destroy = true;
      return true;
    });
    socket.resume();
    await closed;
    assert.equal(socket.bytesRead, 0);
    const heard = await world.machine.find('client closed');
    assert.equal(heard.text, 'closed by this server');
    const closings = world.machine.heard.filter(({ what }) => what === 'client closed');
    assert.equal(closings.length, 1);
  });

  it('frees a large output buffer when the connection becomes idle', async () => {
    const world = await makeWorld(network()).listen();
    (await world.connect()).resume();
    const { id } = await world.machine.find('client open');
    const output = world.machine.outputs.get(id) as Output;
    await world.machine.until(() => {
      world.machine.write(output, 'x'.repeat(10_000));
      return true;
    });
    await world.machine.until(() => output.bytes.buffer.length < 10_000);
  });

  it('reports a client that closes without sending anything', async () => {
    const world = await makeWorld(network()).listen();
    const socket = await world.connect();
    socket.end();
    socket.resume();
    assert.equal((await world.machine.find('client closed')).text, 'closed by the peer');
  });

  it('sends the complete reply to a client that has half-closed', async () => {
    const world = await makeWorld(network()).listen();
    world.machine.onInput = (heard, output) => {
      if (heard.what !== 'client bytes' || output === undefined) return;
      output.isAnswering = true;
      world.machine.write(output, 'first, ');
    };
    const socket = await world.connect();
    socket.end('dump');
    const { id } = await world.machine.find('client bytes');
    for (let turn = 0; turn < 3; turn++) await world.machine.until(() => true);
    const output = world.machine.outputs.get(id) as Output;
    await world.machine.until(() => {
      world.machine.write(output, 'last');
      output.closeAfterFlush = true;
      return true;
    });
    assert.equal(await readToEnd(socket), 'first, last');
  });

  it('reports a reset by the client as the reason for closing', async () => {
    const world = await makeWorld(network()).listen();
    const socket = await world.connect();
    await world.machine.find('client open');
    socket.resetAndDestroy();
    assert.match((await world.machine.find('client closed')).text, /ECONNRESET/);
  });
}
