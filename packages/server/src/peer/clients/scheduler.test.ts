/** Tests that fair queuing answers each client in the right turn and loses no request. */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { JuteWriter, OpCode, Xid } from '@zabra/protocol';
import { SHARE_WORK, TURN_WORK } from '../../ops/base/tuning.ts';
import type { FixtureClient } from '../fixture-client.test-kit.ts';
import { ServerFixture } from '../server-fixture.test-kit.ts';
import { Wait } from './client-connection.ts';

const LARGE = 300_000;

function bedWith(sizes: Readonly<Record<string, number>>): ServerFixture {
  const fixture = new ServerFixture();
  const client = fixture.client();
  for (const [path, bytes] of Object.entries(sizes)) client.create(1, path, new Uint8Array(bytes));
  fixture.run();
  return fixture;
}

/** Sends reads with the xids 1 to `count` in a single chunk. */
function pipeline(client: FixtureClient, count: number, path: string): void {
  const w = new JuteWriter();
  for (let xid = 1; xid <= count; xid++) {
    const frame = w.reserve(4);
    w.int(xid);
    w.int(OpCode.getData);
    w.string(path);
    w.bool(false);
    w.patchInt(frame, w.position - frame - 4);
  }
  client.sendRaw(w.toBytes());
}

const upTo = (count: number): number[] => Array.from({ length: count }, (_, n) => n + 1);

describe('fair shares', () => {
  it('L9: serve a light client and one large read from ten flooding clients in each turn', () => {
    const fixture = bedWith({ '/large': LARGE, '/small': 10 });
    const floods = upTo(10).map(() => fixture.client());
    const light = fixture.client();
    for (const client of floods) pipeline(client, 4, '/large');
    fixture.turn();
    for (const client of floods) client.raw();
    const served: number[] = [];
    for (let xid = 1; xid <= 20; xid++) {
      light.getData(xid, '/small');
      fixture.turn();
      assert.deepEqual(light.xids(), [xid]);
      served.push(...floods.flatMap((client, index) => client.xids().map(() => index)));
      assert.equal(served.length, xid);
    }
    for (const index of floods.keys()) assert.equal(served.filter((n) => n === index).length, 2);
  });

  it('leave the turns of a small write to it, but not for long', () => {
    const fixture = bedWith({ '/large': LARGE });
    const [flood, writer] = [fixture.client(), fixture.client()];
    fixture.disk.isLogStuck = true;
    writer.create(1, '/a');
    pipeline(flood, 10, '/large');
    fixture.turn();
    flood.raw();
    const counts = [1, 1, 1, 1, 1].map((ms) => {
      fixture.stall(ms);
      return flood.xids().length;
    });
    assert.deepEqual(counts, [0, 0, 0, 1, 0]);
  });

  it('divide bytes, not requests, among clients that flood', () => {
    const fixture = bedWith({ '/large': 2 * LARGE, '/medium': LARGE / 10 });
    const [large, medium] = [fixture.client(), fixture.client()];
    pipeline(large, 100, '/large');
    pipeline(medium, 1000, '/medium');
    for (let turn = 0; turn < 30; turn++) fixture.turn();
    const ratio = large.raw().length / medium.raw().length;
    assert.ok(ratio > 0.75 && ratio < 1.33, `ratio ${ratio}`);
  });

  it('spread the reads that waited for a write over turns, in order', () => {
    const fixture = bedWith({ '/large': LARGE });
    const client = fixture.client();
    fixture.disk.isLogStuck = true;
    client.create(0, '/a');
    pipeline(client, 8, '/large');
    fixture.run();
    fixture.disk.isLogStuck = false;
    const xids: number[] = [];
    for (let turn = 0; turn < 12; turn++) {
      fixture.turn();
      const now = client.xids();
      assert.ok(now.filter((xid) => xid > 0).length <= 2, now.join());
      xids.push(...now);
    }
    assert.deepEqual(xids, [0, ...upTo(8)]);
  });

  it('never let a deferred read see a later write of its client', () => {
    const fixture = bedWith({ '/large': LARGE });
    const client = fixture.client();
    client.create(0, '/a');
    pipeline(client, 6, '/large');
    client.setData(7, '/large', new Uint8Array(1));
    fixture.run();
    const sizes = client.replies().map(({ body }) => body.length > LARGE);
    assert.deepEqual(sizes, [false, true, true, true, true, true, true, false]);
  });

  it('limit a turn with many requests, except for pings and resumed sessions', () => {
    const fixture = bedWith({ '/large': 1_000_000 });
    const crowd = upTo(24).map(() => fixture.client());
    const pinging = fixture.client();
    const session = fixture.connect().handshake();
    const returning = fixture.connect();
    for (const client of crowd) client.getData(1, '/large');
    pinging.request(Xid.PING, OpCode.ping);
    returning.greet({ session });
    fixture.turn();
    const answered = crowd.filter((client) => client.raw().length > 0).length;
    assert.ok(answered <= TURN_WORK / 1_000_000 + 2, `${answered} were answered`);
    assert.deepEqual(pinging.xids(), [Xid.PING]);
    assert.equal(returning.response()?.sessionLo, session?.sessionLo);
    fixture.run();
    assert.equal(crowd.filter((client) => client.raw().length > 0).length, 24 - answered);
  });

  it('let light requests overtake a herd of large reads, which still advances', () => {
    const fixture = bedWith({ '/large': 1_000_000, '/small': 10 });
    const herd = upTo(40).map(() => fixture.client());
    const [reader, writer] = [fixture.client(), fixture.client()];
    for (const client of herd) client.getData(1, '/large');
    pipeline(reader, 3, '/small');
    writer.create(1, '/lock');
    fixture.turn();
    assert.deepEqual(reader.xids(), upTo(3));
    for (let turn = 0; turn < 4; turn++) fixture.turn();
    assert.deepEqual(writer.xids(), [1]);
    const waiting = herd.filter((client) => client.raw().length === 0);
    assert.ok(waiting.length >= 18, `${waiting.length} are waiting`);
    fixture.run();
    assert.ok(waiting.every((client) => client.raw().length > 0));
  });

  it('keep reading a light writer while another fills globalOutstandingLimit', () => {
    const fixture = new ServerFixture({ globalOutstandingLimit: 100 });
    const [flood, light] = [fixture.client(), fixture.client()];
    fixture.disk.isLogStuck = true;
    for (const client of [flood, light]) {
      for (const xid of upTo(200)) client.setData(xid, '/', new Uint8Array(1));
      fixture.run();
    }
    assert.deepEqual([flood.connection.queue.length, light.connection.queue.length], [101, 25]);
    fixture.disk.isLogStuck = false;
    fixture.run();
    assert.deepEqual([flood.xids(), light.xids()], [upTo(200), upTo(200)]);
  });

  it('still run the deferred requests of a client that disconnects', () => {
    const fixture = bedWith({ '/large': SHARE_WORK, '/a': 0 });
    const client = fixture.client();
    const w = new JuteWriter();
    for (const opcode of [OpCode.getData, OpCode.closeSession]) {
      w.int(19);
      w.int(1);
      w.int(opcode);
      w.string('/large');
      w.bool(false);
    }
    const { sessions } = fixture.server.state.database;
    const before = sessions.size;
    fixture.onClientBytes(client.connection.id, w.toBytes());
    assert.equal(client.connection.wait, Wait.SHARE);
    client.hangUp();
    fixture.run();
    assert.equal(sessions.size, before - 1);
  });
});

describe('a raised jute.maxbuffer', () => {
  for (const [juteMaxBufferBytes, closed] of [
    [0xfffff, 'cut'],
    [4 << 20, ''],
  ] as const) {
    it(`of ${juteMaxBufferBytes} ${closed ? 'leaves' : 'raises'} the output limit`, () => {
      const fixture = new ServerFixture({ juteMaxBufferBytes, clientOutputBytesMax: 100_000 });
      const client = fixture.client();
      client.create(1, '/a', new Uint8Array(LARGE));
      fixture.run();
      const logged: string[] = [];
      fixture.server.log = (_level, _source, message) => logged.push(message);
      client.getData(2, '/a');
      fixture.run();
      assert.equal(client.closed, closed);
      assert.equal(/raise zabra\.clientOutputBytesMax/.test(logged.join()), closed === 'cut');
    });
  }
});
