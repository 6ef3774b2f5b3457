/** Apache members do not report their history, so only their votes show that they have one. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { Drill } from './drill.test-kit.ts';

it('members that were empty, one after the other, do not count as lost volumes later', () => {
  const drill = new Drill({ undeclared: [1, 2] });
  drill.start();
  drill.settle();
  assert.equal(drill.leader(), 3);
  assert.ok(drill.write(3, 3, '/a'));
  for (const sid of [1, 2]) {
    drill.server(sid).kill();
    drill.ensemble.loseVolume(drill.server(sid));
    drill.start();
    drill.settle();
  }
  for (const sid of [1, 2]) drill.server(sid).kill();
  drill.waitFor('the end of the term', () => drill.leader() === -1);
  drill.start();
  drill.settle();
  assert.equal(drill.read(1, '/a-2'), 'x');
});
