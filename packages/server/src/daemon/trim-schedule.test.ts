/** Tests that trimming takes little time, but is never postponed until the memory limit. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { TrimSchedule } from './trim-schedule.ts';

function afterSlowTrim(part: number): TrimSchedule {
  const schedule = new TrimSchedule();
  schedule.onTrimmed(part, 0, 200);
  return schedule;
}

it('does not trim far from the limit', () => {
  assert.equal(new TrimSchedule().isDue(0.7, 10_000), false);
});

it('pauses after a slow trim if the process has room or does not grow', () => {
  assert.equal(afterSlowTrim(0.5).isDue(0.8, 3900), false);
  assert.equal(afterSlowTrim(0.93).isDue(0.93, 3900), false);
  assert.equal(afterSlowTrim(0.5).isDue(0.8, 4100), true);
});

it('ends the pause if the process grows near the limit', () => {
  assert.equal(afterSlowTrim(0.5).isDue(0.86, 225), true);
  assert.equal(afterSlowTrim(0.9).isDue(0.92, 225), true);
});

it('measures growth from the smallest size since the trim', () => {
  const schedule = afterSlowTrim(0.95);
  assert.equal(schedule.isDue(0.6, 225), false);
  assert.equal(schedule.isDue(0.9, 250), true);
});
