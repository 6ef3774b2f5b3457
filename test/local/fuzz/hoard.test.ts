/**
 * Tests how much memory a client can make a server retain, with connections that send as much as
 * the server accepts while none of their requests completes. It measures the whole process, heap
 * and buffers, so that no buffer is missed. The limit per connection is twice `jute.maxbuffer`,
 * plus the read that was in progress when the server stopped reading.
 */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { JUTE_MAXBUFFER_DEFAULT, type JuteWriter, OpCode } from '@zabra/protocol';
import { Fixture } from './fixture.ts';
import { connectFrame, createFrame, requestFrame } from './frames.ts';
import { type FuzzClient, READ_BYTES_MAX } from './fuzz-client.ts';
import { usedBytes } from './memory.ts';
import { serverKind } from './servers.ts';

const CONNECTIONS = 12;
const FRAME_BYTES_MAX = JUTE_MAXBUFFER_DEFAULT;
const PLAIN = serverKind('plain');
/** The limit is so high that other clients' outstanding requests never throttle a connection. */
const KIND = { ...PLAIN, config: { ...PLAIN.config, globalOutstandingLimit: 1_000_000 } };
/** The per-connection overhead: its objects, its session and its output buffers. */
const OVERHEAD_BYTES = 64 * 1024;
const ALLOWED_BYTES = 2 * FRAME_BYTES_MAX + READ_BYTES_MAX + OVERHEAD_BYTES;

/** Sends chunks the size of a socket read until the server pauses, and then one more. */
function pour(
  fixture: Fixture,
  client: FuzzClient,
  next: () => Uint8Array,
  bytesMax: number,
): number {
  const { connection } = client;
  let sent = 0;
  let isLast = false;
  while (sent < bytesMax && !isLast) {
    const bytes = next();
    for (let at = 0; at < bytes.length && !isLast; at += READ_BYTES_MAX) {
      isLast = connection.pauseReading;
      const part = bytes.subarray(at, at + READ_BYTES_MAX);
      // Feed the state machine directly, so that the test itself retains no unread bytes.
      fixture.peer.onClientBytes(connection.id, part, 0, part.length);
      sent += part.length;
    }
  }
  return sent;
}

function open(fixture: Fixture): FuzzClient {
  const client = fixture.connect();
  client.feed(connectFrame(null));
  fixture.run();
  assert.equal(client.connection.state, 'open');
  fixture.openTurn();
  return client;
}

function filled(frameBytes: number, opcode: number, head: (w: JuteWriter) => void): Uint8Array {
  return requestFrame(1, opcode, (w) => {
    head(w);
    const rest = frameBytes - (w.position - 4) - 8;
    w.bytes(new Uint8Array(Math.max(0, rest)));
    w.int(-1);
  });
}

const longPath = (bytes: number): Uint8Array =>
  requestFrame(1, OpCode.exists, (w) => {
    w.string(`/${'x'.repeat(bytes - 20)}`);
    w.bool(false);
  });
const ROWS: readonly (readonly [name: string, sticks: boolean, make: () => Uint8Array])[] = [
  ['a frame that lacks a byte', false, () => new Uint8Array(0)],
  ['reads of a few bytes', true, () => longPath(30)],
  ['reads of some kilobytes', true, () => longPath(3000)],
  ['reads as long as a frame may be', true, () => longPath(FRAME_BYTES_MAX)],
  ['pings', true, () => requestFrame(-2, OpCode.ping)],
  ['writes of a few bytes', true, () => filled(60, OpCode.setData, (w) => w.string('/a'))],
  ['multis that fail', true, () => filled(200, OpCode.multi, (w) => w.int(OpCode.check))],
  ['syncs', true, () => requestFrame(1, OpCode.sync, (w) => w.string('/'))],
];

describe('a connection that sends as much as the server accepts', () => {
  for (const [name, sticks, make] of ROWS) {
    it(`makes the server hold at most twice the frame limit: ${name}`, (t) => {
      const fixture = new Fixture(KIND);
      const clients = Array.from({ length: CONNECTIONS }, () => open(fixture));
      fixture.run();
      const before = usedBytes(fixture.diskBytes);
      fixture.openTurn();
      for (const client of clients) {
        if (sticks) {
          fixture.isLogStuck = true;
          const first = createFrame(1, '/first');
          fixture.peer.onClientBytes(client.connection.id, first, 0, first.length);
          const frame = make();
          const sent = pour(fixture, client, () => frame, 6 * FRAME_BYTES_MAX);
          assert.ok(sent < 6 * FRAME_BYTES_MAX, 'The server reads on and on');
        } else {
          const frame = longPath(FRAME_BYTES_MAX);
          const parts = [frame.subarray(0, 700_001), frame.subarray(700_001, frame.length - 1)];
          for (const part of parts) pour(fixture, client, () => part, 1);
        }
      }
      fixture.closeTurn();
      const kept = (usedBytes(fixture.diskBytes) - before) / CONNECTIONS;
      assert.ok(clients.every(({ isOver }) => !isOver));
      assert.ok(kept <= ALLOWED_BYTES, `Each keeps ${kept} bytes, wanted at most ${ALLOWED_BYTES}`);
      t.diagnostic(`each connection keeps ${Math.round(kept)} bytes`);
    });
  }
});
