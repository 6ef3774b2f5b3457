/** The configuration version that a learner reports to a leader without reconfiguration. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { parseEnsembleText } from '../../zab/ensemble-text.ts';
import { StaticMembers } from './static-members.ts';

const [ONE, TWO, THREE] = [1, 2, 3].map((sid) => `server.${sid}=h${sid}:2888:3888`);
const OWN = parseEnsembleText([ONE, TWO, THREE, 'version=7'].join('\n')).config ?? assert.fail();

for (const [name, lines, expected] of [
  ['the same members', [ONE, TWO, THREE, 'version=0'], 0],
  ['a version of its own', [ONE, TWO, THREE, 'version=5'], 7],
  ['fewer members', [ONE, TWO, 'version=0'], 7],
  ['another role for one member', [ONE, TWO, `${THREE}:observer`, 'version=0'], 7],
  ['weights', [ONE, TWO, THREE, 'group.1=1:2:3', 'weight.1=3', 'version=0'], 7],
  ['an unreadable configuration', ['server.1=', 'version=0'], 7],
] as const) {
  it(`reports version ${expected} to a leader with ${name}`, () => {
    const members = new StaticMembers();
    members.onVote(1, lines.join('\n'));
    assert.deepEqual([members.versionFor(1, OWN), members.versionFor(2, OWN)], [expected, 7]);
  });
}
