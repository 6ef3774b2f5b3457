/**
 * A server that follows an ensemble without being a member, as the observer of a backup does, keeps
 * running while the operator gives the members another list.
 */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { Drill } from './drill.test-kit.ts';
import { QUIET_PLAN } from './quiet-plan.test-kit.ts';
import { ensembleOf } from './world/member-config.ts';

const OUTSIDER = 4;

it('a server that was never a member does not give the members its configuration', () => {
  const drill = new Drill({ voterCount: 1, changes: { everyUs: 1, spareCount: 3 } });
  drill.start(1, OUTSIDER);
  drill.settle();
  assert.ok(drill.write(1, 1, '/kept'));
  // The checkers know only configurations that have a transaction.
  drill.dismissCheckers();
  drill.server(1).kill();
  const three = ensembleOf({ ...QUIET_PLAN, voterCount: 3 });
  for (const sid of [1, 2, 3]) drill.server(sid).configs.committed = three;
  drill.start(1);
  drill.run(10_000);
  assert.deepEqual(
    drill.ensemble.statuses().map(({ serving }) => serving),
    [false, false],
  );
  drill.start(2, 3);
  drill.settle();
  assert.equal(drill.read(OUTSIDER, '/kept-0'), 'x');
});
