/** Tests when the process collects garbage, and how far it lowers the capacity. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { Backstop, type ProcessSample } from './backstop.ts';

const MIB = 2 ** 20;

const sampleOf = (residentMib: number, allocatedMib = 600): ProcessSample => ({
  limitBytes: 1000 * MIB,
  residentBytes: residentMib * MIB,
  allocatedBytes: allocatedMib * MIB,
});

// Columns: name, resident size and duration of the last collection, then the sample and its time.
const COLLECTIONS = [
  ['far from the limit', 500, 10, sampleOf(700, 700), 60_000, false],
  ['near it, without growth', 800, 10, sampleOf(810, 610), 60_000, false],
  ['after new garbage, even if collections are slow', 800, 500, sampleOf(800, 640), 525, true],
  ['after the process has grown', 800, 500, sampleOf(840), 525, true],
  ['at the line, once a second', 920, 10, sampleOf(920), 1100, true],
  ['at the line, sooner than that', 920, 10, sampleOf(920), 900, false],
  ['at the line, for more than a tenth of the time', 920, 1200, sampleOf(920), 11_000, false],
] as const;

for (const [name, residentMib, tookMs, sample, nowMs, isDue] of COLLECTIONS) {
  it(`${isDue ? 'collects' : 'does not collect'} ${name}`, () => {
    const backstop = new Backstop();
    backstop.onCollected(sampleOf(residentMib), 0, tookMs);
    assert.equal(backstop.wantsCollection(sample, nowMs), isDue);
  });
}

it('stops growth at the line, lets deletes make room, and lifts the ceiling well below it', () => {
  const backstop = new Backstop();
  const ceilingAt = ([residentMib, storedMib]: readonly [number, number]): number => {
    backstop.onSample(sampleOf(residentMib), storedMib * MIB);
    return Math.round(backstop.ceilingBytes / MIB);
  };
  const steps = [
    [920, 500],
    [930, 500],
    [930, 300],
    [940, 400],
    [910, 400],
    [880, 400],
    [990, 10],
  ] as const;
  assert.deepEqual(steps.map(ceilingAt), [Infinity, 496, 496, 386, 386, Infinity, 176]);
});

it('does not let cycles of deletes and creates grow the process to its limit', () => {
  const backstop = new Backstop();
  let residentMib = 890;
  for (let cycle = 0; cycle < 100; cycle++) {
    // No freed byte is reused.
    for (let storedMib = 450; storedMib * MIB < backstop.ceilingBytes; storedMib++) {
      backstop.onSample(sampleOf(++residentMib), storedMib * MIB);
    }
  }
  assert.ok(residentMib < 960, `${residentMib}`);
});
