/** Tests the output of a connection whose peer reads slowly. */

import assert from 'node:assert/strict';
import type net from 'node:net';
import { Duplex } from 'node:stream';
import { it } from 'node:test';
import { JuteWriter, Prng } from '@zabra/protocol';
import type { Output } from '../../peer/api/ready.ts';
import { Connection } from './connection.ts';

const ignore = (): void => undefined;

for (const ending of ['drains', 'closes']) {
  it(`batches small writes behind a backlog, and loses nothing when it ${ending}`, () => {
    const received: Buffer[] = [];
    const completions: (() => void)[] = [];
    const socket = new Duplex({
      read: ignore,
      write(chunk: Buffer, _encoding, done) {
        received.push(Buffer.from(chunk));
        completions.push(done);
      },
    });
    const output = { lane: 'client', bytes: new JuteWriter(), unsentBytes: 0 } as Output;
    const events = { onBytes: ignore, onDrained: ignore, onEnded: ignore, onClosed: ignore };
    const connection = new Connection('client', output, events);
    connection.attach(socket as net.Socket, false);
    const prng = new Prng(1);
    const sent = Array.from({ length: 10_000 }, (_, n) => {
      const bytes = Buffer.alloc(prng.below(500) === 0 ? prng.below(100_000) : 30, n);
      output.bytes.raw(bytes, 0, bytes.length);
      connection.flush(0);
      if (prng.below(200) === 0) completions.shift()?.();
      return bytes;
    });
    const completed = Buffer.concat(received.slice(0, -1));
    assert.equal(output.unsentBytes, Buffer.concat(sent).length - completed.length);
    output.closeAfterFlush = ending === 'closes';
    connection.flush(0);
    while (completions.length > 0) completions.shift()?.();
    assert.ok(Buffer.concat(received).equals(Buffer.concat(sent)));
    assert.equal(output.unsentBytes, 0);
    assert.ok(received.length < 500, `${received.length} writes`);
  });
}
