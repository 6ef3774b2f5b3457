/** Tests which TLS connections are closed to free their buffers. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { ServerFixture } from '../server-fixture.test-kit.ts';
import { ENLARGED_KEPT } from './tls-buffers.ts';

it('closes the TLS connections with the oldest large requests, only if memory is short', () => {
  const fixture = new ServerFixture({ maxClientCnxns: 0 });
  const clients = Array.from({ length: ENLARGED_KEPT + 4 }, () => fixture.client());
  // Client 0 is plaintext, and client 1 sends only a small request.
  for (const { connection } of clients.slice(1)) connection.isSecure = true;
  const closedAfter = (residentMib: number, senders: readonly number[]): number[] => {
    const sample = { limitBytes: 512 << 20, source: '', allocatedBytes: 0 };
    fixture.server.headroom.memory.onSample({ ...sample, residentBytes: residentMib << 20 });
    for (const n of senders) clients[n]?.setData(1, '/', new Uint8Array(n === 1 ? 10 : 8000));
    fixture.run();
    return clients.flatMap(({ closed }, n) => (closed === '' ? [] : [n]));
  };
  assert.deepEqual(closedAfter(440, [...clients.keys()]), []);
  assert.deepEqual(closedAfter(470, [0, 1]), []);
  assert.deepEqual(closedAfter(470, [2]), [3]);
  assert.deepEqual(closedAfter(470, [2, 2, 2]), [3, 4]);
  clients[1]?.getData(2, '/');
  assert.deepEqual(closedAfter(470, []), [3, 4, 5]);
  const piecemeal = fixture.client();
  piecemeal.connection.isSecure = true;
  const frame = Buffer.alloc(6000);
  frame.writeInt32BE(2 * frame.length);
  for (let at = 0; at < frame.length; at += 500) {
    fixture.onClientBytes(piecemeal.connection.id, frame.subarray(at, at + 500));
  }
  assert.deepEqual(closedAfter(470, []), [3, 4, 5, 6]);
  const { connection } = fixture.client();
  connection.isSecure = true;
  fixture.clients.requests.admission.putOff(connection);
  fixture.clients.requests.admission.tlsBuffers.tick();
  assert.equal(clients[7]?.connection.destroy, false, 'a light client was counted');
  connection.reader.push(frame, 0, 500);
  fixture.clients.requests.admission.tlsBuffers.tick();
  assert.deepEqual(closedAfter(470, []), [3, 4, 5, 6, 7]);
});
