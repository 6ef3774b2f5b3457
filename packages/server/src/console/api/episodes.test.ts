/** Tests which events of the timeline share a row. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { episodesOf } from './episodes.ts';

it('groups the events around an election, and no others', () => {
  const seconds = [100, 99, 60, 52, 45, 44, 20];
  const events = seconds.map((at) => {
    const facts = { level: 'info', text: '', isReported: true } as const;
    return { ...facts, timeMs: at * 1000, member: `m${at}`, isElection: [52, 44, 20].includes(at) };
  });
  assert.deepEqual(
    episodesOf(events).map((one) => `${one.leader} ${one.events.length}`),
    ['null 1', 'null 1', 'm52 4', 'm20 1'],
  );
});
