/** Tests clients that reconnect with their watches to a server that refuses new watches. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { OpCode, writeStringVector } from '@zabra/protocol';
import { exists, OverloadFixture, MIB } from './overload-fixture.test-kit.ts';
import { UnrestoredSessions } from './unrestored-sessions.ts';

/** The outcomes of attempts to reconnect every 3 s, with a session timeout of 10 s. */
function reconnections(watchCount: number, attemptCount: number): string[] {
  const fixture = new OverloadFixture();
  fixture.setLimit(4 * MIB);
  fixture.repeat((index) => exists(`/${index}`.padEnd(5000, 'w'), true));
  const session = fixture.connect().handshake();
  const paths = Array.from({ length: watchCount }, (_, index) => `/${index}`);
  return Array.from({ length: attemptCount }, () => {
    fixture.pass(3000);
    const client = fixture.connect();
    if (client.handshake({ session })?.timeoutMs === 0) return 'expired';
    client.request(-8, OpCode.setWatches, (w) => {
      w.zxid(0);
      for (const list of [[], paths, []]) writeStringVector(w, list);
    });
    fixture.run();
    return client.replies()[0]?.err ?? client.closed;
  });
}

it('restores a moderate number of watches from the reserve', () => {
  assert.deepEqual(reconnections(200, 2), ['OK', 'OK']);
});

it('closes the connections of a large watcher, and expires its session after the timeout', () => {
  assert.deepEqual(reconnections(2000, 6), ['cut', 'cut', 'cut', 'cut', 'cut', 'expired']);
});

it('forgets the refusals of a session that another server has kept alive', () => {
  const sessions = new UnrestoredSessions();
  for (const nowMs of [0, 5000]) sessions.onRefused(1, 2, nowMs);
  assert.equal(sessions.hasTimedOut(1, 2, 4000, 6000), true);
  assert.equal(sessions.hasTimedOut(1, 2, 4000, 10_000), false);
  sessions.onRefused(1, 2, 10_000);
  assert.equal(sessions.hasTimedOut(1, 2, 4000, 11_000), false);
});
