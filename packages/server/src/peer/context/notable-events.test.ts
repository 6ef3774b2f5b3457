/** The word `evnt` keeps a bounded list of notable messages, without paths. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { type NotableEvent, NotableEvents } from './notable-events.ts';

function textsOf(events: NotableEvents): string[] {
  return JSON.parse(events.text()).events.map(({ text }: NotableEvent) => text);
}

it('keeps role changes and faults, and truncates a message at the first path', () => {
  const events = new NotableEvents();
  events.onLog('info', 'Storage', 'Wrote a snapshot', 1);
  events.onLog('warn', 'Quotas', 'The quota of a znode is exceeded', 1);
  events.onLog('info', 'QuorumPeer', 'LEADING - LEADER ELECTION TOOK - 12 MS', 2);
  events.onLog('warn', 'Recovery', 'Cannot use it: "/secret name/x" has no parent', 3);
  events.onLog('warn', 'QuorumPeer', 'Leaving FOLLOWING: too large: /secret\nname', 4);
  assert.deepEqual(textsOf(events), [
    'Elected as leader in 12 ms',
    'Cannot use it: "... (see the log)',
    'Left its leader: too large: ... (see the log)',
  ]);
});

it('keeps the last 100 different messages', () => {
  const events = new NotableEvents();
  for (let n = 0; n < 600; n++) events.onLog('error', 'Scrub', `fault ${n >> 1}`, n);
  assert.deepEqual(
    textsOf(events),
    Array.from({ length: 100 }, (_, n) => `fault ${200 + n}`),
  );
});
