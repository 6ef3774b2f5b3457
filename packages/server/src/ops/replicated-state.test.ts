/**
 * Tests the entry points of the replicated state: which requests are admitted, what they log,
 * digests, and damaged and foreign transactions (client-protocol.md 4, 6; storage-and-config.md 3.4
 * to 3.6, 7, 9).
 */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  bytesToHex,
  ErrorCode,
  type ErrorName,
  errorName,
  JuteReader,
  OPEN_ACL_UNSAFE,
  OpCode,
  opName,
  readErrorTxn,
  readTxnDigest,
  readTxnHeader,
  type TxnHeader,
} from '@zabra/protocol';
import {
  ALICE,
  BOB,
  type Body,
  createBody,
  multiBody,
  NO_BODY,
  pathBody,
  pathVersionBody,
  reader,
  StateFixture,
  setAclBody,
  setDataBody,
  worldAcl,
} from './state-fixture.test-kit.ts';

const CLIENT_WRITES = ['create', 'delete', 'setData', 'setACL', 'multi', 'create2', 'reconfig'];
const MORE_WRITES = ['createContainer', 'createTTL', 'closeSession'];
const SERVER_WRITES = ['createSession', 'deleteContainer'];
const READS = ['exists', 'getData', 'getACL', 'getChildren', 'getChildren2'];
const MORE_READS = ['checkWatches', 'removeWatches', 'multiRead', 'setWatches', 'whoAmI'];
const REST_OF_READS = ['getEphemerals', 'getAllChildrenNumber', 'setWatches2', 'addWatch'];

test('opcodes are classified as reads, writes and allowed for clients', () => {
  const { state } = new StateFixture();
  const writes = [...CLIENT_WRITES, ...MORE_WRITES, ...SERVER_WRITES];
  const reads = [...READS, ...MORE_READS, ...REST_OF_READS];
  for (let opcode = -200; opcode <= 300; opcode++) {
    const name = opName(opcode);
    assert.equal(state.operations.isWrite(opcode), writes.includes(name), `isWrite ${name}`);
    assert.equal(
      state.operations.findRead(opcode) !== undefined,
      reads.includes(name),
      `isRead ${name}`,
    );
    const known = reads.includes(name) || writes.includes(name);
    assert.equal(
      state.operations.isKnown(opcode),
      known && !SERVER_WRITES.includes(name),
      `known ${name}`,
    );
  }
});

function headerOf(entry: Uint8Array): { header: TxnHeader; r: JuteReader } {
  const r = new JuteReader().reset(entry, 0, entry.length);
  return { header: readTxnHeader(r), r };
}

test('every write becomes one transaction with the header of its request', () => {
  const fixture = new StateFixture();
  const { entry, request } = fixture.prepare(OpCode.create2, createBody('/a'), BOB);
  assert.deepEqual(headerOf(entry).header, {
    clientHi: BOB.hi,
    clientLo: BOB.lo,
    cxid: request.cxid,
    zxid: 1,
    timeMs: 1010,
    type: OpCode.create2,
  });
});

const REFUSED_WRITES: readonly [opcode: number, body: Body, code: ErrorName][] = [
  [OpCode.delete, pathVersionBody('/missing', -1), 'NONODE'],
  [OpCode.create, createBody('/a', { flags: 9 }), 'BADARGUMENTS'],
  [OpCode.create2, createBody('/', {}), 'NODEEXISTS'],
  [OpCode.createContainer, createBody('/a', { acl: [] }), 'INVALIDACL'],
  [OpCode.setData, setDataBody('/', 'x', 9), 'BADVERSION'],
  [OpCode.setACL, setAclBody('/zookeeper/config', OPEN_ACL_UNSAFE), 'NOAUTH'],
  [OpCode.multi, NO_BODY, 'MARSHALLINGERROR'],
  [OpCode.deleteContainer, pathBody('/zookeeper'), 'BADARGUMENTS'],
];

test('trap 20: a refused write is an error txn without a digest, and advances the zxid', () => {
  const fixture = new StateFixture();
  const replayed = new StateFixture();
  for (const [opcode, body, code] of REFUSED_WRITES) {
    const prepared = fixture.prepare(opcode, body);
    assert.equal(errorName(prepared.code), code);
    const { header, r } = headerOf(prepared.entry);
    assert.deepEqual([header.type, header.zxid], [OpCode.error, fixture.zxid]);
    assert.deepEqual(readErrorTxn(r), { err: ErrorCode[code] });
    assert.equal(r.remaining(), 0);
    const reply = fixture.commit(prepared);
    assert.deepEqual([reply.err, reply.body.length], [code, 0]);
    replayed.state.replay(prepared.entry, 0, prepared.entry.length);
    for (const { state } of [fixture, replayed]) {
      assert.equal(state.lastProcessedZxid, prepared.zxid, opName(opcode));
      assert.equal(state.pendingCount, 0);
    }
  }
});

test('a transaction may be exactly as long as the largest entry all members can read', () => {
  const fixture = new StateFixture({ txnBytesMax: 2048 });
  const { length } = fixture.prepare(OpCode.create, createBody('/a', { data: 'x' })).entry;
  const most = 1 + 2048 - length;
  const longest = fixture.prepare(OpCode.create, createBody('/b', { data: 'x'.repeat(most) }));
  assert.deepEqual([longest.code, longest.entry.length], [ErrorCode.OK, 2048]);
  const longer = fixture.prepare(OpCode.create, createBody('/c', { data: 'x'.repeat(most + 1) }));
  assert.equal(longer.code, ErrorCode.MARSHALLINGERROR);
});

test('a write too long to be logged is refused, and only the refusal is logged', () => {
  const fixture = new StateFixture({ txnBytesMax: 1036 });
  fixture.create('/n');
  const long = 'x'.repeat(1000);
  const rows: readonly [number, Body][] = [
    [OpCode.create, createBody('/m', { data: long })],
    [OpCode.setData, setDataBody('/n', long)],
  ];
  for (const [opcode, body] of rows) {
    const prepared = fixture.prepare(opcode, body);
    assert.equal(prepared.code, ErrorCode.MARSHALLINGERROR);
    assert.equal(prepared.entry.length, 36);
    assert.equal(fixture.state.pendingCount, 0);
    assert.equal(fixture.commit(prepared).err, 'MARSHALLINGERROR');
  }
});

test('an undecodable write that is prepared anyway is refused as undecodable', () => {
  const fixture = new StateFixture();
  const rows: readonly [number, Body][] = [
    [OpCode.create, (w) => w.string('/a')],
    [OpCode.delete, (w) => w.string('/a')],
    [OpCode.setData, (w) => w.string('/a')],
    [OpCode.setACL, (w) => w.string('/a')],
    [OpCode.createSession, NO_BODY],
    [OpCode.deleteContainer, NO_BODY],
    [OpCode.reconfig, (w) => w.string('')],
    [OpCode.createTTL, createBody('/a')],
  ];
  for (const [opcode, body] of rows) {
    assert.equal(fixture.isWellFormed(fixture.request(opcode, body)), false, opName(opcode));
    assert.equal(fixture.write(opcode, body).err, 'MARSHALLINGERROR', opName(opcode));
  }
  assert.equal(fixture.isWellFormed(fixture.request(OpCode.closeSession, NO_BODY)), true);
  assert.equal(fixture.write(999, NO_BODY).err, 'UNIMPLEMENTED');
  assert.equal(fixture.isWellFormed(fixture.request(999, NO_BODY)), false);
});

const CREATE_A: Body = createBody('/a', { data: 'x' });
const SOUND_WRITES: readonly [number, Body][] = [
  [OpCode.create, CREATE_A],
  [OpCode.create2, createBody('/b')],
  [OpCode.createContainer, createBody('/c')],
  [OpCode.createTTL, createBody('/t', { opcode: OpCode.createTTL, flags: 5, ttlMs: 9 })],
  [OpCode.setData, setDataBody('/a', '')],
  [OpCode.setACL, setAclBody('/a', OPEN_ACL_UNSAFE)],
  [OpCode.multi, multiBody([{ type: OpCode.check, request: { path: '/a', version: 1 } }])],
  [OpCode.delete, pathVersionBody('/a', 1)],
  [OpCode.closeSession, NO_BODY],
];

test('trap 18: trailing bytes of a write are ignored and not logged', () => {
  const fixture = new StateFixture({ extendedTypes: true });
  const plain = new StateFixture({ extendedTypes: true });
  for (const [opcode, body] of SOUND_WRITES) {
    const longer: Body = (w) => {
      body(w);
      w.int(99);
    };
    const prepared = fixture.prepare(opcode, longer);
    assert.deepEqual(prepared.entry, plain.prepare(opcode, body).entry, opName(opcode));
    assert.equal(fixture.commit(prepared).err, 'OK', opName(opcode));
    plain.apply(prepared);
  }
});

test('the body of a transaction matches the storage specification', () => {
  const fixture = new StateFixture();
  const bodyOf = (opcode: number, body: Body): string => {
    const { entry } = fixture.prepare(opcode, body);
    fixture.apply({ entry });
    return bytesToHex(entry.subarray(32, entry.length - 12));
  };
  const acl = '00000001 0000001f 00000005 776f726c64 00000006 616e796f6e65';
  const rows: readonly [number, Body, string][] = [
    [OpCode.createSession, (w) => w.int(30_000), '00007530'],
    [OpCode.create, CREATE_A, `00000002 2f61 00000001 78 ${acl} 00 00000001`],
    [OpCode.create2, createBody('/b', { flags: 1 }), `00000002 2f62 00000000 ${acl} 01 00000002`],
    [
      OpCode.createContainer,
      createBody('/c', { data: null }),
      `00000002 2f63 ffffffff ${acl} 00000003`,
    ],
    [OpCode.setData, setDataBody('/a', 'hi'), '00000002 2f61 00000002 6869 00000001'],
    [OpCode.setACL, setAclBody('/a', OPEN_ACL_UNSAFE), `00000002 2f61 ${acl} 00000001`],
    [OpCode.delete, pathVersionBody('/a', -1), '00000002 2f61'],
    [OpCode.deleteContainer, pathBody('/c'), '00000002 2f63'],
    [
      OpCode.multi,
      multiBody([{ type: OpCode.check, request: { path: '/b', version: 0 } }]),
      '00000001 0000000d 0000000a 00000002 2f62 00000001',
    ],
    [OpCode.closeSession, NO_BODY, '00000001 00000002 2f62'],
  ];
  for (const [opcode, body, expected] of rows) {
    assert.equal(bodyOf(opcode, body), expected.split(' ').join(''), opName(opcode));
  }
});

test('createTTL logs its ttl, and an expanded ACL is logged expanded', () => {
  const fixture = new StateFixture({ extendedTypes: true });
  const identities = [...ALICE.identities, { scheme: 'digest', id: 'a:b' }];
  const acl = [{ perms: 3, scheme: 'auth', id: null }];
  const ttl = createBody('/t', { opcode: OpCode.createTTL, flags: 5, ttlMs: 258, acl });
  const { entry } = fixture.prepare(OpCode.createTTL, ttl, { ...ALICE, identities });
  assert.equal(
    bytesToHex(entry.subarray(32, entry.length - 12)),
    ['00000002 2f74 00000000 00000001 00000003 00000006 646967657374', '00000003 613a62']
      .concat('00000001 0000000000000102')
      .join('')
      .replaceAll(' ', ''),
  );
});

test('the digest of a transaction is that of the tree after it', () => {
  const fixture = new StateFixture();
  assert.deepEqual(fixture.state.digest(), { hi: 0, lo: 0x51c6d660, zxid: 0 });
  const prepared = fixture.prepare(OpCode.create, CREATE_A);
  const { r } = headerOf(prepared.entry);
  r.position = prepared.entry.length - 12;
  const digest = readTxnDigest(r);
  fixture.apply(prepared);
  const { hi, lo, zxid } = fixture.state.digest();
  assert.deepEqual([(digest?.digestHi ?? 0) >>> 0, (digest?.digestLo ?? 0) >>> 0], [hi, lo]);
  assert.equal(zxid, 1);
});

test('with digests off no transaction has one, and none is compared', () => {
  const fixture = new StateFixture({ digestEnabled: false });
  const prepared = fixture.prepare(OpCode.delete, pathVersionBody('/zookeeper/x', -1));
  const create = fixture.prepare(OpCode.create, CREATE_A);
  const { r } = headerOf(create.entry);
  r.string();
  r.string();
  r.skip(4 + 4 + 9 + 10 + 1 + 4);
  assert.deepEqual([r.failed, r.remaining()], [false, 0]);
  fixture.apply(prepared);
  fixture.apply(create);
  assert.equal(fixture.state.digestMismatchCount, 0);
});

test('a digest mismatch is counted and recorded, and changes nothing', () => {
  const fixture = new StateFixture();
  const wrong = (version: number): void => {
    const { entry } = fixture.prepare(OpCode.create, createBody(`/n${fixture.zxid}`));
    entry[entry.length - 1] = (entry.at(-1) ?? 0) ^ 1;
    entry[entry.length - 9] = version;
    assert.equal(fixture.apply({ entry }).code, ErrorCode.OK);
  };
  wrong(1);
  assert.equal(fixture.state.digestMismatchCount, 0, 'another version of the digest is not ours');
  wrong(2);
  wrong(2);
  assert.equal(fixture.state.digestMismatchCount, 2);
  assert.equal(fixture.state.digestMismatchZxid, 2);
});

const sequential = createBody('/q/n', { flags: 2 });

/** Requests that are all prepared before any is applied, with the expected code and path. */
const ON_THEIR_WAY: readonly [opcode: number, body: Body, code: ErrorName, name?: string][] = [
  // ACLs of the root and of other znodes.
  [OpCode.setACL, setAclBody('/', worldAcl(31 - 4)), 'OK'],
  [OpCode.create, createBody('/refused'), 'NOAUTH'],
  [OpCode.setACL, setAclBody('/', OPEN_ACL_UNSAFE, 0), 'BADVERSION'],
  [OpCode.setACL, setAclBody('/', OPEN_ACL_UNSAFE, 1), 'OK'],
  [OpCode.create, createBody('/a', { acl: worldAcl(31 - 2) }), 'OK'],
  [OpCode.setData, setDataBody('/a', 'x'), 'NOAUTH'],
  // Existence, and the count of children.
  [OpCode.create, createBody('/a'), 'NODEEXISTS'],
  [OpCode.create, createBody('/a/e', { flags: 1 }), 'OK'],
  [OpCode.delete, pathVersionBody('/a', -1), 'NOTEMPTY'],
  // Ephemeral ownership: the znode is deleted with its session.
  [OpCode.create, createBody('/a/e/x'), 'NOCHILDRENFOREPHEMERALS'],
  [OpCode.create, createBody('/a/e'), 'NODEEXISTS'],
  [OpCode.closeSession, NO_BODY, 'OK'],
  [OpCode.create, createBody('/a/e'), 'OK'],
  [OpCode.delete, pathVersionBody('/a/e', 0), 'OK'],
  // Versions.
  [OpCode.setData, setDataBody('/p', 'x', 0), 'OK'],
  [OpCode.setData, setDataBody('/p', 'x', 0), 'BADVERSION'],
  [OpCode.delete, pathVersionBody('/p', 0), 'BADVERSION'],
  [OpCode.delete, pathVersionBody('/p', 1), 'OK'],
  [OpCode.setData, setDataBody('/p', 'x'), 'NONODE'],
  [OpCode.create, createBody('/p/c'), 'NONODE'],
  [OpCode.create, createBody('/p'), 'OK'],
  [OpCode.setData, setDataBody('/p', 'y', 0), 'OK'],
  // The sequence counter, which a failed multi rolls back.
  [OpCode.create, createBody('/q'), 'OK'],
  [OpCode.create, sequential, 'OK', '/q/n0000000000'],
  [OpCode.create, createBody('/q/plain'), 'OK'],
  [OpCode.create2, sequential, 'OK', '/q/n0000000002'],
  [
    OpCode.multi,
    multiBody([{ type: OpCode.delete, request: { path: '/q', version: 0 } }]),
    'NOTEMPTY',
  ],
  [OpCode.delete, pathVersionBody('/q/plain', 0), 'OK'],
  [OpCode.createContainer, sequential, 'OK', '/q/n0000000003'],
];

test('trap 33: a write is validated against the in-flight writes of all sessions', () => {
  const fixture = new StateFixture();
  fixture.create('/p');
  const prepared = ON_THEIR_WAY.map(([opcode, body, code], index) => {
    const one = fixture.prepare(opcode, body, index % 2 === 0 ? ALICE : BOB);
    assert.equal(errorName(one.code), code, `row ${index}`);
    return one;
  });
  for (const [index, one] of prepared.entries()) {
    const reply = fixture.commit(one);
    const name = ON_THEIR_WAY[index]?.[3];
    if (name !== undefined) assert.equal(reader(reply).string(), name);
  }
  assert.equal(fixture.data('/p'), 'y');
  assert.equal(fixture.state.pendingCount, 0);
});

test('discardPending drops changes that will never be applied', () => {
  const fixture = new StateFixture();
  fixture.prepare(OpCode.create, CREATE_A);
  fixture.prepare(OpCode.create, createBody('/b'));
  fixture.state.discardPending();
  fixture.zxid = 0;
  assert.equal(fixture.create('/a'), '/a');
  assert.equal(fixture.write(OpCode.create, createBody('/b/c')).err, 'NONODE');
});

test('reset leaves an empty tree at zxid 0', () => {
  const fixture = new StateFixture();
  const fresh = fixture.dump();
  fixture.write(OpCode.createSession, (w) => w.int(1));
  fixture.create('/a', { flags: 1 });
  fixture.prepare(OpCode.create, createBody('/b'));
  fixture.state.reset();
  fixture.zxid = 0;
  assert.deepEqual(fixture.dump(), fresh);
  assert.deepEqual(fixture.state.digest(), { hi: 0, lo: 0x51c6d660, zxid: 0 });
  assert.deepEqual([fixture.state.database.sessions.size, fixture.state.pendingCount], [0, 0]);
  assert.equal(fixture.create('/b'), '/b');
});
