/**
 * The limit on the bytes of writes in flight, above which writes are held. See the limits on client
 * requests in docs/configuration.md.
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
    const bed = new ServerFixture({ maxClientCnxns: 0 });
    const clients = Array.from({ length: 80 }, () => bed.client());
    const reader = bed.client();
    bed.disk.isLogStuck = true;
    const data = new Uint8Array(1_000_000);
    for (const [index, client] of clients.entries()) client.create(1, `/a${index}`, data);
    bed.run();
    const inProcess = bed.server.stats.outstandingRequests;
    assert.ok(inProcess * data.length < 51_000_000, `${inProcess} writes are in process`);
    assert.ok(inProcess > 40, `${inProcess} writes are in process`);
    assert.equal(bed.server.stats.throttleWaitCount, 80 - inProcess);
    reader.getData(1, '/');
    bed.run();
    assert.deepEqual(codes(reader), ['1 OK']);
    reader.create(2, '/b');
    bed.run();
    assert.deepEqual(codes(reader), [], 'a small write keeps its place behind the large ones');
    bed.disk.isLogStuck = false;
    bed.run();
    for (const client of clients) assert.deepEqual(codes(client), ['1 OK']);
    assert.deepEqual(codes(reader), ['2 OK']);
    assert.equal(bed.server.stats.outstandingRequests, 0);
  });

  it('count a recursive delete as the largest transaction that it may become', () => {
    const bed = new ServerFixture({ keeper: { availabilityZone: '' } });
    const client = bed.client();
    bed.disk.isLogStuck = true;
    for (let xid = 1; xid <= 100; xid++) {
      client.request(xid, OpCode.removeRecursive, (w) => {
        w.string(`/a${xid}`);
        w.int(1_000_000);
      });
    }
    bed.run();
    assert.ok(bed.server.stats.outstandingRequests < 25);
    bed.disk.isLogStuck = false;
    bed.run();
    assert.equal(codes(client).filter((code) => code.endsWith('OK')).length, 100);
  });

  it('return to their previous count when a role ends', () => {
    const bed = new ServerFixture();
    const data = new Uint8Array(1_000_000);
    for (let reign = 0; reign < 2; reign++) {
      const clients = Array.from({ length: 60 }, () => bed.client());
      bed.disk.isLogStuck = true;
      for (const client of clients) client.setData(1, '/', data);
      bed.run();
      assert.ok(bed.server.stats.outstandingRequests > 40);
      bed.endRole();
      bed.disk.isLogStuck = false;
      bed.run();
      bed.serve();
    }
  });
});
