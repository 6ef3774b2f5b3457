/** Tests the order of queued reconnections, and the bounds on their wait. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import type { ConnectRequest } from '@zabra/protocol';
import type { ClientConnection } from './client-connection.ts';
import { IN_FLIGHT_MAX, RenewalWindow } from './renewal-window.ts';

/** A full window. `started` lists the password bytes of the later handshakes. */
function fullWindow() {
  const started: unknown[] = [];
  const window = new RenewalWindow((connection, request) => {
    connection.state = 'connecting';
    started.push(request.password?.[0]);
  });
  // Like the server's read buffer, it is overwritten by the next request.
  const password = new Uint8Array(1);
  const offer = (byte: number, timeoutMs = 16_000): ClientConnection => {
    const connection = { state: 'new', destroy: false } as ClientConnection;
    window.offer(connection, { password: password.fill(byte) } as ConnectRequest, timeoutMs, 0);
    return connection;
  };
  const inFlight = Array.from({ length: IN_FLIGHT_MAX }, () => offer(0));
  assert.equal(started.splice(0).length, IN_FLIGHT_MAX);
  return { window, offer, inFlight, started };
}

it('starts queued handshakes in order as others end, and skips closed connections', () => {
  for (const state of ['open', 'closing'] as const) {
    const { window, offer, inFlight, started } = fullWindow();
    offer(1).state = 'closing';
    for (const byte of [2, 3]) offer(byte);
    for (const connection of inFlight.slice(0, 2)) connection.state = state;
    offer(4);
    window.tick(1);
    assert.deepEqual(started, [2, 3]);
  }
});

it('bounds the wait if the leader does not answer, and lets a shorter session go first', () => {
  const { window, offer, started } = fullWindow();
  for (const byte of [1, 2]) offer(byte);
  offer(3, 4000);
  offer(4, 600_000);
  window.tick(999);
  assert.deepEqual(started, [3]);
  window.tick(1000);
  assert.deepEqual(started, [3, 1, 2]);
  window.tick(2500);
  assert.deepEqual(started, [3, 1, 2, 4]);
});
