/** Which changes the speed guard reports, and which it accepts as noise. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { type Ratios, verdictsOf } from './guard.ts';

const ROUNDS = [2.6, 1.4, 2.0, 2.2, 1.9];
const NAMES = ['reads a', 'reads b', 'writes a', 'writes b'];

const scaled = (factors: readonly number[]): Ratios =>
  Object.fromEntries(NAMES.map((name, at) => [name, ROUNDS.map((x) => x * (factors[at] ?? 1))]));
const faults = (measured: Ratios, stored = scaled([])): string[] =>
  verdictsOf(measured, stored).flatMap(({ text, isFault }) => (isFault ? text.split(':', 1) : []));

const CASES: readonly (readonly [string, factors: number[], expected: string[]])[] = [
  ['accepts the same ratios', [1, 1, 1, 1], []],
  ['accepts noise', [0.85, 1.1, 1.1, 0.8], []],
  ['reports a loss of 20%', [0.8, 0.8, 0.8, 0.8], ['all reads', 'all writes']],
  ['reports a loss in reads that writes make up for', [0.8, 0.8, 2, 2], ['all reads']],
  ['reports a large loss in one workload', [1, 1, 0.6, 2], ['writes a']],
  ['reports a run without results', [Number.NaN, 1, 1, 1], ['reads a', 'all reads']],
];
for (const [name, factors, expected] of CASES) {
  it(`the guard ${name}`, () => assert.deepEqual(faults(scaled(factors)), expected));
}

it('the guard reports a workload without a stored ratio', () => {
  assert.deepEqual(faults({ writes: ROUNDS }, {}), ['writes']);
});
