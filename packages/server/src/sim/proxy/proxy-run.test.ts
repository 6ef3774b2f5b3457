/** Tests the proxy simulation. Use `npm run sim -- --proxy` for long runs. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { simulateProxy } from './proxy-run.ts';

it('gives the same trace for the same seed, and moves connections in it', () => {
  const [first, second] = [simulateProxy(1, null), simulateProxy(1, null)];
  assert.equal(first.failure, null);
  assert.equal(first.hash, second.hash);
  assert.ok(first.counts.moves > 0);
});

it('pauses the clients of an observer only briefly when its master stops', () => {
  assert.equal(simulateProxy(2227, null).failure, null);
});
