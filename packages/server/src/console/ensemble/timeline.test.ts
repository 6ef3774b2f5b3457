/** Tests which changes between two polls the timeline records. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import type { Presence } from '../../remote/member-poll.ts';
import { Timeline } from './timeline.ts';

/** Returns the events, oldest first, of a member that is the leader whenever it serves. */
function eventsOf(...polls: readonly Presence[]): string[] {
  const timeline = new Timeline();
  for (const [timeMs, presence] of polls.entries()) {
    const countBefore = timeline.events.length;
    const hasChanged = timeline.onState(
      {
        endpoint: { sid: 1, host: 'zk', port: 2181 },
        presence,
        version: null,
        role: presence === 'serving' ? 'leader' : null,
        zxid: 1,
        clientCount: null,
        reason: presence,
      },
      timeMs,
    );
    assert.equal(hasChanged, timeline.events.length > countBefore);
  }
  return timeline.events.map(({ timeMs, level }) => `${timeMs} ${level}`).reverse();
}

it('records an outage once if the first failed poll establishes it', () => {
  assert.deepEqual(eventsOf('serving', 'down', 'down', 'not serving'), ['1 error']);
  assert.deepEqual(eventsOf('serving', 'down', 'unreachable', 'down'), ['1 error']);
});

it('records when a member that stopped answering turns out not to serve', () => {
  for (const unseen of ['unreachable', 'unknown'] as const) {
    for (const seen of ['down', 'not serving'] as const) {
      const events = eventsOf('serving', unseen, unseen, seen, unseen, seen);
      assert.deepEqual(events, ['1 error', '3 error']);
    }
  }
});

it('records no outage for a member that answers again and serves', () => {
  const events = eventsOf('serving', 'unreachable', 'serving', 'serving');
  assert.deepEqual(events, ['1 error', '2 info']);
});

it('records no outage for a member that it has never seen serving', () => {
  assert.deepEqual(eventsOf('unreachable', 'down', 'not serving', 'serving'), ['3 info']);
});
