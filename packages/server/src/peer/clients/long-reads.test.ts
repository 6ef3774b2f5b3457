/** Reads that cost milliseconds: one client that asks for many does not hold up the others. */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { CreateMode, ErrorCode, OpCode, writeAclVector } from '@zabra/protocol';
import type { FixtureClient } from '../fixture-client.test-kit.ts';
import { ServerFixture } from '../server-fixture.test-kit.ts';

/** Counting the children of `/q` takes more than a share. */
function serverWithQueue(): ServerFixture {
  const fixture = new ServerFixture();
  const client = fixture.client();
  client.create(1, '/q');
  for (let n = 1; n <= 3000; n++) {
    client.create(1, `/q/${n}`);
    client.deliver();
    if (n % 100 === 0) fixture.run();
  }
  return fixture;
}

function countChildren(client: FixtureClient, times: number): void {
  for (let n = 0; n < times; n++) {
    client.request(2, OpCode.getAllChildrenNumber, (w) => w.string('/q'));
  }
}

describe('slow reads', () => {
  it('run one per turn, so that other clients are served', () => {
    const fixture = new ServerFixture();
    const client = fixture.client();
    const acl = Array.from({ length: 2500 }, (_, n) => {
      return { perms: 31, scheme: 'ip', id: `10.9.${n >> 8}.${n & 255}` };
    });
    client.create(1, '/a');
    client.request(2, OpCode.setACL, (w) => {
      w.string('/a');
      writeAclVector(w, acl);
      w.int(-1);
    });
    fixture.run();
    assert.deepEqual(client.xids(), [1, 2]);
    for (let xid = 10; xid < 20; xid++) client.getData(xid, '/a');
    fixture.turn();
    assert.ok(client.xids().length <= 2);
    fixture.run();
    assert.equal(client.xids().at(-1), 19);
  });

  it('include a getEphemerals that scans long paths and returns none', () => {
    const fixture = new ServerFixture();
    const client = fixture.client();
    client.create(1, '/'.padEnd(300_000, 'x'), null, CreateMode.EPHEMERAL);
    fixture.run();
    assert.deepEqual(client.xids(), [1]);
    for (let xid = 10; xid < 20; xid++) {
      client.request(xid, OpCode.getEphemerals, (w) => w.string('/none'));
    }
    fixture.turn();
    assert.ok(client.xids().length <= 2);
    fixture.run();
    assert.equal(client.xids().at(-1), 19);
  });

  it('are spread over turns when they are pipelined between two writes', () => {
    const fixture = serverWithQueue();
    const client = fixture.client();
    fixture.disk.isLogStuck = true;
    client.create(1, '/q/before');
    countChildren(client, 200);
    client.create(3, '/q/after');
    fixture.run();
    fixture.disk.isLogStuck = false;
    const counts: number[] = [];
    for (let turn = 0; turn < 1000; turn++) {
      fixture.turn();
      const replies = client.replies().filter(({ xid }) => xid === 2);
      assert.ok(replies.length <= 2, `${replies.length} in one turn`);
      counts.push(...replies.map(({ body }) => Buffer.from(body).readInt32BE()));
    }
    assert.deepEqual(counts, new Array(200).fill(3001));
    assert.notEqual(fixture.server.state.database.tree.nodes.find('/q/after'), 0);
  });

  it('close a connection whose reads cannot wait and would stall the server', (context) => {
    const fixture = serverWithQueue();
    const [client, light] = [fixture.client(), fixture.client()];
    fixture.disk.isLogStuck = true;
    for (const each of [client, light]) each.create(1, '/a');
    countChildren(client, 20);
    light.getData(2, '/a');
    for (const each of [client, light]) each.create(3, '/b');
    fixture.run();
    // As if the first ten reads had visited a million znodes each.
    let slowCount = 10;
    const { state } = fixture.server;
    context.mock.getter(state, 'readCost', () =>
      !client.connection.destroy && slowCount-- > 0 ? 1e6 : 0,
    );
    fixture.disk.isLogStuck = false;
    fixture.run();
    assert.equal(client.closed, 'cut');
    assert.deepEqual([light.closed, light.xids()], ['', [1, 2, 3]]);
  });

  it('share the buffer limit when one commit releases those of many clients', (context) => {
    const fixture = new ServerFixture();
    const [light, ...heavy] = Array.from({ length: 31 }, () => fixture.client());
    assert.ok(light !== undefined);
    light.create(1, '/small', new Uint8Array(100));
    fixture.run();
    light.replies();
    // The output account has 12 MiB.
    fixture.server.overload.ledger.limit = {
      limitBytes: 192 << 20,
      source: '',
      ceilingBytes: 8 << 20,
    };
    fixture.pass(200);
    // The znode does not exist yet, so the reads look small when they arrive.
    const writer = fixture.client();
    fixture.disk.isLogStuck = true;
    writer.create(1, '/large', new Uint8Array(500_000));
    fixture.run();
    for (const client of [...heavy, light]) {
      client.setData(1, '/small', new Uint8Array(100));
      for (let n = 0; n < 5; n++) client.getData(2, client === light ? '/small' : '/large');
      client.setData(3, '/small', new Uint8Array(100));
    }
    fixture.run();
    fixture.disk.isLogStuck = false;
    const read = context.mock.method(fixture.server.state, 'read');
    let servedMax = 0;
    for (let turn = 0; turn < 100; turn++) {
      read.mock.resetCalls();
      fixture.turn();
      const served = read.mock.calls.filter(({ result }) => result === ErrorCode.OK);
      servedMax = Math.max(servedMax, served.length);
    }
    // The first read of a client may also fit into its share of the turn.
    assert.ok(servedMax <= heavy.length + 8 + 5, `${servedMax} replies in one turn`);
    const codes = new Set(heavy.flatMap((client) => client.replies().map(({ err }) => err)));
    assert.deepEqual(codes, new Set(['OK', 'OPERATIONTIMEOUT']));
    assert.deepEqual(
      light.replies().map(({ err }) => err),
      new Array(7).fill('OK'),
    );
  });

  it('are dropped when their client disconnects, but its writes are not', (context) => {
    const fixture = serverWithQueue();
    const client = fixture.client();
    countChildren(client, 200);
    client.create(3, '/last');
    while (client.deliver());
    const read = context.mock.method(fixture.server.state, 'read');
    client.hangUp();
    fixture.run();
    assert.ok(read.mock.callCount() <= 1, `${read.mock.callCount()} reads`);
    assert.notEqual(fixture.server.state.database.tree.nodes.find('/last'), 0);
  });
});
