/**
 * Tests the client over real sockets: the session lifecycle; calls that succeed, fail, are lost or
 * are aborted; watches as streams and callbacks; and error messages.
 */

import assert from 'node:assert/strict';
import { getEventListeners } from 'node:events';
import { test } from 'node:test';
import { type Acl, ErrorCode, EventType, OpCode, writeStat } from '@zabra/protocol';
import type { ZooKeeperClient } from './client.ts';
import { connect, open } from './connect.ts';
import { ConnectionLossError, isZooKeeperError, SessionExpiredError } from './errors.ts';
import type { WatchEvent } from './public-records.ts';
import {
  type Asked,
  answering,
  rejection,
  ScriptedServer,
  stat,
  stateOf,
} from './scripted-server.test-kit.ts';
import { WatchStream } from './watch-stream.ts';

test('data of an unsupported type is rejected without affecting other calls', async () => {
  await using server = await ScriptedServer.listen(answering);
  await using client = await connect(server.address);
  const kept = client.getData('/a');
  for (const wrong of [undefined, { a: 1 }, 5]) {
    const error = await rejection(client.setData('/a', wrong as unknown as string));
    assert.match((error as Error).message, /of type \w+, expected a string, a Uint8Array or null/);
  }
  const acl = [{ perms: 31 }] as unknown as Acl[];
  assert.ok(isZooKeeperError(await rejection(client.create('/a', '', { acl }))));
  await kept;
});

test('calls from one event loop turn are sent in one write', async () => {
  await using server = await ScriptedServer.listen(answering);
  await using client = await connect(server.address);
  const [connection] = server.connections;
  const before = connection?.chunkCount ?? 0;
  await Promise.all(Array.from({ length: 100 }, () => client.getData('/a')));
  assert.equal((connection?.chunkCount ?? 0) - before, 1);
});

test('a lost connection fails sent calls, keeps queued calls, and reconnects', async () => {
  await using server = await ScriptedServer.listen();
  await using client = await connect(server.address);
  const states: string[] = [];
  client.onState((state) => states.push(state));
  const reached = new Promise<void>((resolve) => {
    server.script = () => resolve();
  });
  const sent = rejection(client.setData('/a', 'x'));
  await reached;
  const lost = stateOf(client, 'CONNECTING');
  server.script = answering;
  server.cut();
  await lost;
  const waiting = client.getData('/a');
  const error = await sent;
  assert.ok(error instanceof ConnectionLossError);
  assert.equal(error.outcome, 'unknown');
  assert.equal(error.zxid, null);
  assert.equal(
    error.message,
    'Cannot write "/a": the connection was lost before the reply arrived',
  );
  assert.ok(error.cause instanceof Error);
  await waiting;
  assert.deepEqual(states, ['CONNECTING', 'CONNECTED']);
  assert.equal(server.connects[1]?.sessionLo, 77);
});

test('a call that was never sent is reported as not applied', async () => {
  const server = await ScriptedServer.listen();
  const { address } = server;
  await server[Symbol.asyncDispose]();
  const client = open(address);
  const error = await rejection(client.setData('/a', 'x'));
  assert.ok(error instanceof ConnectionLossError);
  assert.equal(error.outcome, 'not-applied');
  assert.equal(error.message, 'Cannot write "/a": no server could be reached');
  assert.ok(isZooKeeperError(await rejection(client.reached())));
  await client.close();
});

test('session expiry fails every call, closes every stream and is reported', async () => {
  await using server = await ScriptedServer.listen(answering);
  const client = await connect(server.address);
  const stream = new WatchStream();
  await client.getData('/a', { watch: stream });
  server.timeoutMs = 0;
  const expired = stateOf(client, 'EXPIRED');
  const ended = stream.next();
  server.cut();
  await expired;
  assert.deepEqual(await ended, { done: true, value: undefined });
  const error = await rejection(client.getData('/a'));
  assert.ok(error instanceof SessionExpiredError);
  assert.equal(error.outcome, 'session-over');
  assert.ok((await rejection(client.connected())) instanceof SessionExpiredError);
  await client.close();
});

test('an abort signal stops the wait for a reply and cancels an unsent call', async () => {
  await using server = await ScriptedServer.listen();
  await using client = await connect(server.address);
  const reached = new Promise<void>((resolve) => {
    server.script = () => resolve();
  });
  const controller = new AbortController();
  const reason = new Error('too slow');
  const sent = rejection(client.setData('/a', 'x', { signal: controller.signal }));
  await reached;
  controller.abort(reason);
  assert.equal(await sent, reason);
  assert.equal(await rejection(client.sync('/', { signal: controller.signal })), reason);
  assert.deepEqual(server.asked, [OpCode.setData]);

  const lost = stateOf(client, 'CONNECTING');
  server.script = answering;
  server.cut();
  await lost;
  const second = new AbortController();
  const queued = rejection(client.setData('/b', 'x', { signal: second.signal }));
  const kept = client.getData('/a');
  second.abort(reason);
  assert.equal(await queued, reason);
  await kept;
  assert.deepEqual(server.asked, [OpCode.setData, OpCode.getData]);
});

test('calls that share a signal add one listener, and remove it afterwards', async () => {
  await using server = await ScriptedServer.listen(answering);
  await using client = await connect(server.address);
  const { signal } = new AbortController();
  const calls = Array.from({ length: 20 }, () => client.getData('/a', { signal }));
  assert.equal(getEventListeners(signal, 'abort').length, 1);
  await Promise.all(calls);
  assert.equal(getEventListeners(signal, 'abort').length, 0);
});

test('a stream and a callback get each event once, before the next reply', async () => {
  await using server = await ScriptedServer.listen(answering);
  await using client = await connect(server.address);
  await using stream = new WatchStream();
  const heard: (WatchEvent | string)[] = [];
  const watch = (event: WatchEvent) => heard.push(event);
  await client.getData('/a', { watch: stream });
  await client.getData('/a', { watch });
  await client.getData('/a', { watch });
  server.script = ({ xid, connection }) => {
    connection.notify(EventType.NODE_DATA_CHANGED, '/a', 9);
    connection.reply({ xid }, 9, ErrorCode.OK, (w) => writeStat(w, stat));
  };
  await client.setData('/a', 'new').then(() => heard.push('answer'));
  const event = { type: 'NodeDataChanged', path: '/a', zxid: 9n };
  assert.deepEqual(heard, [event, 'answer']);
  assert.deepEqual(await stream.next(), { done: false, value: event });
});

test('addWatch returns a stream that removes its watch when iteration stops', async () => {
  await using server = await ScriptedServer.listen(({ op, xid, connection }) => {
    connection.reply({ xid }, 5, ErrorCode.OK, (w) => w.int(0));
    if (op !== OpCode.addWatch) return;
    connection.notify(EventType.NODE_CREATED, '/a/b', 6);
    connection.notify(EventType.NODE_DELETED, '/a/b', 7);
  });
  await using client = await connect(server.address);
  const seen: string[] = [];
  for await (const { type } of await client.addWatch('/a', { recursive: true })) {
    seen.push(type);
    if (type === 'NodeDeleted') break;
  }
  assert.deepEqual(seen, ['NodeCreated', 'NodeDeleted']);
  assert.deepEqual(server.asked, [OpCode.addWatch, OpCode.removeWatches]);
});

/** Starts an `addWatch` that the server leaves unanswered. `late` collects the requests. */
async function askForWatch(
  server: ScriptedServer,
  client: ZooKeeperClient,
): Promise<{ readonly late: Asked[]; readonly giveUp: () => Promise<unknown> }> {
  const late: Asked[] = [];
  const reached = new Promise<void>((resolve) => {
    server.script = (asked) => {
      late.push(asked);
      resolve();
    };
  });
  const controller = new AbortController();
  const given = rejection(client.addWatch('/a', { signal: controller.signal }));
  await reached;
  const giveUp = (): Promise<unknown> => {
    controller.abort(new Error('enough'));
    return given;
  };
  return { late, giveUp };
}

test('an aborted addWatch removes the watch that it may have set', async () => {
  await using server = await ScriptedServer.listen();
  await using client = await connect(server.address);
  const { late, giveUp } = await askForWatch(server, client);
  server.script = (asked) => {
    for (const one of late.splice(0)) one.connection.reply(one, 5, ErrorCode.OK, (w) => w.int(0));
    if (asked.op === OpCode.removeWatches) asked.connection.reply(asked, 6);
    else answering(asked);
  };
  await giveUp();
  await client.getData('/a');
  assert.deepEqual(server.asked, [OpCode.addWatch, OpCode.removeWatches, OpCode.getData]);
});

test('an aborted addWatch keeps the watch of other streams on that path', async () => {
  await using server = await ScriptedServer.listen();
  await using client = await connect(server.address);
  const armed = (asked: Asked): void =>
    asked.connection.reply(asked, 5, ErrorCode.OK, (w) => w.int(0));
  server.script = armed;
  const stays = await client.addWatch('/a');
  const { late, giveUp } = await askForWatch(server, client);
  await giveUp();
  server.script = armed;
  for (const asked of late) armed(asked);
  const event = stays.next();
  for (const { connection } of late) connection.notify(EventType.NODE_CREATED, '/a', 6);
  assert.equal((await event).value?.type, 'NodeCreated');
  await stays.close();
  // The last request removes the watch.
  assert.deepEqual(server.asked, [OpCode.addWatch, OpCode.addWatch, OpCode.removeWatches]);
});

test('addAuth resolves when it is accepted; a rejection closes the session', async () => {
  await using server = await ScriptedServer.listen(({ body, xid, connection }) => {
    body.int();
    const isKnown = body.string() === 'digest';
    connection.reply({ xid }, 0, isKnown ? ErrorCode.OK : ErrorCode.AUTHFAILED);
  });
  const client = await connect(server.address);
  await client.addAuth('digest', 'bob:bob');
  const pending = rejection(client.sync());
  const error = await rejection(client.addAuth('nosuch', 'x'));
  assert.ok(isZooKeeperError(error));
  assert.equal(error.code, 'AUTHFAILED');
  assert.equal(client.state, 'AUTH_FAILED');
  await pending;
});

const REFUSALS: readonly [string, (client: ZooKeeperClient) => Promise<unknown>, number, string][] =
  [
    ['delete', (c) => c.delete('/a'), ErrorCode.NOTEMPTY, 'Cannot delete "/a": it has 3 children'],
    [
      'delete',
      (c) => c.delete('/a', { version: 7 }),
      ErrorCode.BADVERSION,
      'Cannot delete "/a": its version is not 7',
    ],
    [
      'setACL',
      (c) => c.setACL('/a', [{ scheme: 'world', id: 'anyone', perms: 1 }], { version: 2 }),
      ErrorCode.BADVERSION,
      'Cannot set the ACL of "/a": its ACL version is not 2',
    ],
    [
      'create',
      (c) => c.create('/a/b'),
      ErrorCode.NONODE,
      'Cannot create "/a/b": its parent does not exist',
    ],
    [
      'create2',
      (c) => c.create2('/a'),
      ErrorCode.NODEEXISTS,
      'Cannot create "/a": it already exists',
    ],
    ['getData', (c) => c.getData('/a'), ErrorCode.NONODE, 'Cannot read "/a": it does not exist'],
    [
      'getChildren',
      (c) => c.getChildren('/a'),
      ErrorCode.NOAUTH,
      'Cannot list the children of "/a": this session lacks the permission',
    ],
  ];

for (const [op, call, code, message] of REFUSALS) {
  test(`a rejected ${op} reports: ${message}`, async () => {
    await using server = await ScriptedServer.listen(({ op: asked, xid, connection }) => {
      if (asked === OpCode.exists) connection.reply({ xid }, 9, 0, (w) => writeStat(w, stat));
      else connection.reply({ xid }, 9, code);
    });
    await using client = await connect(server.address);
    const error = await rejection(call(client));
    assert.ok(isZooKeeperError(error));
    assert.equal(error.message, message);
    assert.equal(error.zxid, 9n);
    assert.equal(error.outcome, 'not-applied');
    assert.equal(error.op, op === 'create2' ? 'create' : op);
  });
}

test('a failed multi names the operation that failed', async () => {
  await using server = await ScriptedServer.listen(({ xid, connection }) => {
    connection.reply({ xid }, 9, ErrorCode.OK, (w) => {
      for (const err of [ErrorCode.OK, ErrorCode.NOTEMPTY]) {
        w.int(-1);
        w.bool(false);
        w.int(err);
        w.int(err);
      }
      w.int(-1);
      w.bool(true);
      w.int(-1);
    });
  });
  await using client = await connect(server.address);
  const error = await rejection(
    client.multi([
      { op: 'create', path: '/a' },
      { op: 'delete', path: '/b' },
    ]),
  );
  assert.ok(isZooKeeperError(error));
  assert.equal(
    error.message,
    'Cannot run the multi: operation 2 of 2: cannot delete "/b": it has children',
  );
  assert.deepEqual([error.code, error.opIndex, error.path], ['NOTEMPTY', 1, '/b']);
});

const UNSENDABLE: readonly [string, (client: ZooKeeperClient) => Promise<unknown>][] = [
  ['Cannot create "a": path does not start with "/"', (c) => c.create('a')],
  ['Cannot create "/a": the ACL is empty', (c) => c.create('/a', null, { acl: [] })],
  [
    'Cannot create "/a": ttlMs is 0, expected a whole number from 1 to 1099511627775',
    (c) => c.create('/a', null, { ttlMs: 0 }),
  ],
  [
    'Cannot create "/a": an ephemeral znode cannot have a TTL',
    (c) => c.create('/a', null, { ttlMs: 1, ephemeral: true }),
  ],
  [
    'Cannot create "/a": a container cannot be ephemeral or sequential or have a time to live',
    (c) => c.create('/a', null, { container: true, sequential: true }),
  ],
  [
    'Cannot run the multi: operation 1 of 1: cannot delete "/a/": path ends with "/"',
    (c) => c.multi([{ op: 'delete', path: '/a/' }]),
  ],
  [
    'Cannot create "/a": the request has 249 bytes, the limit is 200 (requestBytesMax)',
    (c) => c.create('/a', 'x'.repeat(200)),
  ],
];

test('a request that no server would accept is rejected locally', async () => {
  await using server = await ScriptedServer.listen();
  await using client = await connect(server.address, { requestBytesMax: 200 });
  for (const [message, call] of UNSENDABLE) {
    const error = await rejection(call(client));
    assert.ok(isZooKeeperError(error));
    assert.equal(error.message, message);
    assert.equal(error.outcome, 'not-applied');
  }
  assert.deepEqual(server.asked, []);
  const text = 'a b:1';
  const error = await rejection(connect(text));
  assert.equal((error as Error).message, 'Cannot connect to "a b:1": "a b:1" is not host:port');
});
