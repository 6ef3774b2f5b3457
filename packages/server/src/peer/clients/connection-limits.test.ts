/** Tests maxCnxns and maxClientCnxns, which apply to each listener separately. */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { JuteWriter, writeConnectRequest } from '@zabra/protocol';
import { ProxyVersion } from '../api/proxy-frames.ts';
import { ServerFixture } from '../server-fixture.test-kit.ts';
import { ConnectionLimits } from './connection-limits.ts';

describe('ConnectionLimits', () => {
  it('reports which limit is reached, and frees a slot when a connection closes', () => {
    const limits = new ConnectionLimits({ maxCnxns: 3, maxClientCnxns: 2 });
    assert.equal(limits.onOpen('a'), null);
    assert.equal(limits.onOpen('a'), null);
    assert.match(
      limits.onOpen('a')?.reason ?? '',
      /^Too many connections from a - max is 2 \(maxClientCnxns\)$/,
    );
    assert.match(
      limits.onOpen('b')?.reason ?? '',
      /^Too many connections 3 - max is 3 \(maxCnxns\)$/,
    );
    for (const host of ['a', 'a', 'b']) limits.onClosed(host);
    assert.equal(limits.onOpen('a'), null);
    assert.equal(limits.onOpen('b'), null);
  });

  it('treats a limit of 0 as unlimited', () => {
    const limits = new ConnectionLimits({ maxCnxns: 0, maxClientCnxns: 0 });
    for (let count = 0; count < 1000; count++) assert.equal(limits.onOpen('a'), null);
  });
});

describe('a silent connection', () => {
  const HOST = '10.0.0.1';
  const OTHER = '10.0.0.2';
  /** Sends `ruok` on a new connection and returns the response. */
  const ask = (fixture: ServerFixture): string => {
    const client = fixture.connect(HOST);
    client.sendRaw(Buffer.from('ruok'));
    fixture.run();
    return Buffer.from(client.raw()).toString();
  };

  for (const limits of [{ maxClientCnxns: 2 }, { maxClientCnxns: 0, maxCnxns: 2 }]) {
    it(`is evicted for a new one after a while, with ${JSON.stringify(limits)}`, () => {
      const fixture = new ServerFixture(limits);
      const silent = [fixture.connect(HOST), fixture.connect(HOST)];
      assert.equal(ask(fixture), '');
      fixture.pass(2100);
      assert.equal(ask(fixture), 'imok');
      assert.deepEqual(
        silent.map(({ closed }) => closed),
        ['cut', ''],
      );
    });
  }

  it('is not evicted if another address is the one over the limit', () => {
    const fixture = new ServerFixture({ maxClientCnxns: 1, maxCnxns: 2 });
    const silent = fixture.connect(OTHER);
    const client = fixture.client();
    fixture.pass(5000);
    assert.equal(ask(fixture), '');
    assert.deepEqual([silent.closed, client.closed], ['', '']);
  });
});

it("a few of the proxies' own connections do not count as clients, but no more", () => {
  const fixture = new ServerFixture({ maxClientCnxns: 2 });
  const w = new JuteWriter();
  w.int(0);
  const terms = { lastZxidSeen: 0, timeoutMs: 0, readOnly: false, password: null };
  const protocolVersion = ProxyVersion.WATCHING;
  writeConnectRequest(w, { ...terms, protocolVersion, sessionHi: 0, sessionLo: 0 });
  w.patchInt(0, w.position - 4);
  const isAdmitted = (bytes: Uint8Array): boolean => {
    const client = fixture.connect('10.0.0.1');
    client.sendRaw(bytes);
    fixture.run();
    return client.closed !== 'cut';
  };
  const watchers = (count: number) => Array.from({ length: count }, () => isAdmitted(w.toBytes()));
  assert.deepEqual(watchers(8), Array(8).fill(true));
  assert.equal(isAdmitted(Buffer.from('ruok')), true);
  assert.deepEqual(watchers(3), [true, true, false]);
  assert.equal(isAdmitted(Buffer.from('ruok')), false);
});

describe('a TLS port', () => {
  it('counts its connections separately from those of the plain port', () => {
    const fixture = new ServerFixture({ maxClientCnxns: 1, maxCnxns: 0 });
    const states = [null, null, [], []].map(
      (proven, index) => fixture.clients.onOpen('10.0.0.1', 1000 + index, proven).destroy,
    );
    assert.deepEqual(states, [false, true, false, true]);
    assert.equal(fixture.server.stats.connectionRejectedCount, 2);
  });
});

it('a server that is short of memory accepts only a few connections from each address', () => {
  const fixture = new ServerFixture({ maxClientCnxns: 0 });
  const acceptedOf = (count: number, host: string): number => {
    const clients = Array.from({ length: count }, () => {
      const client = fixture.connect(host);
      if (client.connection.destroy) fixture.run();
      return client;
    });
    return clients.filter(({ closed }) => closed === '').length;
  };
  // The data leaves no capacity, so the clients have 20% of 24 MiB: 491 connections.
  fixture.server.overload.ledger.limit = { limitBytes: 32 << 20, source: '', ceilingBytes: 0 };
  fixture.pass(200);
  assert.equal(acceptedOf(440, '10.0.0.1'), 430);
  const others = Array.from({ length: 17 }, (_, n) => acceptedOf(5, `10.0.1.${n}`));
  assert.deepEqual(others, [...new Array(15).fill(4), 1, 0]);
  assert.equal(acceptedOf(10, '127.0.0.1'), 4);
});
