/**
 * Tests how multi is decoded, logged and answered (client-protocol.md 9 and trap 14,
 * storage-and-config.md 3.5 and 16.1).
 */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  bytesToHex,
  ErrorCode,
  JuteReader,
  type MultiOp,
  OpCode,
  readMultiResponse,
  readMultiTxn,
  readTxnDigest,
  readTxnHeader,
  STAT_BYTES,
  writeMultiEnd,
  writeMultiHeader,
} from '@zabra/protocol';
import {
  ALICE,
  type Body,
  createBody,
  EXPIRED,
  MOVED,
  multiBody,
  NO_BODY,
  pathVersionBody,
  type Reply,
  reader,
  StateFixture,
  setAclBody,
  setDataBody,
  worldAcl,
} from './state-fixture.test-kit.ts';

const OPEN = worldAcl(31);

type CreateType = typeof OpCode.create | typeof OpCode.create2 | typeof OpCode.createContainer;

function createOp(path: string, flags = 0, type: CreateType = OpCode.create): MultiOp {
  return { type, request: { path, data: null, acl: OPEN, flags } };
}

function deleteOp(path: string, version = -1): MultiOp {
  return { type: OpCode.delete, request: { path, version } };
}

function checkOp(path: string, version = -1): MultiOp {
  return { type: OpCode.check, request: { path, version } };
}

function setOp(path: string, text: string, version = -1): MultiOp {
  const data = new TextEncoder().encode(text);
  return { type: OpCode.setData, request: { path, data, version } };
}

/** Results as text: "15 /a", "5", "error -101". */
function results(reply: Reply): string[] {
  assert.equal(reply.err, 'OK');
  const r = reader(reply);
  const found = readMultiResponse(r);
  assert.ok(found !== null);
  assert.equal(r.remaining(), 0);
  return found.map((result) => {
    if (result.type === OpCode.error) return `error ${result.err}`;
    return 'path' in result ? `${result.type} ${result.path}` : String(result.type);
  });
}

function txnOf(entry: Uint8Array): { type: number; subs: string[]; hasDigest: boolean } {
  const r = new JuteReader().reset(entry, 0, entry.length);
  const { type } = readTxnHeader(r);
  if (type !== OpCode.multi) return { type, subs: [], hasDigest: false };
  const { txns } = readMultiTxn(r);
  const subs = txns.map((sub) => {
    const body = bytesToHex(sub.data ?? new Uint8Array(0));
    return sub.type === OpCode.error ? `error ${body}` : String(sub.type);
  });
  return { type, subs, hasDigest: readTxnDigest(r) !== null && r.remaining() === 0 };
}

test('the operations of a multi see each other, share zxid and time, and reply in order', () => {
  const fixture = new StateFixture({ extendedTypes: true });
  fixture.create('/p');
  const ttl = { path: '/p/t', data: null, acl: OPEN, flags: 5, ttlMs: 9 };
  const prepared = fixture.prepare(
    OpCode.multi,
    multiBody([
      createOp('/p/a'),
      checkOp('/p/a', 0),
      createOp('/p/a/b', 1, OpCode.create2),
      createOp('/p/s-', 2),
      createOp('/p/s-', 2),
      createOp('/p/c', 4, OpCode.createContainer),
      { type: OpCode.createTTL, request: ttl },
      setOp('/p/a', 'x', 0),
      deleteOp('/p/a/b', 0),
    ]),
  );
  assert.deepEqual(results(fixture.commit(prepared)), [
    '1 /p/a',
    '13',
    '15 /p/a/b',
    '1 /p/s-0000000001',
    '1 /p/s-0000000002',
    '15 /p/c',
    '15 /p/t',
    '5',
    '2',
  ]);
  assert.deepEqual(txnOf(prepared.entry), {
    type: OpCode.multi,
    subs: ['1', '13', '1', '1', '1', '19', '21', '5', '2'],
    hasDigest: true,
  });
  const stat = fixture.mustStat('/p/a');
  assert.deepEqual([stat.czxid, stat.mzxid, stat.pzxid, stat.version], [2, 2, 2, 1]);
  assert.equal(stat.ctimeMs, stat.mtimeMs);
});

test('the Stat in a result is the state right after that operation', () => {
  const fixture = new StateFixture();
  fixture.create('/n');
  const reply = fixture.write(OpCode.multi, multiBody([setOp('/n', 'a'), setOp('/n', 'bcd')]));
  const [first, second] = readMultiResponse(reader(reply)) ?? [];
  assert.ok(first?.type === OpCode.setData && second?.type === OpCode.setData);
  assert.deepEqual([first.stat.version, first.stat.dataLength], [1, 1]);
  assert.deepEqual([second.stat.version, second.stat.dataLength], [2, 3]);
  const again = fixture.apply(fixture.prepare(OpCode.multi, multiBody([setOp('/n', 'a')])));
  assert.equal(again.stats.position, STAT_BYTES, 'the Stats of earlier multis are dropped');
});

test('trap 14: a refused multi has header OK, changes nothing, and consumes a zxid', () => {
  const faults: readonly [fault: MultiOp, err: number][] = [
    [checkOp('/b', 0), ErrorCode.NONODE],
    [checkOp('/p', 7), ErrorCode.BADVERSION],
    [createOp('/p'), ErrorCode.NODEEXISTS],
    [deleteOp('/p'), ErrorCode.NOTEMPTY],
    [setOp('/zookeeper/config', 'x'), ErrorCode.NOAUTH],
  ];
  for (const [fault, err] of faults) {
    const fixture = new StateFixture();
    for (const path of ['/a', '/p', '/p/c']) fixture.create(path);
    const before = fixture.dump();
    const ops = [deleteOp('/a'), fault, createOp('/c'), createOp('/d')];
    const prepared = fixture.prepare(OpCode.multi, multiBody(ops));
    assert.equal(prepared.code, err);
    const shown = ['error 0', `error ${err}`, 'error -2', 'error -2'];
    assert.deepEqual(results(fixture.commit(prepared)), shown);
    assert.deepEqual(fixture.dump(), before);
    assert.equal(fixture.state.lastProcessedZxid, 4);
    const logged = `error ${(err >>> 0).toString(16)}`;
    assert.deepEqual(txnOf(prepared.entry), {
      type: OpCode.multi,
      subs: ['2', logged, 'error fffffffe', 'error fffffffe'],
      hasDigest: true,
    });
  }
});

test('the reply to a failed multi matches the golden bytes', () => {
  const fixture = new StateFixture();
  fixture.create('/a');
  const reply = fixture.write(OpCode.multi, multiBody([deleteOp('/a'), checkOp('/b', 0)]));
  assert.equal(
    bytesToHex(reply.body),
    'ffffffff 00 00000000 00000000 ffffffff 00 ffffff9b ffffff9b ffffffff 01 ffffffff'
      .split(' ')
      .join(''),
  );
});

test('a refused multi discards its own pending changes, but not earlier ones', () => {
  const fixture = new StateFixture();
  fixture.create('/s');
  const first = fixture.prepare(OpCode.create, createBody('/s/n', { flags: 2 }));
  const refused = fixture.prepare(
    OpCode.multi,
    multiBody([
      createOp('/s/n', 2),
      setOp('/s', 'x'),
      deleteOp('/s/n0000000000'),
      createOp('/s/n0000000000'),
      checkOp('/nowhere'),
    ]),
  );
  const last = fixture.prepare(OpCode.create, createBody('/s/n', { flags: 2 }));
  const set = fixture.prepare(OpCode.setData, setDataBody('/s', 'y', 0));
  const twice = fixture.prepare(OpCode.create, createBody('/s/n0000000000'));
  assert.equal(reader(fixture.commit(first)).string(), '/s/n0000000000');
  assert.deepEqual(results(fixture.commit(refused)).at(-1), 'error -101');
  assert.equal(reader(fixture.commit(last)).string(), '/s/n0000000001');
  assert.equal(fixture.commit(set).err, 'OK');
  assert.equal(fixture.commit(twice).err, 'NODEEXISTS');
  assert.equal(fixture.state.pendingCount, 0);
});

test('a multi that sets znode A, then B, then A has the digest of the last data', () => {
  const fixture = new StateFixture();
  fixture.create('/a');
  fixture.create('/b');
  const ops = [setOp('/a', 'first'), setOp('/b', 'between'), setOp('/a', 'last')];
  fixture.commit(fixture.prepare(OpCode.multi, multiBody(ops)));
  fixture.commit(fixture.prepare(OpCode.setACL, setAclBody('/a', OPEN)));
  assert.equal(fixture.state.digestMismatchCount, 0);
});

test('an empty multi succeeds and is logged as a transaction', () => {
  const fixture = new StateFixture();
  const prepared = fixture.prepare(OpCode.multi, multiBody([]), EXPIRED);
  assert.deepEqual(results(fixture.commit(prepared)), []);
  assert.deepEqual(txnOf(prepared.entry), { type: OpCode.multi, subs: [], hasDigest: true });
});

test('a multi of a moved session fails as a whole with SESSIONMOVED', () => {
  const fixture = new StateFixture();
  const reply = fixture.write(OpCode.multi, multiBody([createOp('/a'), createOp('/b')]), MOVED);
  assert.deepEqual([reply.err, reply.body.length], ['SESSIONMOVED', 0]);
  const expired = fixture.write(OpCode.multi, multiBody([createOp('/a'), createOp('/b')]), EXPIRED);
  assert.deepEqual(results(expired), ['error -112', 'error -2']);
});

test('TTL without extended types fails only its own operation', () => {
  const fixture = new StateFixture();
  const request = { path: '/t', data: null, acl: OPEN, flags: 5, ttlMs: 9 };
  const reply = fixture.write(OpCode.multi, multiBody([{ type: OpCode.createTTL, request }]));
  assert.deepEqual(results(reply), ['error -6']);
});

test('createTTL without a TTL mode is a plain create inside a multi', () => {
  const fixture = new StateFixture();
  const request = { path: '/t', data: null, acl: OPEN, flags: 0, ttlMs: 9 };
  const prepared = fixture.prepare(OpCode.multi, multiBody([{ type: OpCode.createTTL, request }]));
  assert.deepEqual(results(fixture.commit(prepared)), ['1 /t']);
  assert.deepEqual(txnOf(prepared.entry).subs, ['1']);
});

function rawMulti(type: number, body: Body, ends = true): Body {
  return (w) => {
    writeMultiHeader(w, { type, done: false, err: -1 });
    body(w);
    if (ends) writeMultiEnd(w);
  };
}

function readBody(path: string): Body {
  return (w) => {
    w.string(path);
    w.bool(false);
  };
}

/** The last column is true if the failure is logged as a transaction. */
const UNDECODABLE: readonly [string, Body, boolean][] = [
  ['nothing', NO_BODY, true],
  ['no end', rawMulti(OpCode.create, createBody('/a'), false), true],
  ['half a header', (w) => w.int(-1), true],
  ['setACL', rawMulti(OpCode.setACL, NO_BODY), true],
  ['deleteContainer', rawMulti(OpCode.deleteContainer, (w) => w.string('/a')), true],
  ['exists', rawMulti(OpCode.exists, pathVersionBody('/a', 0)), true],
  ['getData', rawMulti(OpCode.getData, readBody('/a')), true],
  ['getChildren', rawMulti(OpCode.getChildren, readBody('/a')), true],
  ['multi', rawMulti(OpCode.multi, multiBody([])), true],
  ['closeSession', rawMulti(OpCode.closeSession, NO_BODY), true],
  ['bad flags', rawMulti(OpCode.create, createBody('/a', { flags: 7 })), true],
  ['bad flags and null ACL', rawMulti(1, createBody('/a', { flags: 7, acl: null })), true],
  ['TTL flags on create', rawMulti(OpCode.create, createBody('/a', { flags: 5 })), true],
  ['TTL flags on create2', rawMulti(OpCode.create2, createBody('/a', { flags: 6 })), true],
  ['null ACL', rawMulti(OpCode.create, createBody('/a', { acl: null })), false],
  ['null ACL and TTL flags', rawMulti(1, createBody('/a', { flags: 5, acl: null })), false],
  ['null ACL and no end', rawMulti(19, createBody('/a', { acl: null }), false), false],
  ['null path', rawMulti(OpCode.check, pathVersionBody(null, 0)), true],
  ['null path of a create', rawMulti(OpCode.create, createBody(null)), true],
  ['null path and null ACL', rawMulti(OpCode.create, createBody(null, { acl: null })), false],
  ['short body', rawMulti(OpCode.delete, (w) => w.string('/a'), false), true],
];

test('one undecodable operation makes the whole multi undecodable', () => {
  for (const [name, body, logged] of UNDECODABLE) {
    const fixture = new StateFixture();
    fixture.create('/kept');
    const whole: Body = (w) => {
      writeMultiHeader(w, { type: OpCode.delete, done: false, err: -1 });
      pathVersionBody('/kept', -1)(w);
      body(w);
    };
    assert.equal(fixture.isWellFormed(fixture.request(OpCode.multi, whole)), logged, name);
    const prepared = fixture.prepare(OpCode.multi, whole);
    assert.deepEqual(txnOf(prepared.entry).type, OpCode.error, name);
    assert.equal(fixture.commit(prepared).err, 'MARSHALLINGERROR', name);
    assert.ok(fixture.stat('/kept') !== null, name);
    assert.equal(fixture.state.pendingCount, 0, name);
  }
});

test('a null ACL id fails the whole multi, not just one operation', () => {
  const fixture = new StateFixture();
  const acl = [{ perms: 31, scheme: 'world', id: null }];
  const ops: MultiOp[] = [
    createOp('/a'),
    { type: OpCode.create, request: { path: '/b', data: null, acl, flags: 0 } },
  ];
  const prepared = fixture.prepare(OpCode.multi, multiBody(ops));
  assert.deepEqual(txnOf(prepared.entry).type, OpCode.error);
  assert.equal(fixture.state.pendingCount, 0);
  assert.equal(fixture.commit(prepared).err, 'MARSHALLINGERROR');
  assert.equal(fixture.stat('/a'), null);
});

test('a multi of only reads is refused with a zxid, whatever bytes follow them', () => {
  const fixture = new StateFixture();
  const reads = rawMulti(OpCode.getData, readBody('/a'));
  assert.equal(fixture.isWellFormed(fixture.request(OpCode.multi, reads)), true);
  assert.equal(fixture.write(OpCode.multi, reads).err, 'MARSHALLINGERROR');
  const mixed: Body = (w) => {
    rawMulti(OpCode.getData, readBody('/a'), false)(w);
    rawMulti(OpCode.create, createBody('/b', { acl: null }))(w);
  };
  assert.equal(fixture.isWellFormed(fixture.request(OpCode.multi, mixed)), false);
});

test('decoding stops at the first header with the done flag, ignoring its other fields', () => {
  const fixture = new StateFixture();
  const body: Body = (w) => {
    writeMultiHeader(w, { type: OpCode.create, done: false, err: -1 });
    createBody('/a')(w);
    writeMultiHeader(w, { type: OpCode.setACL, done: true, err: 44 });
    w.string('rubbish');
  };
  assert.deepEqual(results(fixture.write(OpCode.multi, body)), ['1 /a']);
});

test('a multi that would be too long to log is refused', () => {
  const fixture = new StateFixture({ txnBytesMax: 3084 });
  fixture.create('/n');
  const long = 'x'.repeat(1400);
  const ops = [setOp('/n', long), setOp('/n', long), setOp('/n', long)];
  const prepared = fixture.prepare(OpCode.multi, multiBody(ops));
  assert.ok(prepared.entry.length < 3084);
  assert.equal(fixture.commit(prepared).err, 'MARSHALLINGERROR');
  assert.equal(fixture.data('/n'), '');
});

test('a failed multi whose results are too long to log is logged as a plain error', () => {
  const fixture = new StateFixture({ txnBytesMax: 3084 });
  const identities = Array.from({ length: 90 }, (_, index) => {
    return { scheme: 'digest', id: `user-${index}:hash` };
  });
  // One short entry of scheme auth grows into ninety.
  const acl = [{ perms: 1, scheme: 'auth', id: '' }];
  const ops: MultiOp[] = [
    { type: OpCode.create, request: { path: '/a', data: null, acl, flags: 0 } },
    ...Array.from({ length: 50 }, () => deleteOp('/missing')),
  ];
  const prepared = fixture.prepare(OpCode.multi, multiBody(ops), { ...ALICE, identities });
  assert.deepEqual(txnOf(prepared.entry).type, OpCode.error);
  assert.equal(fixture.commit(prepared).err, 'MARSHALLINGERROR');
  const few = fixture.prepare(OpCode.multi, multiBody(ops.slice(0, 2)), { ...ALICE, identities });
  assert.deepEqual(results(fixture.commit(few)), ['error 0', 'error -101']);
});

test('a create2 that another leader logged inside a multi is applied', () => {
  const fixture = new StateFixture();
  const prepared = fixture.prepare(OpCode.multi, multiBody([createOp('/a', 0, OpCode.create2)]));
  const entry = prepared.entry.slice();
  assert.equal(entry[32 + 4 + 3], OpCode.create);
  entry[32 + 4 + 3] = OpCode.create2;
  const result = fixture.apply({ entry });
  assert.deepEqual([result.isMalformed, result.code], [false, ErrorCode.OK]);
  assert.equal(fixture.mustStat('/a').czxid, 1);
});

test('a multi that sets znode A, then B, then A keeps the digest correct', () => {
  const fixture = new StateFixture();
  fixture.create('/a');
  const ops = [setOp('/a', 'first'), createOp('/b', 0, OpCode.create), setOp('/a', 'second')];
  // The fixture compares the tree digest with the predicted one.
  assert.equal(fixture.write(OpCode.multi, multiBody(ops)).err, 'OK');
  assert.equal(fixture.mustStat('/a').version, 2);
});
