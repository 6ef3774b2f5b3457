/**
 * Tests the form of the reply to each operation: its xid, its zxid, and whether a body follows the
 * header (client-protocol.md 3, 4 and 6, traps 13 to 22).
 */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  bytesToHex,
  JuteReader,
  JuteWriter,
  OPEN_ACL_UNSAFE,
  OpCode,
  opName,
  readStat,
} from '@zabra/protocol';
import { checkBody } from '../../ops/operation-facts.test-kit.ts';
import {
  type Body,
  createBody,
  multiBody,
  NO_BODY,
  pathBody,
  pathVersionBody,
  pathWatchBody,
  setDataBody,
} from '../../ops/state-fixture.test-kit.ts';
import { authBody, REFUSALS, SUCCESSES } from '../every-request.test-kit.ts';
import type { FixtureClient, Reply } from '../fixture-client.test-kit.ts';
import { ServerFixture } from '../server-fixture.test-kit.ts';

function ask(
  fixture: ServerFixture,
  client: FixtureClient,
  opcode: number,
  body: Body,
  xid = 7,
): Reply {
  client.request(xid, opcode, body);
  fixture.run();
  const [reply, ...more] = client.replies();
  assert.ok(reply !== undefined, `${opName(opcode)} is not answered`);
  assert.equal(more.length, 0, opName(opcode));
  return reply;
}

function readerOf({ body }: Reply): JuteReader {
  return new JuteReader().reset(body, 0, body.length);
}

/** Ordinary xids, and xids that are special to some clients. */
const XIDS = [1, 0, -1, -4, -8, 0x7fffffff, -0x80000000];

test('trap 13: every xid is echoed, except that a ping reply always has -2', () => {
  for (const xid of XIDS) {
    const fixture = new ServerFixture();
    const client = fixture.client();
    for (const [opcode, body] of [...REFUSALS.slice(1), ...SUCCESSES]) {
      const expected = opcode === OpCode.ping ? -2 : xid;
      assert.equal(
        ask(fixture, client, opcode, body, xid).xid,
        expected,
        `${opName(opcode)} ${xid}`,
      );
    }
  }
});

test('requests and replies use the records named in the table of operations', () => {
  const fixture = new ServerFixture();
  const client = fixture.client();
  for (const [opcode, body] of SUCCESSES) {
    const w = new JuteWriter();
    body(w);
    checkBody(opcode, 'request', new JuteReader().reset(w.toBytes(), 0, w.position));
    checkBody(opcode, 'reply', readerOf(ask(fixture, client, opcode, body)));
  }
});

test('trap 15: an error reply has a header and no body', () => {
  const fixture = new ServerFixture();
  const client = fixture.client();
  client.create(1, '/a');
  fixture.run();
  client.replies();
  for (const [opcode, body, err] of REFUSALS) {
    const reply = ask(fixture, client, opcode, body);
    assert.deepEqual([reply.err, reply.body.length], [err, 0], opName(opcode));
  }
  for (const [opcode, body, err] of [
    [OpCode.auth, authBody('kerberos'), 'AUTHFAILED'],
    [OpCode.check, pathVersionBody('/a', 0), 'UNIMPLEMENTED'],
    [99, NO_BODY, 'UNIMPLEMENTED'],
  ] as const) {
    const other = fixture.client();
    other.request(7, opcode, body);
    fixture.run();
    const replies = other.replies().map((reply) => [reply.err, reply.body.length]);
    assert.deepEqual(replies, [[err, 0]], opName(opcode));
    assert.equal(other.closed, 'gently', opName(opcode));
  }
});

test('trap 16: a successful addWatch reply has four zero bytes, many others have no body', () => {
  const fixture = new ServerFixture();
  const client = fixture.client();
  for (const [opcode, body, expected] of SUCCESSES) {
    const name = opName(opcode);
    const reply = ask(fixture, client, opcode, body);
    assert.equal(reply.err, 'OK', name);
    const [head = '', stat] = expected === 'Stat' ? ['', 'Stat'] : expected.split(' ');
    assert.equal(bytesToHex(reply.body, 0, head.length / 2), head, name);
    const r = readerOf(reply);
    r.skip(head.length / 2);
    if (stat !== undefined) readStat(r);
    assert.deepEqual([r.failed, r.remaining()], [false, 0], name);
  }
  assert.equal(client.closed, 'gently');
});

test('trap 17: vectors and strings in a reply are never null, but data may be', () => {
  const fixture = new ServerFixture();
  const client = fixture.client();
  // An ACL entry without an id, which another server's snapshot may contain.
  const acl = [{ perms: 31, scheme: 'auth', id: null }];
  const { tree } = fixture.server.state.database;
  const made = [...OPEN_ACL_UNSAFE, ...acl];
  assert.equal(tree.createNode('/odd', new Uint8Array(0), 0, 0, made, 0, 0, 1, 1, 1), 0);
  ask(fixture, client, OpCode.create, createBody('/n', { data: null }));
  const rows: readonly [opcode: number, body: Body, start: string][] = [
    [OpCode.getData, pathWatchBody('/n'), 'ffffffff'],
    [OpCode.getChildren, pathWatchBody('/n'), '00000000'],
    [OpCode.getChildren2, pathWatchBody('/n'), '00000000'],
    [OpCode.getEphemerals, pathBody(null), '00000000'],
    [OpCode.sync, pathBody(''), '00000000'],
    [OpCode.getACL, pathBody('/odd'), '00000002'],
  ];
  for (const [opcode, body, start] of rows) {
    const reply = ask(fixture, client, opcode, body);
    assert.equal(bytesToHex(reply.body, 0, 4), start, opName(opcode));
    checkBody(opcode, 'reply', readerOf(reply));
  }
  const request = { path: '/n', watch: false };
  const both = multiBody([
    { type: OpCode.getChildren, request },
    { type: OpCode.getData, request },
  ]);
  const { body } = ask(fixture, client, OpCode.multiRead, both);
  const [children, data] = ['0000000800 00000000 00000000', '0000000400 00000000 ffffffff'];
  assert.ok(bytesToHex(body).startsWith(`${children}${data}`.replaceAll(' ', '')));
  // An identity whose scheme is no longer known has no user name.
  const stranger = fixture.connect('10.0.0.1', 40_000, [{ scheme: 'odd', id: 'x' }]);
  stranger.handshake();
  checkBody(OpCode.whoAmI, 'reply', readerOf(ask(fixture, stranger, OpCode.whoAmI, NO_BODY)));
  assert.equal(ask(fixture, client, OpCode.sync, pathBody(null)).err, 'MARSHALLINGERROR');
});

test('trap 18: trailing bytes of any request are ignored', () => {
  const [plain, other] = [new ServerFixture(), new ServerFixture()];
  const [client, talker] = [plain.client(), other.client()];
  for (const [opcode, body] of SUCCESSES) {
    const longer: Body = (w) => {
      body(w);
      w.long(-1, -1);
    };
    const expected = ask(plain, client, opcode, body);
    assert.deepEqual(ask(other, talker, opcode, longer), expected, opName(opcode));
  }
});

test('trap 54: sync accepts any path except null', () => {
  const fixture = new ServerFixture();
  const client = fixture.client();
  for (const path of ['/missing', 'relative garbage', '', '/a\0', '/\u{1f600}']) {
    const reply = ask(fixture, client, OpCode.sync, pathBody(path));
    assert.deepEqual([reply.err, readerOf(reply).string()], ['OK', path]);
  }
  assert.equal(ask(fixture, client, OpCode.sync, pathBody(null)).err, 'MARSHALLINGERROR');
});

test('trap 19: an unknown operation closes the connection, an unsupported TTL does not', () => {
  const fixture = new ServerFixture();
  const client = fixture.client();
  const { createTTL, create, create2, createContainer } = OpCode;
  for (const flags of [5, 6]) {
    for (const opcode of [createTTL, create, create2, createContainer]) {
      const refused = ask(fixture, client, opcode, createBody('/t', { opcode, flags, ttlMs: 9 }));
      assert.deepEqual([refused.err, refused.zxid > 0], ['UNIMPLEMENTED', true], opName(opcode));
      assert.equal(client.closed, '');
      assert.equal(ask(fixture, client, OpCode.exists, pathWatchBody('/')).err, 'OK');
    }
  }
  for (const opcode of [23, 10, 99, 108, -2]) {
    const asker = fixture.client();
    const unknown = ask(fixture, asker, opcode, createBody('/t'));
    assert.deepEqual([unknown.err, unknown.zxid], ['UNIMPLEMENTED', -1]);
    assert.equal(asker.closed, 'gently');
  }
});

test('trap 20: a refused write has its own zxid, which later reads report', () => {
  const fixture = new ServerFixture();
  const [client, reader] = [fixture.client(), fixture.client()];
  const { state, storage } = fixture.server;
  ask(fixture, client, OpCode.create, createBody('/a'));
  for (const [opcode, body, err] of REFUSALS) {
    const before = state.lastProcessedZxid;
    const reply = ask(fixture, client, opcode, body);
    const zxid = before + (state.operations.isWrite(opcode) ? 1 : 0);
    assert.deepEqual([reply.err, reply.zxid, storage.lastLoggedZxid], [err, zxid, zxid]);
    assert.equal(
      ask(fixture, reader, OpCode.exists, pathWatchBody('/')).zxid,
      zxid,
      opName(opcode),
    );
  }
});

test('trap 21: a read answers with the last zxid of the server, not that of the znode', () => {
  const fixture = new ServerFixture();
  const [client, writer] = [fixture.client(), fixture.client()];
  for (const [opcode, body] of SUCCESSES) {
    // Advance the server's zxid past that of the znode being read.
    const last = ask(fixture, writer, OpCode.setData, setDataBody('/', 'x')).zxid;
    const { zxid } = ask(fixture, client, opcode, body);
    const isAuth = opcode === OpCode.auth || opcode === OpCode.sasl;
    const expected = isAuth ? 0 : last + (fixture.server.state.operations.isWrite(opcode) ? 1 : 0);
    assert.equal(zxid, expected, opName(opcode));
  }
});

test('trap 22: no ordinary reply has a zxid of 0 or -1, even on an empty server', () => {
  const fixture = new ServerFixture();
  const client = fixture.client();
  assert.ok(ask(fixture, client, OpCode.exists, pathWatchBody('/a')).zxid > 0);
  for (const [opcode, body] of [...SUCCESSES.slice(0, 1), ...REFUSALS, ...SUCCESSES.slice(1)]) {
    const { zxid } = ask(fixture, client, opcode, body);
    if (opcode === OpCode.auth || opcode === OpCode.sasl) assert.equal(zxid, 0);
    else assert.ok(zxid > 0, `${opName(opcode)} is answered with zxid ${zxid}`);
  }
});
