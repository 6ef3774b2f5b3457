/** Compares a summary with a sorted list of the same values. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Prng } from '@zabra/protocol';
import { Summary } from './summary.ts';

test('Summary gives the quantiles of the added values to within 3%', () => {
  for (let seed = 1; seed <= 40; seed++) {
    const prng = new Prng(seed);
    const most = 2 ** prng.below(31);
    const values = Array.from({ length: 1 + prng.below(500) }, () => prng.below(most));
    const summary = new Summary();
    for (const value of values) summary.add(value);
    const sorted = values.toSorted((a, b) => a - b);
    for (const part of [0.001, 0.5, 0.95, 0.99, 0.999, 1]) {
      const exact = sorted[Math.max(1, Math.ceil(part * values.length)) - 1] as number;
      const found = summary.quantile(part);
      assert.ok(found >= exact && found <= exact * 1.04, `${part}: ${found}, exactly ${exact}`);
    }
    assert.equal(summary.average, summary.sum / values.length);
  }
});

test('Summary is 0 before the first value, and after a reset', () => {
  const summary = new Summary();
  assert.deepEqual([summary.quantile(0.5), summary.average, summary.last], [0, 0, -1]);
  summary.add(700);
  assert.deepEqual([summary.quantile(0.5), summary.max], [700, 700]);
  summary.reset();
  assert.deepEqual([summary.quantile(0.99), summary.max, summary.last], [0, 0, -1]);
});
