/** Checks that the scenarios of a seed are reproducible, and cover every kind of trouble. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { drawScenarios, TROUBLES } from './scenarios.ts';
import { WORKLOADS } from './workloads.ts';

const SEEDS = Array.from({ length: 200 }, (_, index) => index * 5_000_000_011);

it('a row depends on the seed, and not on the count', () => {
  assert.deepEqual(drawScenarios(7, 100).slice(0, 40), drawScenarios(7, 40));
  assert.notDeepEqual(drawScenarios(7, 40), drawScenarios(8, 40));
});

it('40 rows have every trouble with every workload, level and target', () => {
  for (const seed of SEEDS) {
    const found = new Set(
      drawScenarios(seed, 40).flatMap(({ workload, troubles, sick }) =>
        troubles.flatMap(({ name, level }) => [workload, level, sick].map((x) => `${name} ${x}`)),
      ),
    );
    const expected = Object.entries(TROUBLES).flatMap(([name, { levels }]) =>
      [...Object.keys(WORKLOADS), ...levels, 'leader', 'follower'].map((x) => `${name} ${x}`),
    );
    assert.deepEqual(
      expected.filter((one) => !found.has(one)),
      [],
    );
  }
});

it('every row makes a member sick, with troubles that affect different things', () => {
  for (const { troubles } of SEEDS.flatMap((seed) => drawScenarios(seed, 40))) {
    const kinds = troubles.map(({ name }) => TROUBLES[name]);
    assert.ok(kinds.some(({ scope }) => scope === 'member'));
    assert.equal(new Set(kinds.map(({ affects }) => affects)).size, kinds.length);
  }
});
