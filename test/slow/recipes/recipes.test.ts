/** Runs a few seeds of the recipes in simulated time, and checks that faulty locks are detected. */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { deafLock, forgetfulLock } from './broken-locks.ts';
import type { Exercise } from './exercise.ts';
import { exercisesFor } from './exercises-for.ts';
import { runRecipes } from './recipe-drill.ts';

const SEEDS = 5;
/** About one seed in 16 detects the lock that is not notified. The search ends at the first. */
const SEEDS_TO_FIND = 200;

describe('recipes in simulated time', { concurrency: 1 }, () => {
  for (let seed = 1; seed <= SEEDS; seed++) {
    it(`keep their guarantees with seed ${seed}`, async () => {
      await runRecipes(seed, exercisesFor(seed));
    });
  }

  for (const seed of [21628483641, 21628483680]) {
    it(`do not starve a consumer by its pauses, as with seed ${seed}`, async () => {
      await runRecipes(seed, exercisesFor(seed));
    });
  }

  async function search(make: () => Exercise): Promise<void> {
    for (let seed = 1; seed <= SEEDS_TO_FIND; seed++) await runRecipes(seed, [make()]);
  }

  it('detects a holder that is not notified when it loses the lock', async () => {
    await assert.rejects(search(deafLock), /have it at once|old token/);
  });

  it('detects a lock that is never released', async () => {
    await assert.rejects(search(forgetfulLock), /is stuck with forgetful lock/);
  });
});
