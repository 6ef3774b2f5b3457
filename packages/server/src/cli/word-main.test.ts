/** Tests how `zabra word` reports replies, with a listener that sends a fixed text. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import net from 'node:net';
import { it } from 'node:test';
import { runZabra } from '../host/program.test-kit.ts';

const CASES = [
  ['prints a reply', 'ruok', 'imok', 0, /^$/],
  ['prints a reply of one line feed', 'wchp', '\n', 0, /^$/],
  ['accepts an empty reply to hash', 'hash', '', 0, /^$/],
  ['fails on an empty reply', 'ruok', '', 1, /^127\S+ sent an empty reply to "ruok"\. .*--secure/],
  ['fails on an unknown word', 'ruko', '', 1, /empty reply to "ruko"\. Check the word/],
] as const;

for (const [name, word, reply, code, message] of CASES) {
  it(`zabra word ${name}`, async (t) => {
    const server = net.createServer((socket) => socket.once('data', () => socket.end(reply)));
    t.after(() => server.close());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const { port } = server.address() as net.AddressInfo;
    const program = runZabra('word', word, `127.0.0.1:${port}`);
    assert.equal((await program.ended).code, code);
    assert.equal(program.out, reply);
    assert.match(program.err, message);
  });
}
