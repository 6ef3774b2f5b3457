/** Which writes that shrink data may still enlarge the process. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { OpCode } from '@zabra/protocol';
import { Demand, demandOf } from './demand.ts';
import { StateFixture, setDataBody } from './state-fixture.test-kit.ts';

it('counts a move from an extent to a slab as an exchange, unless it frees most of it', () => {
  const isExchange = ([before, after]: readonly [number, number]): boolean => {
    const fixture = new StateFixture();
    fixture.create('/a', { data: new Uint8Array(before) });
    const request = fixture.request(OpCode.setData, setDataBody('/a', 'x'.repeat(after)));
    return (demandOf(fixture.state.database, request, null) & Demand.EXCHANGE) !== 0;
  };
  const rows = [
    [[4100, 4090], true],
    [[8000, 1000], true],
    [[8000, 100], false],
    [[8000, 5000], false],
    [[4096, 4000], false],
    [[1_000_000, 4000], false],
  ] as const;
  for (const [sizes, expected] of rows) assert.equal(isExchange(sizes), expected, String(sizes));
});
