/**
 * Tests connections, listeners and dials over loopback sockets: data in both directions, back
 * pressure, and closing. Every test runs with and without the shared read buffer, because the state
 * machine must see no difference.
 */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import net from 'node:net';
import { afterEach, describe, it } from 'node:test';
import type { Output } from '../../peer/api/ready.ts';
import { BARE, endWorlds, makeWorld } from '../fake-machine.test-kit.ts';
import { clientCases } from './client-cases.test-kit.ts';
import type { NetworkOptions, Preface } from './net.ts';

afterEach(endWorlds);

for (const sharedReads of [true, false]) {
  const how = sharedReads ? 'with the shared read buffer' : 'with chunks of its own';
  describe(`Network over loopback, ${how}`, () => {
    const network = { ...BARE, sharedReads };
    clientCases(() => network);
    dials(network);
    failingDials(network);
  });
}

/** A no-op preface, which exercises the code path of TLS connections without TLS. */
const passing: Preface = (_kind, _way, socket, onReady) => onReady(socket, null);

describe('Network, listening on every address', () => {
  for (const [how, prefaces] of [
    ['at once', {}],
    ['behind a preface', { client: passing }],
  ] as const) {
    it(`trap 11: reports a client ${how} by the address that an ACL can name`, async () => {
      const world = await makeWorld({ ...BARE, prefaces }).listen('client', '');
      const sockets = [await world.connect('127.0.0.1'), await world.connect('::1')];
      const opened = () => world.machine.heard.filter(({ what }) => what === 'client open');
      await world.machine.until(() => opened().length === sockets.length);
      const addresses = opened().map(({ text }) => text);
      assert.deepEqual(addresses.toSorted(), ['0:0:0:0:0:0:0:1', '127.0.0.1']);
      for (const socket of sockets) socket.destroy();
    });
  }
});

function dials(network: NetworkOptions): void {
  it('connects by name, sends queued output, and receives the reply', async () => {
    const world = await makeWorld(network).listen('election');
    world.machine.onInput = (heard, output) => {
      const isServerSide = world.machine.heard.some(
        ({ what, id }) => what === 'election open' && id === heard.id,
      );
      if (heard.what === 'link bytes' && isServerSide) {
        world.machine.write(output as Output, `re: ${heard.text}`);
      }
    };
    let dialed: Output | null = null;
    await world.machine.until(() => {
      dialed = world.machine.dial('election', 'localhost', world.port);
      world.machine.write(dialed, 'INIT');
      return true;
    });
    await world.machine.until(() => world.machine.heard.some(({ text }) => text === 're: INIT'));
    const answer = world.machine.heard.find(({ text }) => text === 're: INIT');
    assert.equal(answer?.id, (dialed as Output | null)?.id);
    assert.equal((await world.machine.find('dialed')).id, answer?.id);
  });
}

function failingDials(network: NetworkOptions): void {
  const failures = [
    { name: 'a port that nobody listens on', host: '127.0.0.1', reason: /ECONNREFUSED/ },
    { name: 'a name that does not exist', host: 'no-such-host.invalid', reason: /Cannot resolve/ },
  ];
  for (const { name, host, reason } of failures) {
    it(`reports once that connecting to ${name} failed`, async () => {
      const world = await makeWorld(network).listen();
      const probe = net.createServer().listen(0, '127.0.0.1');
      await once(probe, 'listening');
      const { port } = probe.address() as net.AddressInfo;
      await new Promise((resolve) => probe.close(resolve));
      await world.machine.until(() => {
        world.machine.dial('quorum', host, port);
        return true;
      });
      assert.match((await world.machine.find('link closed')).text, reason);
      await world.machine.until(() => true);
      assert.equal(world.machine.heard.filter(({ what }) => what === 'link closed').length, 1);
    });
  }

  for (const host of ['127.0.0.1', 'localhost']) {
    it(`cancels a connection attempt to ${host} that the machine destroys`, async () => {
      const world = await makeWorld(network).listen('quorum');
      await world.machine.until(() => {
        const output = world.machine.dial('quorum', host, world.port);
        output.destroy = true;
        world.machine.ready.touch(output);
        return true;
      });
      assert.equal((await world.machine.find('link closed')).text, 'closed by this server');
      await new Promise((resolve) => setTimeout(resolve, 50));
      const heard = world.machine.heard.filter(({ what }) => /dialed|link closed/.test(what));
      assert.deepEqual(
        heard.map(({ what }) => what),
        ['link closed'],
      );
    });
  }
}
