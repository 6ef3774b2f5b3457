/** Tests that output reaches a socket whole and in order, in small pieces. */

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { Writable } from 'node:stream';
import { it } from 'node:test';
import { piecewiseWriter } from './piecewise-writer.ts';

/** Checks the output of one of `socketCount` sockets, and returns its largest backlog. */
async function largestPiece(socketCount: number): Promise<number> {
  const others = Array.from({ length: socketCount - 1 }, () => new Writable());
  for (const other of others) piecewiseWriter(other);
  const received: Buffer[] = [];
  let waitingMax = 0;
  const socket = new Writable({
    write(chunk: Buffer, _encoding, done) {
      received.push(chunk);
      setImmediate(() => {
        waitingMax = Math.max(waitingMax, socket.writableLength);
        done();
      });
    },
  });
  const chunks = [200_000, 0, 16_384, 1, 32_769].map((bytes) => randomBytes(bytes));
  const writer = piecewiseWriter(socket);
  for (const chunk of chunks) writer.write(chunk);
  writer.end();
  await once(socket, 'finish');
  assert.ok(Buffer.concat(received).equals(Buffer.concat(chunks)));
  await Promise.all(others.map((other) => once(other.destroy(), 'close')));
  return waitingMax;
}

it('writes everything in order, in smaller pieces while there are many sockets', async () => {
  assert.equal(await largestPiece(1000), 16_000);
  assert.equal(await largestPiece(2), 131_072);
});

it('discards the rest when the socket is destroyed', async () => {
  const socket = new Writable({ write: (_chunk, _encoding, done) => setImmediate(done) });
  const writer = piecewiseWriter(socket);
  writer.write(new Uint8Array(500_000));
  writer.end(new Uint8Array(500_000));
  socket.destroy();
  await once(writer, 'finish');
  assert.equal(writer.writableLength, 0);
});
