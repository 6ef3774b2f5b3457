/** Regression seeds of the timing simulation. Use `npm run sim -- --timing` for long runs. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { simulateTiming } from './timing-run.ts';

it('lets a member that needs a snapshot from the new leader disconnect its clients', () => {
  const lines: string[] = [];
  const { failure } = simulateTiming(78_359_161_519, { onLine: (_, __, what) => lines.push(what) });
  assert.equal(failure, null);
  assert.ok(lines.some((line) => line.includes('the leader is sending a snapshot')));
});
