/** Tests which clients are disconnected when unsent output exceeds the buffer limit. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { HeadroomFixture, MIB } from './headroom/headroom-fixture.test-kit.ts';
import { UnreadOutput } from './unread-output.ts';

/** `send` gives a client a backlog, and returns the numbers of all closed clients. */
function server() {
  const fixture = new HeadroomFixture();
  fixture.setLimit(32 * MIB);
  assert.equal(fixture.server.headroom.memory.bufferBytesMax, 4 * MIB);
  const connections = Array.from({ length: 5 }, () => fixture.client(40_000).connection);
  const unread = new UnreadOutput(fixture.server);
  const send = (index: number, bytes: Uint8Array, isReply = true): number[] => {
    const connection = connections[index] ?? assert.fail();
    if (isReply) {
      fixture.server.ready.takesShared = true;
      const frame = connection.beginReply(1);
      assert.ok(connection.share(connection.bytes, bytes));
      connection.endReply(frame, 0, 0);
    } else connection.unsentBytes += bytes.length;
    fixture.server.ready.touch(connection);
    unread.tick();
    return connections.flatMap(({ destroy }, at) => (destroy ? [at] : []));
  };
  return { fixture, send };
}

const mib = (count: number): Uint8Array => new Uint8Array(count * MIB - 100);

it('spares the reader of a huge list, and applies the limit to the others', () => {
  const { send } = server();
  send(0, mib(20));
  assert.deepEqual(send(1, mib(2)), []);
  assert.deepEqual(send(2, mib(20)), [2]);
  assert.deepEqual(send(3, mib(2)), [2]);
  assert.deepEqual(send(4, mib(1)), [1, 2]);
});

it('counts a shared list once', () => {
  const { send } = server();
  const list = mib(20);
  for (const index of [0, 1, 2]) assert.deepEqual(send(index, list), []);
});

it('does not exempt a backlog of events, even if it is the only one', () => {
  assert.deepEqual(server().send(0, mib(5), false), [0]);
});

it('does not let a stalled reader block the next one', (context) => {
  const { fixture, send } = server();
  send(0, mib(20));
  const laterMs = fixture.server.nowMs() + 10_000;
  context.mock.method(fixture.server, 'nowMs', () => laterMs);
  assert.deepEqual(send(1, mib(1)), []);
  assert.deepEqual(send(2, mib(20)), [0]);
});
