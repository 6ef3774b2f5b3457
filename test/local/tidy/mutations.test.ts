/**
 * Checks that every mutation still matches the compiled text that it edits, because the suites that
 * apply mutations run only in CI and at night.
 */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { MUTATIONS as OF_SIMULATION } from '#server/sim/mutations.test-kit.js';
import { PROXY_MUTATIONS } from '#server/sim/proxy/mutations.test-kit.js';
import { TIMING_MUTATIONS } from '#server/sim/timing/mutations.test-kit.js';
import { MUTATIONS as OF_FUZZING } from '../fuzz/mutations.ts';
import { ROOT } from './generated-table.ts';

test('the text of each mutation occurs exactly once in its file', () => {
  const simulated = [...OF_SIMULATION, ...TIMING_MUTATIONS, ...PROXY_MUTATIONS];
  const edits = [
    ...simulated.map(({ file, find }) => ({ file: `server/dist/${file}`, find })),
    ...OF_FUZZING.flatMap((mutation) => [mutation, ...(mutation.also ?? [])]),
  ];
  const stale = edits.filter(({ file, find }) => {
    return readFileSync(`${ROOT}packages/${file}`, 'utf8').split(find).length !== 2;
  });
  assert.deepEqual(stale, []);
});
