/** Grows, repairs and shrinks an ensemble of Zabra servers with `zabra member`, under a writer. */

import { test } from 'node:test';
import { growReplaceShrink } from './member-drills.test-kit.ts';
import { withMembers } from './member-fixture.ts';

test('zabra member grows, repairs and shrinks an ensemble, and loses no write', () => {
  return withMembers('zabra', growReplaceShrink);
});
