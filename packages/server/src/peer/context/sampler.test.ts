/** The sampler is exact for short streams, close for long ones, and bounded for all. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { SAMPLES_PER_SIZE, Sampler } from './sampler.ts';

it('selects every event of a short stream with weight 1, also after a reset', () => {
  const sampler = new Sampler(1);
  for (let round = 0; round < 2; round++) {
    for (let index = 0; index < SAMPLES_PER_SIZE; index++) {
      assert.equal(sampler.weigh(1 + (index % 300)), 1);
    }
    for (let index = 0; index < 100_000; index++) sampler.weigh(1);
    sampler.reset();
  }
});

it('estimates periodic and rare large events of a long stream from few samples', () => {
  const count = 1_000_000;
  for (const seed of [1, 2, 3]) {
    const sampler = new Sampler(seed);
    const sums = { all: 0, periodic: 0, large: 0, samples: 0 };
    for (let index = 0; index < count; index++) {
      const isLarge = index % 1000 === 1;
      const weight = sampler.weigh(isLarge ? 256 : 1);
      if (weight === 0) continue;
      sums.samples++;
      sums.all += weight;
      if (index % 4 === 0) sums.periodic += weight;
      if (isLarge) sums.large += weight;
    }
    const isNear = (found: number, expected: number, part: number): boolean =>
      Math.abs(found / expected - 1) < part;
    const found = JSON.stringify(sums);
    assert.ok(isNear(sums.all, count, 0.05), found);
    assert.ok(isNear(sums.periodic, count / 4, 0.15), found);
    assert.ok(isNear(sums.large, count / 1000, 0.15), found);
    assert.ok(sums.samples < 12 * SAMPLES_PER_SIZE, found);
  }
});
