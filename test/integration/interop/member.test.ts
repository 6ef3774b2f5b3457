/** Runs the scenarios of `zabra member` against Apache's servers. */

import { test } from 'node:test';
import { DRILLS, growReplaceShrink } from '../process/member-drills.test-kit.ts';
import { withMembers } from '../process/member-fixture.ts';

const KIND = 'apache-3.9.5';

test('zabra member grows, repairs and shrinks an Apache ensemble, and loses no write', () => {
  return withMembers(KIND, growReplaceShrink);
});

for (const [name, drill] of Object.entries(DRILLS)) {
  test(`with Apache, zabra member ${name}`, () => withMembers(KIND, drill));
}
