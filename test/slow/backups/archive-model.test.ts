/**
 * Tests the archive against its model. `ZABRA_SEEDS` sets the number of seeds; the nightly run uses
 * 500.
 */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { ArchiveModel, COUNTS } from './archive-model.ts';

const SEED_COUNT = Number(process.env['ZABRA_SEEDS'] ?? 15);

for (let seed = 1; seed <= SEED_COUNT; seed++) {
  it(`each restore equals the model, or fails for a true reason (seed ${seed})`, () =>
    new ArchiveModel(seed).run());
}

it('a zxid that begins one timeline and lies in another is refused', () =>
  new ArchiveModel(686).run());

it('the seeds cover every outcome', (context) => {
  context.diagnostic(JSON.stringify(COUNTS));
  for (const [name, count] of Object.entries(COUNTS)) assert.ok(count > 0, name);
});
