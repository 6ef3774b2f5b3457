/** Tests the leader's check of the writes in flight. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { CreateMode } from '@zabra/protocol';
import {
  create,
  erase,
  MIB,
  multi,
  OverloadFixture,
  REFUSED,
  set,
} from './overload-fixture.test-kit.ts';

it("refuses a single update that exceeds the followers' logs, although nothing is full", () => {
  const fixture = new OverloadFixture();
  const { writes } = fixture.server.overload;
  writes.decide({ refusals: 0, who: '', logCostMax: writes.appliedCost + 5000 });
  const results = [set('/large', 10_000), set('/small', 10), erase('/large')];
  assert.deepEqual(
    results.map((op) => fixture.ask(op)),
    [REFUSED, 'OK', 'OK'],
  );
});

for (const mode of ['PERSISTENT', 'CONTAINER'] as const) {
  it(`leaves the reserve to locks after a multi of ${mode} znodes beside many ephemerals`, () => {
    const fixture = new OverloadFixture();
    for (let n = 0; n < 100; n++) {
      fixture.ask(create(`/e${n}-`.padEnd(10_000, 'e'), 0, CreateMode.EPHEMERAL));
    }
    const { ledger } = fixture.server.overload;
    fixture.setLimit(12 * MIB);
    fixture.setLimit(12 * MIB, ledger.storedBytes + 200_000);
    assert.equal(fixture.ask(create('/fits', 0, CreateMode[mode])), 'OK');
    const creates = Array.from({ length: 100 }, (_, n) => create(`/p${n}`, 0, CreateMode[mode]));
    assert.equal(fixture.ask(multi(...creates)), REFUSED);
    assert.equal(fixture.ask(create('/lock', 0, CreateMode.EPHEMERAL)), 'OK');
  });
}

it('refuses containers, but not locks, if writes in flight may take half of the reserve', () => {
  const fixture = new OverloadFixture();
  const { ledger, writes } = fixture.server.overload;
  fixture.setLimit(12 * MIB);
  fixture.setLimit(12 * MIB, ledger.storedBytes + 200_000);
  assert.equal(fixture.ask(create('/fits', 0, CreateMode.CONTAINER)), 'OK');
  const buffer = new Uint8Array(200_000 + Math.ceil(ledger.caps.reserveBytes / 2));
  writes.onOrdered({ zxid: 0, buffer, start: 0, end: buffer.length });
  assert.equal(fixture.ask(create('/container', 0, CreateMode.CONTAINER)), REFUSED);
  assert.equal(fixture.ask(create('/lock', 0, CreateMode.EPHEMERAL)), 'OK');
});
