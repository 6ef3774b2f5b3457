/** Tests that stalled, partly received large requests use a bounded amount of memory. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ClientConnection } from './client-connection.ts';
import { LargeInput } from './large-input.ts';

test('the oldest stalled requests are closed, but none that is waiting for the server', () => {
  const evicted: number[] = [];
  const input = new LargeInput(({ id }) => evicted.push(id));
  for (let id = 0; id < 10; id++) {
    const reader = { paused: false, heldFrameBytes: 1e6 };
    const connection = { id, reader, packetsReceived: 0 } as ClientConnection;
    assert.equal(input.admits(connection, 4e6, id * 1000), true);
    reader.paused = id === 1;
  }
  assert.deepEqual(evicted, [0, 2, 3, 4]);
});

test('requests that need no grant do not starve one that waits for it', () => {
  const input = new LargeInput(() => assert.fail('nothing has stalled'));
  const connection = { reader: { heldFrameBytes: 1e6 }, packetsReceived: 0 } as ClientConnection;
  input.queuedBytes = 5e6;
  let passedCount = 0;
  for (; passedCount < 100 && !input.admits(connection, 4e6, 0); passedCount++) {
    input.onAnswered(1e5);
    input.queuedBytes += 1e5;
  }
  assert.equal(passedCount, 10);
});
