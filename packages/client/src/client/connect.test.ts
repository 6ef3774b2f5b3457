/** Tests successful and failed attempts to establish a session. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { test } from 'node:test';
import { OpCode } from '@zabra/protocol';
import { connect } from './connect.ts';
import { ConnectionLossError, isZooKeeperError } from './errors.ts';
import { answering, rejection, ScriptedServer } from './scripted-server.test-kit.ts';

test('connect resolves with a session that has bigint fields, and close closes it', async () => {
  await using server = await ScriptedServer.listen(answering);
  const client = await connect(server.address, { sessionTimeoutMs: 9000 });
  assert.equal(client.state, 'CONNECTED');
  assert.equal(client.sessionId, 77n);
  assert.equal(client.sessionTimeoutMs, 5000);
  assert.equal(server.connects[0]?.timeoutMs, 9000);
  const { data, stat: found } = await client.getData('/a');
  assert.equal(Buffer.from(data ?? []).toString(), 'hi');
  assert.equal(found.czxid, 0x100000002n);
  assert.equal(found.ephemeralOwner, 0xffffffffn);
  assert.equal(client.lastZxid, 8n);
  await client.close();
  assert.equal(client.state, 'CLOSED');
  assert.deepEqual(server.asked, [OpCode.getData, OpCode.closeSession]);
  const error = await rejection(client.getData('/a'));
  assert.ok(isZooKeeperError(error));
  assert.equal(error.message, 'Cannot read "/a": the client is closed');
});

test('connect resumes a session by its ID and password', async () => {
  await using server = await ScriptedServer.listen();
  const session = { id: 77n, password: new Uint8Array(16).fill(9) };
  await using client = await connect(server.address, { session });
  assert.equal(client.sessionId, 77n);
  assert.equal(server.connects[0]?.sessionLo, 77);
  assert.deepEqual(server.connects[0]?.password, session.password);
});

test('connect fails with the reason on timeout, and immediately on abort', async () => {
  const server = await ScriptedServer.listen();
  const { address } = server;
  await server[Symbol.asyncDispose]();
  const error = await rejection(connect(address, { connectTimeoutMs: 2000 }));
  assert.ok(error instanceof ConnectionLossError);
  assert.equal(error.outcome, 'not-applied');
  assert.match(
    error.message,
    /^Cannot connect to "127\.0\.0\.1:\d+" within 2000 ms: .*ECONNREFUSED/,
  );
  const controller = new AbortController();
  const attempt = rejection(connect(address, { signal: controller.signal }));
  controller.abort(new Error('enough'));
  assert.equal(((await attempt) as Error).message, 'enough');
});

test('a failed connect does not affect the session that it tried to resume', async () => {
  await using server = await ScriptedServer.listen(answering);
  const first = await connect(server.address);
  const session = { id: first.sessionId, password: first.sessionPassword };
  first.abandon();
  const controller = new AbortController();
  const attempt = rejection(connect(server.address, { session, signal: controller.signal }));
  controller.abort(new Error('enough'));
  assert.equal(((await attempt) as Error).message, 'enough');
  await using second = await connect(server.address, { session, connectTimeoutMs: Infinity });
  assert.equal(second.sessionId, session.id);
  assert.deepEqual(server.asked, [], 'nobody has closed it');
  const wrong = await rejection(connect(server.address, { connectTimeoutMs: -1 }));
  assert.match((wrong as Error).message, /connectTimeoutMs is -1, expected more than 0/);
});

test('connect times out on a server that accepts but never replies', async () => {
  const server = createServer(() => undefined).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  // Compare with a timer, not the clock: a stall delays both timers but preserves their order.
  let isLate = false;
  const timer = setTimeout(() => (isLate = true), 2000);
  await rejection(connect(`127.0.0.1:${port}`, { connectTimeoutMs: 100 }));
  clearTimeout(timer);
  assert.ok(!isLate);
  server.close();
});
