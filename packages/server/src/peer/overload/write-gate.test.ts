/** Tests the leader's check of the writes in flight. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { erase, OverloadFixture, REFUSED, set } from './overload-fixture.test-kit.ts';

it("refuses a single update that exceeds the followers' logs, although nothing is full", () => {
  const fixture = new OverloadFixture();
  const { writes } = fixture.server.overload;
  writes.decide(0, '', Number.POSITIVE_INFINITY, writes.appliedCost + 5000);
  const results = [set('/large', 10_000), set('/small', 10), erase('/large')];
  assert.deepEqual(
    results.map((op) => fixture.ask(op)),
    [REFUSED, 'OK', 'OK'],
  );
});
