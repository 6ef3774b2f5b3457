/** Tests how often refused writes are logged. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { create, HeadroomFixture, MIB, REFUSED } from './headroom-fixture.test-kit.ts';
import { RefusalPasses } from './refusal-passes.ts';

it('passes a few writes a day, and one a second again after progress', () => {
  const passes = new RefusalPasses();
  const countIn = (fromSecond: number, seconds: number): number =>
    Array.from({ length: seconds }).filter((_, n) => passes.take((fromSecond + n) * 1000)).length;
  assert.equal(countIn(0, 86_400), 20);
  passes.onProgress();
  assert.equal(countIn(86_400, 4), 4);
});

it('logs few of the retries on a full disk with autopurge', () => {
  const fixture = new HeadroomFixture({ autopurgeIntervalMs: 3_600_000 });
  fixture.setFree(100 * MIB);
  const before = fixture.server.state.lastProcessedZxid;
  for (let second = 0; second < 60; second++) {
    assert.equal(fixture.ask(create('/new')), REFUSED);
    fixture.pass(1000);
  }
  assert.equal(fixture.server.state.lastProcessedZxid - before, 9);
});
