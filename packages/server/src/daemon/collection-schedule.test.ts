/** Tests that forced collections take little time, but keep up with a growing process. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { CollectionSchedule } from './collection-schedule.ts';

function afterCollection(durationMs: number): CollectionSchedule {
  const schedule = new CollectionSchedule();
  schedule.onCollected(0.6, 0, durationMs);
  return schedule;
}

it('collects after growth only near the limit, and then without delay', () => {
  assert.equal(afterCollection(500).isDue(0.7, 0.7, 60_000), false);
  assert.equal(afterCollection(500).isDue(0.8, 0.62, 60_000), false);
  assert.equal(afterCollection(500).isDue(0.8, 0.64, 525), true);
});

it('measures growth from the smallest size since the collection', () => {
  const schedule = afterCollection(10);
  assert.equal(schedule.isDue(0.8, 0.4, 25), false);
  assert.equal(schedule.isDue(0.8, 0.5, 50), true);
});

it('collects every second at a critical size, or less often if collections are slow', () => {
  assert.equal(afterCollection(10).isDue(0.9, 0.6, 900), false);
  assert.equal(afterCollection(10).isDue(0.9, 0.6, 1100), true);
  assert.equal(afterCollection(1200).isDue(0.9, 0.6, 11_000), false);
  assert.equal(afterCollection(1200).isDue(0.9, 0.6, 13_000), true);
});

it('limits collections on demand to a tenth of the time', () => {
  assert.equal(afterCollection(10).isAllowed(90), false);
  assert.equal(afterCollection(10).isAllowed(110), true);
});
