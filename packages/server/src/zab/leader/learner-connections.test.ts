/** Tests that idle connections to a leader use few resources. */

import assert from 'node:assert/strict';
import test from 'node:test';
import { LeaderFixture } from './leader-fixture.test-kit.ts';

test('silent connections are limited by closing the oldest', () => {
  const fixture = new LeaderFixture();
  const follower = fixture.hello(2);
  const silent = Array.from({ length: 64 }, () => fixture.connect());
  assert.ok(silent.every(({ closedFor }) => closedFor === null));
  fixture.connect();
  assert.equal(silent[0]?.closedFor, 'too many connections have sent nothing');
  assert.deepEqual([silent[1]?.closedFor, follower.closedFor], [null, null]);
});
