/**
 * Client connections: limits, read pacing, slow readers, timeouts, and cleanup when a role ends
 * (client-protocol.md 17).
 */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { JuteReader, type MultiOp, OpCode, opName, readStringVector } from '@zabra/protocol';
import { multiBody, pathWatchBody } from '../../ops/state-fixture.test-kit.ts';
import { SUCCESSES } from '../every-request.test-kit.ts';
import type { FixtureClient } from '../fixture-client.test-kit.ts';
import { LeaderSequencer } from '../leader/leader-sequencer.ts';
import { ServerFixture } from '../server-fixture.test-kit.ts';

const HALF_MIB = new Uint8Array(512 * 1024).fill(7);
const PING = new Uint8Array([0, 0, 0, 8, 255, 255, 255, 254, 0, 0, 0, 11]);

function joined(parts: readonly Uint8Array[]): Uint8Array {
  return Uint8Array.from(Buffer.concat(parts));
}

/** Reads of `path` in one chunk, xids from `first` on. */
function readsOf(client: FixtureClient, path: string, first: number, count: number): void {
  const parts: Uint8Array[] = [];
  const send = client.sendRaw;
  client.sendRaw = (bytes) => parts.push(bytes);
  for (let xid = first; xid < first + count; xid++) client.getData(xid, path);
  client.sendRaw = send;
  client.sendRaw(joined(parts));
}

function range(first: number, count: number): number[] {
  return Array.from({ length: count }, (_, index) => first + index);
}

describe('connection limits', () => {
  it('maxClientCnxns closes excess connections, counting each address separately', () => {
    const bed = new ServerFixture({ maxClientCnxns: 2 });
    const clients = [bed.connect(), bed.connect(), bed.connect(), bed.connect('10.0.0.2')];
    bed.run();
    assert.deepEqual(
      clients.map(({ closed }) => closed),
      ['', '', 'cut', ''],
    );
    assert.equal(bed.server.stats.connectionRejectedCount, 1);
    clients[0]?.hangUp();
    assert.equal(bed.connect().handshake()?.timeoutMs, 10_000);
  });

  it('maxCnxns closes connections above the total limit', () => {
    const bed = new ServerFixture({ maxClientCnxns: 0, maxCnxns: 2 });
    const clients = ['10.0.0.1', '10.0.0.2', '10.0.0.3'].map((host) => bed.connect(host));
    bed.run();
    assert.deepEqual(
      clients.map(({ closed }) => closed),
      ['', '', 'cut'],
    );
  });

  it('0 means no limit', () => {
    const bed = new ServerFixture({ maxClientCnxns: 0 });
    for (let count = 0; count < 100; count++) bed.connect();
    bed.run();
    assert.equal(bed.clients.connectionCount, 100);
  });
});

describe('globalOutstandingLimit', () => {
  it('pauses connections with outstanding requests, and resumes them below the limit', () => {
    const bed = new ServerFixture({ globalOutstandingLimit: 5 });
    const client = bed.client();
    const other = bed.client();
    bed.disk.isLogStuck = true;
    for (let xid = 1; xid <= 20; xid++) client.create(xid, `/a${xid}`);
    bed.run();
    assert.equal(client.connection.pauseReading, true);
    assert.equal(bed.server.stats.outstandingRequests, 6);
    // Who waits for nothing is served all the same.
    other.getData(1, '/');
    bed.run();
    assert.deepEqual(other.xids(), [1]);
    bed.disk.isLogStuck = false;
    bed.run();
    assert.deepEqual(client.xids(), range(1, 20));
    assert.equal(client.connection.pauseReading, false);
    assert.equal(bed.server.stats.outstandingRequests, 0);
  });

  it('always resumes a connection that has no outstanding request left', () => {
    const bed = new ServerFixture({ globalOutstandingLimit: 1 });
    const clients = [bed.client(), bed.client(), bed.client()];
    for (const client of clients) client.create(1, `/of${client.connection.id}`);
    bed.run();
    // As if others had more in hand than there may be, for ever.
    bed.server.stats.outstandingRequests += 100;
    for (const client of clients) {
      for (let xid = 2; xid <= 9; xid++) client.setData(xid, `/of${client.connection.id}`, PING);
    }
    bed.run();
    for (const client of clients) assert.deepEqual(client.xids(), range(1, 9));
  });

  it('counts pings, so that nobody can queue them without bound', () => {
    const bed = new ServerFixture({ globalOutstandingLimit: 10 });
    const client = bed.client();
    bed.disk.isLogStuck = true;
    client.create(1, '/a');
    client.sendRaw(joined(range(0, 1000).map(() => PING)));
    bed.run();
    assert.ok(client.connection.queue.length <= 11, `${client.connection.queue.length} are queued`);
    bed.disk.isLogStuck = false;
    bed.run();
    assert.deepEqual(
      client.xids(),
      [1, ...range(0, 1000).map(() => -2)],
      'each is answered, in its place',
    );
  });
});

describe('a client that is paused because its writes are waiting', () => {
  it('keeps its session while the writes wait', () => {
    const bed = new ServerFixture({ globalOutstandingLimit: 1 });
    const client = bed.client();
    bed.disk.isLogStuck = true;
    for (let xid = 1; xid <= 3; xid++) client.create(xid, `/a${xid}`);
    bed.pass(60_000);
    assert.equal(client.connection.pauseReading, true);
    bed.disk.isLogStuck = false;
    bed.run();
    assert.deepEqual(client.xids(), [1, 2, 3]);
    assert.equal(bed.server.state.database.sessions.size, 1);
  });
});

describe('a client that does not read', () => {
  it('is still read while its output waits, up to a limit, and loses nothing', () => {
    const bed = new ServerFixture();
    const client = bed.client();
    client.create(1, '/big', HALF_MIB);
    bed.run();
    client.replies();
    client.stopReading();
    readsOf(client, '/big', 10, 20);
    bed.run();
    assert.equal(client.closed, '');
    assert.equal(client.connection.pauseReading, false);
    assert.ok(client.connection.unsentBytes < 2 << 20, `${client.connection.unsentBytes} wait`);
    const pings = range(0, 7000).map(() => PING);
    client.sendRaw(joined(pings));
    bed.run();
    assert.equal(client.connection.pauseReading, true);
    client.startReading();
    bed.run();
    assert.deepEqual(client.xids(), [...range(10, 20), ...pings.map(() => -2)]);
    assert.equal(client.connection.pauseReading, false);
  });

  it('is also read again after it was paused for a waiting write', () => {
    const bed = new ServerFixture({ globalOutstandingLimit: 5 });
    const client = bed.client();
    client.create(1, '/big', HALF_MIB);
    bed.run();
    client.stopReading();
    client.create(2, '/a');
    readsOf(client, '/big', 10, 20);
    bed.run();
    for (let count = 0; count < 50; count++) {
      client.sendRaw(PING);
      bed.pass(1000);
    }
    assert.equal(bed.server.state.database.sessions.size, 1);
  });

  it('keeps its session while it pings, and loses it when it is silent', () => {
    for (const isThere of [true, false]) {
      const bed = new ServerFixture();
      const client = bed.client();
      client.create(1, '/big', HALF_MIB);
      bed.run();
      client.stopReading();
      readsOf(client, '/big', 10, 20);
      bed.run();
      for (let count = 0; count < 50; count++) {
        if (isThere) client.sendRaw(PING);
        bed.pass(1000);
      }
      assert.equal(bed.server.state.database.sessions.size, isThere ? 1 : 0);
    }
  });

  it('has its replies throttled even when its reads are queued behind a write', () => {
    const bed = new ServerFixture();
    const client = bed.client();
    client.create(1, '/big', HALF_MIB);
    bed.run();
    client.replies();
    bed.disk.isLogStuck = true;
    client.create(2, '/a');
    readsOf(client, '/big', 10, 20);
    bed.run();
    client.stopReading();
    bed.disk.isLogStuck = false;
    bed.run();
    assert.ok(client.connection.unsentBytes < 2 << 20, `${client.connection.unsentBytes} wait`);
    client.startReading();
    bed.run();
    assert.deepEqual(client.xids(), [2, ...range(10, 20)]);
    assert.equal(bed.server.stats.outstandingRequests, 0);
  });

  it('has all of its reads executed before its next write is applied', () => {
    const bed = new ServerFixture();
    const client = bed.client();
    client.create(1, '/big', HALF_MIB);
    bed.run();
    client.replies();
    bed.disk.isLogStuck = true;
    client.create(2, '/a');
    readsOf(client, '/big', 10, 20);
    client.getData(100, '/b');
    client.create(200, '/b');
    client.request(201, OpCode.closeSession);
    bed.run();
    client.stopReading();
    bed.disk.isLogStuck = false;
    bed.run();
    client.startReading();
    bed.run();
    const replies = client.replies();
    const xids = replies.map(({ xid }) => xid);
    assert.deepEqual(xids, [2, ...range(10, 20), 100, 200, 201]);
    assert.equal(replies.find(({ xid }) => xid === 100)?.err, 'NONODE');
    assert.equal(client.closed, 'gently');
    assert.equal(bed.server.stats.outstandingRequests, 0);
  });

  it('is closed if its reads before a write exceed the output limit', () => {
    const bed = new ServerFixture({ clientOutputBytesMax: 4 << 20 });
    const client = bed.client();
    client.create(1, '/big', HALF_MIB);
    bed.run();
    bed.disk.isLogStuck = true;
    client.create(2, '/a');
    readsOf(client, '/big', 10, 200);
    client.create(300, '/b');
    bed.run();
    client.stopReading();
    bed.disk.isLogStuck = false;
    bed.run();
    assert.equal(client.closed, 'cut');
    assert.equal(bed.server.stats.slowReaderCount, 1);
    assert.equal(bed.server.stats.outstandingRequests, 0);
    const peak = client.connection.bytes.buffer.length;
    assert.ok(peak <= 8 << 20, `${peak} bytes were made for it`);
  });

  it('is closed if its queued output exceeds the limit', () => {
    const bed = new ServerFixture({ clientOutputBytesMax: 10_000 });
    const client = bed.client();
    const writer = bed.client();
    client.create(1, '/a');
    client.request(2, OpCode.addWatch, (w) => {
      w.string('/a');
      w.int(0);
    });
    bed.run();
    client.stopReading();
    for (let xid = 1; client.closed === '' && xid < 10_000; xid++) {
      writer.setData(xid, '/a', PING);
      bed.run();
    }
    assert.equal(client.closed, 'cut');
    assert.equal(bed.server.stats.slowReaderCount, 1);
    assert.equal(writer.closed, '');
  });
});

describe('a silent connection', () => {
  it('is closed without a session after 10 s', () => {
    const bed = new ServerFixture();
    const client = bed.connect();
    bed.pass(9900);
    assert.equal(client.closed, '');
    bed.pass(1200);
    assert.equal(client.closed, 'cut');
    assert.equal(bed.server.stats.sessionlessConnectionsExpired, 1);
  });

  it('trap 6: is closed without a frame when its session expires', () => {
    const bed = new ServerFixture();
    const client = bed.client(4000);
    client.create(1, '/e', null, 1);
    bed.run();
    client.replies();
    bed.pass(3900);
    assert.equal(client.closed, '');
    bed.pass(2200);
    assert.equal(client.closed, 'cut');
    assert.equal(client.raw().length, 0);
    const other = bed.client();
    other.getData(1, '/e');
    bed.run();
    assert.equal(other.replies()[0]?.err, 'NONODE');
  });
});

describe('a session that is no longer active on this server', () => {
  it('trap 6: has its connection closed without an error code on a request after it moved', () => {
    const check: MultiOp = { type: OpCode.check, request: { path: '/', version: -1 } };
    for (const [opcode, body] of [...SUCCESSES, [OpCode.multi, multiBody([check])] as const]) {
      // These are about the connection, and the end of the session is wanted from anywhere.
      const { auth, sasl, closeSession } = OpCode;
      if (opcode === auth || opcode === sasl || opcode === closeSession) continue;
      const bed = new ServerFixture();
      const client = bed.client();
      const { hi, lo } = client.connection.session ?? assert.fail('There is no session');
      const { order } = bed.clients;
      assert.ok(order instanceof LeaderSequencer);
      assert.equal(order.claim({}, hi, lo, 10_000), true);
      client.request(1, opcode, body);
      bed.run();
      assert.deepEqual([client.closed, client.raw().length], ['cut', 0], opName(opcode));
    }
  });

  it('trap 7: has its requests dropped and its connection closed if it is being closed', () => {
    const bed = new ServerFixture();
    const client = bed.client(4000);
    bed.disk.isLogStuck = true;
    bed.pass(6500);
    for (const [xid, [opcode, body]] of SUCCESSES.entries()) {
      // These two are about the connection, not about the session.
      if (opcode !== OpCode.auth && opcode !== OpCode.sasl) client.request(xid, opcode, body);
    }
    bed.run();
    assert.deepEqual([client.closed, client.raw().length], ['', 0]);
    bed.disk.isLogStuck = false;
    bed.run();
    assert.deepEqual([client.closed, client.raw().length], ['cut', 0]);
    assert.equal(bed.server.stats.outstandingRequests, 0);
    const other = bed.client();
    other.request(1, OpCode.getChildren, pathWatchBody('/'));
    bed.run();
    const body = other.replies()[0]?.body ?? assert.fail('The read is not answered');
    assert.deepEqual(readStringVector(new JuteReader().reset(body, 0, body.length)), ['zookeeper']);
  });
});

describe('the end of a role', () => {
  it('leaves no request outstanding, whatever was in progress', () => {
    const bed = new ServerFixture({ globalOutstandingLimit: 5 });
    const clients = [bed.client(), bed.client()];
    bed.disk.isLogStuck = true;
    for (const client of clients) {
      for (let xid = 1; xid <= 5; xid++) client.create(xid, `/${client.connection.id}-${xid}`);
      client.getData(6, '/');
    }
    bed.run();
    clients[0]?.hangUp();
    bed.endRole();
    assert.equal(bed.server.stats.outstandingRequests, 0);
    bed.disk.isLogStuck = false;
    bed.run();
    assert.equal(bed.server.stats.outstandingRequests, 0);
    assert.equal(clients[1]?.closed, 'cut');
  });

  it('closes a connection that waits for the answer to its closeSession', () => {
    const bed = new ServerFixture();
    const client = bed.client();
    bed.disk.isLogStuck = true;
    client.request(1, OpCode.closeSession);
    bed.run();
    bed.endRole();
    bed.run();
    assert.equal(client.closed, 'cut');
  });

  it('lets a client resume its session in the next role', () => {
    const bed = new ServerFixture();
    const first = bed.connect();
    const session = first.handshake();
    bed.endRole();
    bed.run();
    assert.equal(bed.connect().handshake({ session }), null);
    bed.serve();
    assert.deepEqual(bed.connect().handshake({ session }), session);
  });
});
