/** Tests that small requests that need large buffers wait for their fair share and for memory. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { OpCode, writeStringVector } from '@zabra/protocol';
import { WAIT_PART } from '../../ops/base/tuning.ts';
import {
  create,
  exists,
  OverloadFixture,
  MIB,
  multi,
  type Op,
  READ_REFUSED,
} from './overload-fixture.test-kit.ts';

const readMany = (count: number): Op => {
  const part: Op = [OpCode.getData, exists('/big', false)[1]];
  return [OpCode.multiRead, multi(...Array.from({ length: count }, () => part))[1]];
};
const missingWatches: Op = [
  OpCode.setWatches,
  (w) => {
    w.zxid(0);
    for (const count of [150_000, 0, 0]) writeStringVector(w, Array(count).fill('/x'));
  },
];

/** The output account has 13 MiB, plus a quarter of the unused capacity. */
function bedWith(unusedMib: number): OverloadFixture {
  const fixture = new OverloadFixture({ clientOutputBytesMax: 64 * MIB });
  fixture.ask(create('/big', 1e6));
  fixture.setLimit(256 * MIB, unusedMib * MIB);
  return fixture;
}

it('a large reply is refused while the output has no room for it', () => {
  const fixture = bedWith(0);
  const slow = fixture.client();
  slow.stopReading();
  slow.request(1, ...readMany(4));
  fixture.run();
  assert.deepEqual([fixture.ask(readMany(12)), fixture.ask(readMany(2))], [READ_REFUSED, 'OK']);
  slow.startReading();
  assert.equal(fixture.ask(readMany(12)), 'OK');
});

for (const bytes of [30_000, 100_000, 1_000_000]) {
  it(`clients take turns while the output has room for only one reply of ${bytes} bytes`, () => {
    const fixture = new OverloadFixture({ maxClientCnxns: 0 });
    const { ledger } = fixture.server.overload;
    assert.equal(fixture.ask(create('/read', bytes)), 'OK');
    fixture.setLimit(256 * MIB, 0);
    while (ledger.movingOutputBytes + bytes < ledger.caps.bufferBytes * WAIT_PART) {
      const slow = fixture.client();
      slow.stopReading();
      slow.getData(1, '/read');
      fixture.run();
    }
    const clients = [fixture.client(), fixture.client(), fixture.client()];
    for (const client of clients) for (let xid = 1; xid <= 20; xid++) client.getData(xid, '/read');
    for (let turn = 0; turn < 12; turn++) fixture.turn();
    const counts = clients.map((client) => client.xids().length);
    assert.ok(
      counts.every((count) => count >= 3 && count <= 5),
      counts.join(),
    );
  });
}

it('the log names the limit that a multiRead has exceeded', () => {
  const fixture = bedWith(100);
  const messages: string[] = [];
  fixture.server.state.database.onLimit = (_kind, _subject, message) => messages.push(message);
  assert.equal(fixture.ask(readMany(100)), 'MARSHALLINGERROR');
  assert.match(messages.join(), /^Refusing multiRead: .*zabra\.clientOutputBytesMax/);
});

it('a long setWatches closes its connection while the output has no room for it', () => {
  for (const unusedMib of [100, 0]) {
    const fixture = bedWith(unusedMib);
    fixture.user.request(100, ...missingWatches);
    fixture.run();
    assert.equal(fixture.user.connection.destroy, unusedMib === 0);
  }
});

it('a discarded reply and the events of setWatches count as work', () => {
  for (const op of [readMany(100), missingWatches]) {
    const fixture = bedWith(100);
    fixture.user.request(100, ...op);
    fixture.run();
    assert.ok(fixture.user.connection.workMark > 16 * MIB);
  }
});

it('limits the reads that all clients queue behind their writes, and answers every one', () => {
  const fixture = new OverloadFixture();
  fixture.setLimit(32 * MIB);
  const clients = Array.from({ length: 40 }, () => fixture.client());
  const xids = Array.from({ length: 300 }, (_, n) => n + 2);
  fixture.disk.isLogStuck = true;
  for (const client of clients) {
    client.setData(1, '/small', new Uint8Array(1));
    for (const xid of xids) client.getData(xid, '/small');
  }
  fixture.run();
  const queued = clients.reduce((sum, { connection }) => sum + connection.queue.length, 0);
  assert.ok(queued > 2048 && queued <= 4096, `${queued}`);
  fixture.disk.isLogStuck = false;
  fixture.run();
  for (const client of clients) assert.deepEqual(client.xids(), [1, ...xids]);
});
