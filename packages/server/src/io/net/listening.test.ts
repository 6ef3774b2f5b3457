/**
 * Tests the listening rule for all ports: both address families, host names and foreign addresses.
 */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import net from 'node:net';
import { describe, it } from 'node:test';
import { isHiddenByLoopback, listenAt, localHost } from './listening.ts';
import { NameResolver } from './name-resolver.ts';

/** A documentation address that belongs to no host (RFC 5737). */
const ELSEWHERE = '192.0.2.1';

class ToldNames extends NameResolver {
  readonly #addresses: readonly string[];

  constructor(...addresses: readonly string[]) {
    super();
    this.#addresses = addresses;
  }

  override async resolve(): Promise<readonly string[]> {
    if (this.#addresses.length === 0) throw new Error('getaddrinfo ENOTFOUND');
    return this.#addresses;
  }
}

/** Listens on `host`, and returns the loopback addresses at which the listener is reachable. */
async function reached(host: string, resolver = new NameResolver()): Promise<string[]> {
  const server = net.createServer((socket) => socket.destroy());
  const { port } = await listenAt(server, { host, port: 0 }, resolver);
  const found: string[] = [];
  for (const address of ['127.0.0.1', '::1']) {
    const socket = net.connect(port, address);
    const isThere = await once(socket, 'connect').then(
      () => true,
      () => false,
    );
    if (isThere) found.push(address);
    socket.destroy();
  }
  server.close();
  return found;
}

describe('listenAt', () => {
  for (const host of ['', '*', '0.0.0.0', '::', '[::]', '0:0:0:0:0:0:0:0']) {
    it(`listens on both address families at "${host}"`, async () => {
      assert.deepEqual(await reached(host), ['127.0.0.1', '::1']);
    });
  }

  it('listens on one address if one is given', async () => {
    assert.deepEqual(await reached('127.0.0.1'), ['127.0.0.1']);
    assert.deepEqual(await reached('[::1]'), ['::1']);
    assert.deepEqual(await reached('zk1', new ToldNames('127.0.0.1', '::1')), ['127.0.0.1']);
  });

  it('skips the addresses of a name that are not local', async () => {
    assert.deepEqual(await reached('zk1', new ToldNames(ELSEWHERE, '::1')), ['::1']);
  });

  it('reports why it cannot listen', async () => {
    await assert.rejects(reached(ELSEWHERE), /EADDRNOTAVAIL/);
    await assert.rejects(reached('zk1', new ToldNames(ELSEWHERE)), /EADDRNOTAVAIL/);
    await assert.rejects(reached('zk1', new ToldNames()), /ENOTFOUND/);
  });

  it('does not open a port that is no longer needed', async () => {
    const server = net.createServer();
    const place = { host: 'zk1', port: 0 };
    const names = new ToldNames('127.0.0.1');
    await assert.rejects(
      listenAt(server, place, names, () => false),
      /no longer needed/,
    );
    assert.equal(server.listening, false);
  });
});

it('localHost returns the address for reaching a server on the same machine', () => {
  assert.equal(localHost('[::]'), '127.0.0.1');
  assert.equal(localHost('[::1]'), '::1');
  assert.equal(localHost('zk1'), 'zk1');
});

it('isHiddenByLoopback detects a host name that an installer mapped to loopback', () => {
  assert.ok(isHiddenByLoopback('zk1', '127.0.1.1'));
  assert.ok(isHiddenByLoopback('zk1.example', '::1'));
  assert.ok(!isHiddenByLoopback('zk1', '10.0.0.1'));
  for (const host of ['localhost', 'LOCALHOST.', '127.0.0.1', '[::1]']) {
    assert.ok(!isHiddenByLoopback(host, '127.0.0.1'), host);
  }
});
