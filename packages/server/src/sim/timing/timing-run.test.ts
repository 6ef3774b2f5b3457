/** Regression seeds of the timing simulation. Use `npm run sim -- --timing` for long runs. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { simulateTiming } from './timing-run.ts';

it("keeps the clients of a deposed leader whose log ends with the ensemble's first write", () => {
  const lines: string[] = [];
  const { failure } = simulateTiming(31, { onLine: (_, __, what) => lines.push(what) });
  assert.equal(failure, null);
  assert.ok(lines.some((line) => line.includes('Truncating log')));
});

for (const [seed, what] of [
  [11_251, 'ends an episode only when its dead links are gone'],
  [11_261, 'lets an observer that rejoins a follower disconnect a local session with a write'],
  [327_082_098_930, 'answers a session that is upgraded while its leader steps down'],
] as const) {
  it(what, () => assert.equal(simulateTiming(seed, null).failure, null));
}
