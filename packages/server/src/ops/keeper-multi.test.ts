/**
 * Tests ClickHouse Keeper's writes inside a multi. Results are in request order, however many
 * sub-transactions each write produces. A server without the extensions rejects them as Apache
 * rejects undecodable requests.
 */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorCode, type MultiOp, OpCode, Perms, readMultiResponse } from '@zabra/protocol';
import { keeperFixture, txnText } from './keeper-fixture.test-kit.ts';
import { MultiForm } from './writes/multi-form.ts';
import {
  BOB,
  createBody,
  EXPIRED,
  formOf,
  multiBody,
  type Prepared,
  type Reply,
  reader,
  StateFixture,
  worldAcl,
} from './state-fixture.test-kit.ts';

const OPEN = worldAcl(31);

const create = (path: string, flags = 0): MultiOp => ({
  type: OpCode.create,
  request: { path, data: null, acl: OPEN, flags },
});
const createIf = (path: string, flags = 0): MultiOp => ({
  type: OpCode.createIfNotExists,
  request: { path, data: null, acl: OPEN, flags },
});
const checkNot = (path: string, version = -1): MultiOp => ({
  type: OpCode.checkNotExists,
  request: { path, version },
});
const remove = (path: string, nodesMax = 100): MultiOp => ({
  type: OpCode.removeRecursive,
  request: { path, nodesMax },
});
const set = (path: string): MultiOp => ({
  type: OpCode.setData,
  request: { path, data: new Uint8Array(3), version: -1 },
});

/** Results as text: "502 /a", "error -101". */
function results(reply: Reply): string[] {
  assert.equal(reply.err, 'OK');
  const r = reader(reply);
  const found = readMultiResponse(r) ?? assert.fail('the reply cannot be decoded');
  assert.equal(r.remaining(), 0);
  return found.map((result) => {
    if (result.type === OpCode.error) return `error ${result.err}`;
    return 'path' in result ? `${result.type} ${result.path}` : String(result.type);
  });
}

function multi(fixture: StateFixture, ...ops: MultiOp[]): Prepared {
  return fixture.prepare(OpCode.multi, multiBody(ops));
}

test('results are in request order and have the opcode of their request', () => {
  const fixture = keeperFixture();
  for (const path of ['/r', '/r/a', '/r/a/b', '/s']) fixture.create(path);
  const prepared = multi(
    fixture,
    checkNot('/new'),
    createIf('/new'),
    createIf('/new'),
    remove('/r'),
    create('/r'),
    remove('/missing'),
    set('/s'),
    createIf('/box', 4),
    remove('/r'),
    checkNot('/r'),
    checkNot('/s', 7),
  );
  assert.equal(
    txnText(prepared.entry),
    'multi 13 /new, 1 /new, 13 /new, 2 /r/a/b, 2 /r/a, 2 /r, 1 /r, 13 /missing, 5 /s, 19 /box, ' +
      '2 /r, 13 /r, 13 /s',
  );
  assert.deepEqual(results(fixture.commit(prepared)), [
    '501',
    '502 /new',
    '502 /new',
    '503',
    '1 /r',
    '503',
    '5',
    '502 /box',
    '503',
    '501',
    '501',
  ]);
  assert.deepEqual(
    ['/r', '/new', '/box'].map((path) => fixture.stat(path) === null),
    [true, false, false],
  );
});

test('a removal sees znodes created earlier in the multi, pending or not', () => {
  const fixture = keeperFixture();
  fixture.create('/r');
  const first = fixture.prepare(OpCode.create, createBody('/r/pending'));
  const prepared = multi(fixture, create('/r/own'), create('/r/own/deep'), remove('/r'));
  assert.equal(
    txnText(prepared.entry),
    'multi 1 /r/own, 1 /r/own/deep, 2 /r/pending, 2 /r/own/deep, 2 /r/own, 2 /r',
  );
  fixture.commit(first);
  assert.deepEqual(results(fixture.commit(prepared)), ['1 /r/own', '1 /r/own/deep', '503']);
  assert.equal(fixture.stat('/r'), null);
  assert.equal(fixture.state.pendingCount, 0);
});

test('only the failing operation reports its error, and everything is rolled back', () => {
  const fixture = keeperFixture();
  for (const path of ['/r', '/r/a', '/s', '/s/a']) fixture.create(path);
  fixture.create('/locked', { acl: worldAcl(Perms.WRITE) });
  fixture.create('/closed', { acl: worldAcl(Perms.READ) });
  fixture.create('/e', { flags: 1 });
  const rows: readonly [MultiOp, number][] = [
    [checkNot('/s'), ErrorCode.NODEEXISTS],
    [checkNot('/e', 0), ErrorCode.NODEEXISTS],
    [checkNot('/locked'), ErrorCode.NOAUTH],
    [checkNot('/locked', 5), ErrorCode.NOAUTH],
    [checkNot('//'), ErrorCode.BADARGUMENTS],
    [createIf('/missing/c'), ErrorCode.NONODE],
    [createIf('/closed/c'), ErrorCode.NOAUTH],
    [createIf('/e/c'), ErrorCode.NOCHILDRENFOREPHEMERALS],
    [createIf('/n', 2), ErrorCode.BADARGUMENTS],
    [createIf('/n', 9), ErrorCode.BADARGUMENTS],
    [remove('/s', 1), ErrorCode.NOTEMPTY],
    [remove('/closed/c'), ErrorCode.NOAUTH],
    [remove('/'), ErrorCode.BADARGUMENTS],
    [remove('/zookeeper', 9), ErrorCode.BADARGUMENTS],
  ];
  const before = fixture.dump();
  for (const [op, code] of rows) {
    const plain = multi(fixture, set('/s'), op, set('/s'));
    assert.deepEqual(results(fixture.commit(plain)), ['error 0', `error ${code}`, 'error -2']);
    assert.equal(txnText(plain.entry), `multi 5 /s, -1 ${code}, -1 -2`);
    // Although two deletes precede the failure, there is one sub-transaction per operation.
    const behind = multi(fixture, remove('/r'), createIf('/s'), op, set('/s'));
    const expected = ['error 0', 'error 0', `error ${code}`, 'error -2'];
    assert.deepEqual(results(fixture.commit(behind)), expected);
    assert.equal(txnText(behind.entry), `multi -1 0, -1 0, -1 ${code}, -1 -2`);
  }
  assert.deepEqual(fixture.dump(), before);
  const late = fixture.prepare(OpCode.multi, multiBody([remove('/r')]), EXPIRED);
  assert.deepEqual(results(fixture.commit(late)), ['error -112']);
});

test('a multi that a removal makes too large is refused, and deletes nothing', () => {
  const fixture = keeperFixture({ txnBytesMax: 3400 });
  fixture.create('/r');
  for (let index = 0; index < 12; index++) fixture.create(`/r/${'x'.repeat(200)}${index}`);
  const before = fixture.dump();
  const data = new Uint8Array(1000);
  const big: MultiOp = { type: OpCode.setData, request: { path: '/r', data, version: -1 } };
  const alone = multi(fixture, remove('/r'), checkNot('/r'));
  fixture.state.discardPending();
  assert.equal(alone.code, ErrorCode.OK);
  const both = multi(fixture, big, remove('/r'));
  assert.deepEqual(results(fixture.commit(both)), ['error 0', 'error -111']);
  assert.deepEqual(fixture.dump(), before);
});

test('any leader refuses a Keeper multi forwarded by a server with the extensions disabled', () => {
  const off = new StateFixture();
  const on = keeperFixture();
  for (const op of [checkNot('/a'), createIf('/a'), remove('/a')]) {
    const body = multiBody([create('/b'), op]);
    assert.equal(formOf(off.state, off.request(OpCode.multi, body)), MultiForm.LOGGED_FAULT);
    assert.equal(formOf(on.state, on.request(OpCode.multi, body)), MultiForm.SOUND);
    // A server with the extensions disabled forwards an empty body instead.
    const prepared = on.prepare(OpCode.multi, () => undefined);
    assert.equal(txnText(prepared.entry), 'error -5');
    assert.equal(on.commit(prepared).err, 'MARSHALLINGERROR');
  }
});

test('a multi does not treat the ephemerals of another session as its own', () => {
  const fixture = keeperFixture();
  fixture.create('/r');
  const ours = fixture.prepare(OpCode.multi, multiBody([createIf('/r/e', 1)]));
  const theirs = fixture.prepare(OpCode.multi, multiBody([createIf('/r/e', 1), remove('/r')]), BOB);
  assert.deepEqual(results(fixture.commit(ours)), ['502 /r/e']);
  assert.deepEqual(results(fixture.commit(theirs)), ['502 /r/e', '503']);
  assert.equal(fixture.stat('/r'), null);
});
