/** A standalone server expires the sessions of clients that are ahead of it. */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { makeZxid } from '@zabra/protocol';
import type { Greeting } from '../fixture-client.test-kit.ts';
import { ServerFixture } from '../server-fixture.test-kit.ts';

/** Attempts a handshake. Returns `served`, `expired`, or how the connection was closed. */
function answerTo(fixture: ServerFixture, greeting: Greeting): string {
  const client = fixture.connect();
  client.greet(greeting);
  fixture.run();
  const response = client.response();
  if (response === null) return client.closed;
  return response.timeoutMs === 0 ? 'expired' : 'served';
}

describe('a standalone server that has lost its data', () => {
  it('expires a session that has seen a later zxid of a standalone server', () => {
    const fixture = new ServerFixture();
    const session = new ServerFixture({ sid: 2 }).connect().handshake();
    const last = fixture.server.state.lastProcessedZxid;
    assert.equal(answerTo(fixture, { session, lastZxidSeen: last + 1 }), 'expired');
  });

  it('expires a session of an ensemble once it has been unserved for its timeout', () => {
    const fixture = new ServerFixture();
    const session = new ServerFixture({ sid: 2 }).connect().handshake();
    const greeting = { session, lastZxidSeen: makeZxid(3, 9), timeoutMs: 10_000 };
    const tryFor = (ms: number): string[] => {
      const answers = new Set<string>();
      for (const endMs = fixture.nowMs + ms; fixture.nowMs < endMs; fixture.pass(1000)) {
        answers.add(answerTo(fixture, greeting));
      }
      return [...answers];
    };
    assert.deepEqual(tryFor(9000), ['cut']);
    // During this pause, another server may have served the client.
    fixture.pass(10_500);
    assert.deepEqual(tryFor(10_000), ['cut']);
    assert.deepEqual(tryFor(2000), ['cut', 'expired']);
  });
});
