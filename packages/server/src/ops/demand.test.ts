/** Tests how much memory writes are expected to need. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { CreateMode, OpCode } from '@zabra/protocol';
import { closingBytesOf, Demand, demandOf, hiddenBytesOf } from './demand.ts';
import { multiBody, StateFixture } from './state-fixture.test-kit.ts';

function settingEach(sizes: readonly number[]) {
  const fixture = new StateFixture();
  fixture.create('/a', { data: '1234' });
  const parts = sizes.map((size) => {
    const request = { path: '/a', data: new Uint8Array(size), version: -1 };
    return { type: OpCode.setData, request } as const;
  });
  return [fixture.state.database, fixture.request(OpCode.multi, multiBody(parts))] as const;
}

it('measures a multi that sets one znode repeatedly by the last value', () => {
  const grows = (...sizes: number[]): boolean =>
    demandOf(...settingEach(sizes), null) === Demand.GROWING;
  assert.deepEqual(
    [grows(4, 4), grows(9, 3), grows(0, 5), grows(4, 4, 5)],
    [false, false, true, true],
  );
});

it('counts memory for each operation of a multi, however short', () => {
  assert.equal(hiddenBytesOf(...settingEach(new Array(1000).fill(0))), 400_000);
});

it('sets memory aside for closing sessions only if their ephemerals can have many parents', () => {
  const fixture = new StateFixture();
  const { database } = fixture.state;
  const builtInCount = database.tree.nodes.count;
  for (let n = 0; n < 100; n++) fixture.create(`/e${n}`, { flags: CreateMode.EPHEMERAL });
  assert.equal(closingBytesOf(database), builtInCount * (400 + 2 * '/e99'.length));
  for (let n = 0; n < 200; n++) fixture.create(`/p${n}`);
  fixture.delete('/e0');
  assert.equal(closingBytesOf(database), 99 * 400 + 2 * (9 * '/e1'.length + 90 * '/e10'.length));
});

it('counts long paths when a session with many ephemerals closes', () => {
  const fixture = new StateFixture();
  for (let n = 0; n < 2500; n++) {
    const parent = fixture.create(`/${n}`.padEnd(1998, 'x'));
    fixture.create(`${parent}/e`, { flags: CreateMode.EPHEMERAL });
  }
  const request = fixture.request(OpCode.closeSession, () => undefined);
  assert.equal(hiddenBytesOf(fixture.state.database, request), 2500 * (400 + 2 * 2000));
  fixture.delete(`${'/0'.padEnd(1998, 'x')}/e`);
  assert.equal(hiddenBytesOf(fixture.state.database, request), 2499 * (400 + 2 * 2000));
});
