/** Tests that small requests that need large buffers wait for their fair share and for memory. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { OpCode, writeStringVector } from '@zabra/protocol';
import {
  create,
  exists,
  HeadroomFixture,
  MIB,
  multi,
  type Op,
  REFUSED,
} from './headroom-fixture.test-kit.ts';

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

function bedWith(residentMib: number): HeadroomFixture {
  const bed = new HeadroomFixture();
  bed.ask(create('/big', 1e6));
  bed.setLimit(256 * MIB, residentMib * MIB);
  return bed;
}

it('a large reply is refused while the process has no memory for it', () => {
  const bed = bedWith(220);
  assert.deepEqual([bed.ask(readMany(20)), bed.ask(readMany(2))], [REFUSED, 'OK']);
  bed.setLimit(256 * MIB, 60 * MIB);
  assert.equal(bed.ask(readMany(20)), 'OK');
});

it('a long setWatches closes its connection while the process has no memory for it', () => {
  for (const residentMib of [60, 230]) {
    const bed = bedWith(residentMib);
    bed.user.request(100, ...missingWatches);
    bed.run();
    assert.equal(bed.user.connection.destroy, residentMib === 230);
  }
});

it('a discarded reply and the events of setWatches count as work', () => {
  for (const op of [readMany(100), missingWatches]) {
    const bed = bedWith(0);
    bed.user.request(100, ...op);
    bed.run();
    assert.ok(bed.user.connection.workMark > 16 * MIB);
  }
});
