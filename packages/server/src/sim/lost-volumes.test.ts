/**
 * Servers restart with an empty volume, one after another. If such a server cannot vote (ADR 11),
 * no committed data is lost and no epoch has two leaders.
 */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { QUIET_PLAN } from './quiet-plan.test-kit.ts';
import { simulate } from './simulation.ts';
import type { Plan } from './world/plan.ts';

const PLAN: Plan = {
  ...QUIET_PLAN,
  emptyNeedsAllVoters: true,
  faultsUs: 10_000_000,
  faultEveryUs: 300_000,
  faults: { ...QUIET_PLAN.faults, kill: 3, powerCut: 3, isolate: 4, pause: 2, loseVolume: 4 },
};
/** Of volumes that were lost in all runs, at least. */
const LOSSES_MIN = 12;

it('an ensemble that loses its volumes one at a time loses no data, in 12 seeds', () => {
  let losses = 0;
  const onLine = (_atUs: number, _where: string, what: string): void => {
    if (what.startsWith('loses its volume')) losses++;
  };
  for (let seed = 1; seed <= 12; seed++) {
    assert.equal(simulate(seed, { onLine }, PLAN).failure, null, `seed ${seed}`);
  }
  assert.ok(losses >= LOSSES_MIN, `${losses} volumes were lost`);
});
