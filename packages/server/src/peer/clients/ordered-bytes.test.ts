/**
 * The limit on the bytes of writes in flight, above which writes are held. See the limits on client
 * requests in docs/reference/limits.md.
 */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { OpCode } from '@zabra/protocol';
import type { FixtureClient } from '../fixture-client.test-kit.ts';
import { ServerFixture } from '../server-fixture.test-kit.ts';

function codes(client: FixtureClient): string[] {
  return client.replies().map(({ xid, err }) => `${xid} ${err}`);
}

describe('bytes of writes in flight', () => {
  it('delay further writes but never a read, and every request is answered', () => {
    const fixture = new ServerFixture({ maxClientCnxns: 0 });
    const clients = Array.from({ length: 80 }, () => fixture.client());
    const reader = fixture.client();
    fixture.disk.isLogStuck = true;
    const data = new Uint8Array(1_000_000);
    for (const [index, client] of clients.entries()) client.create(1, `/a${index}`, data);
    fixture.run();
    const inProcess = fixture.server.stats.outstandingRequests;
    assert.ok(inProcess * data.length < 51_000_000, `${inProcess} writes are in process`);
    assert.ok(inProcess > 40, `${inProcess} writes are in process`);
    assert.equal(fixture.server.stats.throttleWaitCount, 80 - inProcess);
    reader.getData(1, '/');
    fixture.run();
    assert.deepEqual(codes(reader), ['1 OK']);
    reader.create(2, '/b');
    fixture.run();
    assert.deepEqual(codes(reader), [], 'a small write waits for room too');
    fixture.disk.isLogStuck = false;
    fixture.run();
    for (const client of clients) assert.deepEqual(codes(client), ['1 OK']);
    assert.deepEqual(codes(reader), ['2 OK']);
    const { nodes } = fixture.server.state.database.tree;
    const zxidOf = (path: string): number => nodes.czxid(nodes.find(path));
    assert.equal(zxidOf('/b'), zxidOf(`/a${inProcess}`) + 1, 'it overtakes all but one held write');
    assert.equal(fixture.server.stats.outstandingRequests, 0);
  });

  it('use the memory that the data leaves, because distance needs them for bandwidth', () => {
    const inProcessAt = (limitMib: number): number => {
      const fixture = new ServerFixture();
      fixture.server.overload.ledger.limit = { limitBytes: limitMib << 20, source: '' };
      fixture.server.overload.measure();
      const client = fixture.client();
      fixture.disk.isLogStuck = true;
      for (let xid = 1; xid <= 40; xid++) client.setData(xid, '/', new Uint8Array(900_000));
      fixture.run();
      return fixture.server.stats.outstandingRequests;
    };
    // 22 MB/s with a latency of one second.
    assert.ok(inProcessAt(512) >= 25, `${inProcessAt(512)}`);
    assert.ok(inProcessAt(192) < 15, `${inProcessAt(192)}`);
  });

  it('count a recursive delete as the largest transaction that it may become', () => {
    const fixture = new ServerFixture({ keeper: { availabilityZone: '' } });
    const client = fixture.client();
    fixture.disk.isLogStuck = true;
    for (let xid = 1; xid <= 100; xid++) {
      client.request(xid, OpCode.removeRecursive, (w) => {
        w.string(`/a${xid}`);
        w.int(1_000_000);
      });
    }
    fixture.run();
    assert.ok(fixture.server.stats.outstandingRequests < 25);
    fixture.disk.isLogStuck = false;
    fixture.run();
    assert.equal(codes(client).filter((code) => code.endsWith('OK')).length, 100);
  });

  it('return to their previous count when a role ends', () => {
    const fixture = new ServerFixture();
    const data = new Uint8Array(1_000_000);
    for (let reign = 0; reign < 2; reign++) {
      const clients = Array.from({ length: 60 }, () => fixture.client());
      fixture.disk.isLogStuck = true;
      for (const client of clients) client.setData(1, '/', data);
      fixture.run();
      assert.ok(fixture.server.stats.outstandingRequests > 40);
      fixture.endRole();
      fixture.disk.isLogStuck = false;
      fixture.run();
      fixture.serve();
    }
  });
});
