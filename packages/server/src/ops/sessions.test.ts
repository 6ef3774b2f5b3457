/**
 * Tests createSession and closeSession (client-protocol.md 8.7, storage-and-config.md 3.4, 9 and
 * T8).
 */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  ErrorCode,
  JuteReader,
  JuteWriter,
  OpCode,
  readCloseSessionTxn,
  readTxnDigest,
  readTxnHeader,
  type TxnHeader,
} from '@zabra/protocol';
import { RECORDED_EPHEMERALS_MAX } from './writes/close-session.ts';
import {
  ALICE,
  BOB,
  createBody,
  EXPIRED,
  NO_BODY,
  type Prepared,
  pathVersionBody,
  reader,
  StateFixture,
  setDataBody,
} from './state-fixture.test-kit.ts';

function headerOf({ entry }: Prepared): TxnHeader {
  return readTxnHeader(new JuteReader().reset(entry, 0, entry.length));
}

function pathsOf({ entry }: Prepared): readonly string[] | null {
  const r = new JuteReader().reset(entry, 0, entry.length);
  readTxnHeader(r);
  const { paths } = readCloseSessionTxn(r);
  assert.ok(readTxnDigest(r) !== null);
  assert.equal(r.remaining(), 0);
  return paths;
}

test('createSession registers the session under the id in the transaction header', () => {
  const fixture = new StateFixture();
  const prepared = fixture.prepare(OpCode.createSession, (w) => w.int(30_000), BOB);
  assert.equal(prepared.code, ErrorCode.OK);
  const { clientHi, clientLo } = headerOf(prepared);
  assert.deepEqual([clientHi, clientLo], [BOB.hi, BOB.lo]);
  const result = fixture.apply(prepared);
  assert.deepEqual([result.type, result.timeoutMs], [OpCode.createSession, 30_000]);
  assert.equal(fixture.state.database.sessions.timeoutMs(BOB.hi, BOB.lo), 30_000);
  assert.equal(fixture.state.database.sessions.timeoutMs(ALICE.hi, ALICE.lo), -1);
});

test('closeSession removes the session and only its own ephemerals, committed or pending', () => {
  const fixture = new StateFixture();
  fixture.write(OpCode.createSession, (w) => w.int(1000));
  fixture.create('/p');
  fixture.create('/p/e1', { flags: 1 });
  fixture.create('/p/e2', { flags: 1 });
  fixture.create('/p/bobs', { flags: 1 }, BOB);
  const pending = [
    fixture.prepare(OpCode.create, createBody('/p/e3', { flags: 1 })),
    fixture.prepare(OpCode.delete, pathVersionBody('/p/e1', -1)),
    fixture.prepare(OpCode.create, createBody('/p/e1', { flags: 1 }), BOB),
    fixture.prepare(OpCode.delete, pathVersionBody('/p/bobs', -1)),
    fixture.prepare(OpCode.create, createBody('/p/bobs', { flags: 1 })),
    fixture.prepare(OpCode.setData, setDataBody('/p/e2', 'x')),
  ];
  const close = fixture.prepare(OpCode.closeSession, (w) => w.string('whatever'));
  assert.deepEqual(pathsOf(close), ['/p/bobs', '/p/e2', '/p/e3']);
  for (const one of pending) fixture.commit(one);
  const reply = fixture.commit(close);
  assert.deepEqual([reply.err, reply.body.length], ['OK', 0]);
  assert.deepEqual(
    [fixture.stat('/p/e2'), fixture.stat('/p/e3'), fixture.stat('/p/bobs')],
    [null, null, null],
  );
  assert.equal(fixture.mustStat('/p/e1').ephemeralOwnerHi, BOB.hi);
  assert.equal(fixture.mustStat('/p').pzxid, close.zxid);
  assert.equal(fixture.state.database.sessions.size, 0);
});

test('a pending closeSession lets a later delete remove the parent of its ephemerals', () => {
  const fixture = new StateFixture();
  fixture.create('/p');
  fixture.create('/p/e', { flags: 1 });
  const close = fixture.prepare(OpCode.closeSession, NO_BODY);
  const after = fixture.prepare(OpCode.delete, pathVersionBody('/p', -1), BOB);
  const again = fixture.prepare(OpCode.create, createBody('/p'), BOB);
  for (const one of [close, after, again]) assert.equal(fixture.commit(one).err, 'OK');
  assert.equal(fixture.mustStat('/p').czxid, again.zxid);
});

test('closeSession also succeeds for an expired or unknown session', () => {
  const fixture = new StateFixture();
  fixture.create('/e', { flags: 1 });
  assert.equal(fixture.write(OpCode.closeSession, NO_BODY, EXPIRED).err, 'OK');
  assert.equal(fixture.stat('/e'), null);
  const empty = fixture.prepare(OpCode.closeSession, NO_BODY);
  assert.deepEqual(pathsOf(empty), []);
  assert.equal(fixture.commit(empty).err, 'OK');
});

test('without closeSessionTxn the transaction has no body, but ephemerals are deleted', () => {
  const fixture = new StateFixture({ closeSessionTxn: false });
  fixture.create('/e1', { flags: 1 });
  fixture.create('/e2', { flags: 1 });
  const close = fixture.prepare(OpCode.closeSession, NO_BODY);
  assert.equal(pathsOf(close), null);
  assert.equal(fixture.commit(close).err, 'OK');
  assert.deepEqual([fixture.stat('/e1'), fixture.stat('/e2')], [null, null]);
});

test('T8: a list too long to read back is truncated, and the rest is still deleted', () => {
  const fixture = new StateFixture({ txnBytesMax: 2048 });
  for (let index = 0; index < 50; index++)
    fixture.create(`/e-${index}-${'x'.repeat(40)}`, { flags: 1 });
  const close = fixture.prepare(OpCode.closeSession, NO_BODY);
  const listed = pathsOf(close)?.length ?? 0;
  assert.ok(listed > 0 && listed < 50, `${listed} listed`);
  assert.ok(close.entry.length <= 2048);
  assert.equal(fixture.commit(close).err, 'OK');
  assert.equal(fixture.state.database.tree.ephemeralCount(ALICE.hi, ALICE.lo), 0);
  assert.equal(fixture.mustStat('/').numChildren, 1);
});

test('closeSession deletes unlisted ephemerals, and ignores listed ones that are missing', () => {
  const fixture = new StateFixture();
  fixture.create('/e1', { flags: 1 });
  fixture.create('/e2', { flags: 1 });
  const close = fixture.prepare(OpCode.closeSession, NO_BODY);
  const w = new JuteWriter();
  w.raw(close.entry, 0, 32);
  w.int(2);
  w.string('/gone');
  w.string('/e2');
  const result = fixture.apply({ entry: w.toBytes() });
  assert.deepEqual([result.isMalformed, result.code], [false, ErrorCode.OK]);
  assert.deepEqual([fixture.stat('/e1'), fixture.stat('/e2')], [null, null]);
});

test('forEachDeadOwner finds owners without a session', () => {
  const fixture = new StateFixture();
  fixture.write(OpCode.createSession, (w) => w.int(1000));
  fixture.create('/e', { flags: 1 });
  fixture.create('/d', { flags: 1 }, BOB);
  const dead: number[][] = [];
  fixture.state.forEachDeadOwner((hi, lo) => dead.push([hi, lo]));
  assert.deepEqual(dead, [[BOB.hi, BOB.lo]]);
});

test('the reply to a moved or expired session has an error code and no body', () => {
  const fixture = new StateFixture();
  const reply = fixture.write(OpCode.create, createBody('/a'), EXPIRED);
  assert.deepEqual([reply.err, reply.body.length], ['SESSIONEXPIRED', 0]);
  assert.equal(reader(reply).remaining(), 0);
});

test('closeSession keeps no record per ephemeral if a few have very long paths', () => {
  const fixture = new StateFixture();
  for (let index = 0; index < 30; index++) {
    fixture.create(`/${index}`.padEnd(60_000, 'x'), { flags: 1 });
  }
  const close = fixture.prepare(OpCode.closeSession, NO_BODY);
  assert.equal(fixture.state.pendingCount, 1);
  assert.equal(fixture.commit(close).err, 'OK');
  assert.equal(fixture.state.database.tree.totalEphemeralCount, 0);
  assert.equal(fixture.state.digestMismatchCount, 0);
});

test('closeSession keeps no record per ephemeral, yet later writes see them as deleted', () => {
  const fixture = new StateFixture();
  fixture.create('/p');
  for (let index = 0; index <= RECORDED_EPHEMERALS_MAX; index++) {
    fixture.create(`/p/${index}`, { flags: 1 });
  }
  const prepared = [
    fixture.prepare(OpCode.setData, setDataBody('/p/0', 'changed'), BOB),
    fixture.prepare(OpCode.delete, pathVersionBody('/p/1', -1), BOB),
    fixture.prepare(OpCode.create, createBody('/p/new', { flags: 1 })),
    fixture.prepare(OpCode.closeSession, NO_BODY),
    fixture.prepare(OpCode.closeSession, NO_BODY),
    fixture.prepare(OpCode.setData, setDataBody('/p/2', 'too late'), BOB),
    fixture.prepare(OpCode.create, createBody('/p/3'), BOB),
    fixture.prepare(OpCode.delete, pathVersionBody('/p', -1), BOB),
    fixture.prepare(OpCode.delete, pathVersionBody('/p/3', -1), BOB),
    fixture.prepare(OpCode.delete, pathVersionBody('/p', -1), BOB),
  ];
  assert.ok(fixture.state.pendingCount < 10);
  const counts = prepared.slice(3, 5).map((close) => pathsOf(close)?.length);
  assert.deepEqual(counts, [RECORDED_EPHEMERALS_MAX + 1, 0]);
  const codes = prepared.map((one) => fixture.commit(one).err);
  assert.deepEqual(codes.slice(5), ['NONODE', 'OK', 'NOTEMPTY', 'OK', 'OK']);
  assert.equal(fixture.state.digestMismatchCount, 0);
  assert.equal(fixture.stat('/p'), null);
});
