/**
 * Tests create and its variants: the order of checks, the kinds of znodes, and the replies
 * (client-protocol.md 7.4, 8.1; traps 27, 28, 31, 32, 36, 41).
 */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  CreateMode,
  type ErrorName,
  errorName,
  JuteReader,
  type MultiOp,
  OpCode,
  opName,
  readAclVector,
  readMultiResponse,
  readStat,
  readTxnHeader,
  STAT_BYTES,
} from '@zabra/protocol';
import {
  ALICE,
  type Body,
  type CreateOptions,
  createBody,
  EXPIRED,
  MOVED,
  multiBody,
  pathBody,
  pathVersionBody,
  pathWatchBody,
  reader,
  StateFixture,
  setAclBody,
  setDataBody,
  type Who,
  worldAcl,
} from './state-fixture.test-kit.ts';
import type { StateOptions } from './base/state-options.ts';

/** A tree in which every check of create can fail. */
function bedWithTraps(options: Partial<StateOptions> = {}): StateFixture {
  const fixture = new StateFixture({ enforceQuota: true, ...options });
  fixture.create('/locked', { acl: worldAcl(1) });
  fixture.create('/eph', { flags: CreateMode.EPHEMERAL });
  fixture.create('/full');
  fixture.create('/full/child');
  fixture.create('/zookeeper/quota/full');
  fixture.create('/zookeeper/quota/full/zookeeper_limits', {
    data: 'count=-1,bytes=-1=;byteHardLimit=-1;countHardLimit=2',
  });
  fixture.create('/zookeeper/quota/full/zookeeper_stats');
  fixture.create('/zookeeper/quota/eph');
  fixture.create('/zookeeper/quota/eph/zookeeper_limits', { data: 'countHardLimit=1' });
  fixture.create('/zookeeper/quota/eph/zookeeper_stats');
  return fixture;
}

const CHECK_ORDER: readonly [string, ErrorName, Body, Who?][] = [
  ['flags', 'BADARGUMENTS', createBody('noslash', { flags: 7, acl: [] }), EXPIRED],
  ['negative flags', 'BADARGUMENTS', createBody('noslash', { flags: -1, acl: [] }), EXPIRED],
  ['TTL without extended types', 'UNIMPLEMENTED', createBody('x', { flags: 5, acl: [] }), EXPIRED],
  ['session', 'SESSIONEXPIRED', createBody(null, { acl: [] }), EXPIRED],
  ['session moved', 'SESSIONMOVED', createBody(null, { acl: [] }), MOVED],
  ['null path', 'MARSHALLINGERROR', createBody(null, { acl: [] })],
  ['no slash', 'BADARGUMENTS', createBody('noslash', { acl: [] })],
  ['NUL', 'BADARGUMENTS', createBody('/a\0', { acl: [] })],
  ['ACL', 'INVALIDACL', createBody('/missing/..', { acl: [] })],
  ['null ACL', 'INVALIDACL', createBody('/missing/..', { acl: null })],
  ['parent', 'NONODE', createBody('/missing/..')],
  ['parent with a trailing slash', 'NONODE', createBody('/locked//b')],
  ['relative parent', 'NONODE', createBody('a/b')],
  ['permission', 'NOAUTH', createBody('/locked/..')],
  ['trailing slash', 'BADARGUMENTS', createBody('/full/')],
  ['two slashes', 'BADARGUMENTS', createBody('//x')],
  ['dots', 'BADARGUMENTS', createBody('/full/..')],
  ['surrogate', 'BADARGUMENTS', createBody('/full/\u{1f600}')],
  ['limits of nothing', 'BADARGUMENTS', createBody('/zookeeper/quota/zookeeper_limits')],
  ['limits beside it', 'BADARGUMENTS', createBody('/zookeeper/zookeeper_limits')],
  ['existing', 'NODEEXISTS', createBody('/full/child')],
  ['root', 'NODEEXISTS', createBody('/')],
  ['ephemeral parent', 'NOCHILDRENFOREPHEMERALS', createBody('/eph/child')],
  ['quota', 'QUOTAEXCEEDED', createBody('/full/other')],
];

test('create returns the error code of the first failed check', () => {
  const fixture = bedWithTraps();
  for (const opcode of [OpCode.create, OpCode.create2, OpCode.createContainer]) {
    for (const [name, expected, body, who] of CHECK_ORDER) {
      const before = fixture.dump();
      assert.equal(fixture.write(opcode, body, who).err, expected, `${name} of ${opcode}`);
      assert.deepEqual(fixture.dump(), before, `${name} changed the tree`);
    }
  }
});

/** Every create opcode, with the options that it requires. */
const CREATES: readonly CreateOptions[] = [
  { opcode: OpCode.create },
  { opcode: OpCode.create2 },
  { opcode: OpCode.createContainer },
  { opcode: OpCode.createTTL, flags: 5, ttlMs: 9 },
];

/** Tries every create opcode, and returns the distinct result codes joined by " or ". */
function refusalOfCreates(fixture: StateFixture, path: string, acl = worldAcl(31)): string {
  const codes = CREATES.map((options) => {
    return fixture.write(options.opcode ?? 0, createBody(path, { ...options, acl })).err;
  });
  return [...new Set(codes)].join(' or ');
}

test('trap 31: NOAUTH hides whether the znode exists, but a missing parent comes first', () => {
  const fixture = new StateFixture({ extendedTypes: true });
  fixture.create('/p');
  fixture.create('/p/c');
  assert.equal(fixture.write(OpCode.setACL, setAclBody('/p', worldAcl(1))).err, 'OK');
  const refusalOfDelete = (path: string): string =>
    fixture.write(OpCode.delete, pathVersionBody(path, -1)).err;
  for (const refusal of [(path: string) => refusalOfCreates(fixture, path), refusalOfDelete]) {
    assert.deepEqual(['/p/c', '/p/none', '/p/q/c'].map(refusal), ['NOAUTH', 'NOAUTH', 'NONODE']);
  }
});

test('trap 32: the ACL is validated before existence, a trailing slash after the parent', () => {
  const fixture = bedWithTraps({ extendedTypes: true });
  assert.equal(refusalOfCreates(fixture, 'no', []), 'BADARGUMENTS');
  assert.equal(refusalOfCreates(fixture, '/no/x', []), 'INVALIDACL');
  assert.equal(refusalOfCreates(fixture, '/full/child', []), 'INVALIDACL');
  assert.equal(refusalOfCreates(fixture, '/no/'), 'NONODE');
  assert.equal(refusalOfCreates(fixture, '/locked/'), 'NOAUTH');
  assert.equal(refusalOfCreates(fixture, '/full/'), 'BADARGUMENTS');
  assert.equal(fixture.write(OpCode.setACL, setAclBody('/no/x', [])).err, 'INVALIDACL');
  assert.equal(fixture.write(OpCode.setACL, setAclBody('/no/', [])).err, 'BADARGUMENTS');
});

test('an undecodable create is not well-formed', () => {
  const fixture = new StateFixture();
  const request = fixture.request(OpCode.create, createBody('/a'));
  assert.equal(fixture.isWellFormed(request), true);
  for (let end = request.start; end < request.end; end++) {
    assert.equal(fixture.isWellFormed({ ...request, end }), false, `cut at ${end}`);
  }
});

type Kind = 'persistent' | 'ephemeral' | 'container' | 'ttl' | ErrorName;

function kindAfter(fixture: StateFixture, opcode: number, flags: number, ttlMs: number): Kind {
  const reply = fixture.write(opcode, createBody('/n', { opcode, flags, ttlMs }));
  if (reply.err !== 'OK') return reply.err as ErrorName;
  const { nodes } = fixture.state.database.tree;
  const path = reader(reply).string() ?? '';
  const ref = nodes.find(path);
  const hi = nodes.ownerHi(ref);
  const lo = nodes.ownerLo(ref);
  if (hi === 0 && lo === 0) return 'persistent';
  if (hi === ALICE.hi && lo === ALICE.lo) return 'ephemeral';
  if (hi === -0x80000000 && lo === 0) return 'container';
  if (hi >>> 24 === 0xff && lo === ttlMs) return 'ttl';
  return 'SYSTEMERROR';
}

const KINDS: readonly [number, number, number, Kind, Kind][] = [
  // Opcode, flags, ttl, kind without extended types, kind with them.
  [OpCode.create, 0, -1, 'persistent', 'persistent'],
  [OpCode.create, 1, -1, 'ephemeral', 'ephemeral'],
  [OpCode.create, 2, -1, 'persistent', 'persistent'],
  [OpCode.create, 3, -1, 'ephemeral', 'ephemeral'],
  [OpCode.create, 4, -1, 'persistent', 'persistent'],
  [OpCode.create, 5, -1, 'UNIMPLEMENTED', 'BADARGUMENTS'],
  [OpCode.create2, 1, -1, 'ephemeral', 'ephemeral'],
  [OpCode.create2, 4, -1, 'persistent', 'persistent'],
  [OpCode.create2, 6, -1, 'UNIMPLEMENTED', 'BADARGUMENTS'],
  [OpCode.createContainer, 0, -1, 'container', 'container'],
  [OpCode.createContainer, 1, -1, 'container', 'container'],
  [OpCode.createContainer, 2, -1, 'container', 'container'],
  [OpCode.createContainer, 3, -1, 'container', 'container'],
  [OpCode.createContainer, 4, -1, 'container', 'container'],
  [OpCode.createContainer, 5, -1, 'UNIMPLEMENTED', 'BADARGUMENTS'],
  [OpCode.createTTL, 0, -1, 'BADARGUMENTS', 'BADARGUMENTS'],
  [OpCode.createTTL, 0, 7, 'BADARGUMENTS', 'BADARGUMENTS'],
  [OpCode.createTTL, 4, 7, 'BADARGUMENTS', 'BADARGUMENTS'],
  [OpCode.createTTL, 5, 7, 'UNIMPLEMENTED', 'ttl'],
  [OpCode.createTTL, 6, 7, 'UNIMPLEMENTED', 'ttl'],
  [OpCode.createTTL, 5, 0, 'UNIMPLEMENTED', 'BADARGUMENTS'],
  [OpCode.createTTL, 5, -1, 'UNIMPLEMENTED', 'BADARGUMENTS'],
  [OpCode.createTTL, 5, 2 ** 40, 'UNIMPLEMENTED', 'BADARGUMENTS'],
];

test('the opcode and the flags together determine the znode type', () => {
  for (const [opcode, flags, ttlMs, plain, extended] of KINDS) {
    const name = `opcode ${opcode}, flags ${flags}, ttl ${ttlMs}`;
    assert.equal(kindAfter(new StateFixture(), opcode, flags, ttlMs), plain, name);
    const fixture = new StateFixture({ extendedTypes: true });
    assert.equal(kindAfter(fixture, opcode, flags, ttlMs), extended, `${name}, extended`);
  }
});

test('trap 41: containers and TTL znodes store an ephemeralOwner, but report it as 0', () => {
  const fixture = new StateFixture({ extendedTypes: true });
  const shown = (opcode: number, body: Body): number[] => {
    const reply = fixture.state.operations.isWrite(opcode)
      ? fixture.write(opcode, body)
      : fixture.read(opcode, body);
    // If the reply has a Stat, it is the last field.
    const r = reader(reply);
    r.skip(r.remaining() - STAT_BYTES);
    const { ephemeralOwnerHi, ephemeralOwnerLo } = readStat(r);
    return [ephemeralOwnerHi, ephemeralOwnerLo];
  };
  const ttl = { opcode: OpCode.createTTL, flags: 5, ttlMs: 2 ** 40 - 1 };
  const kinds: readonly [path: string, options: CreateOptions, owner: number[], kept: number[]][] =
    [
      ['/c', { opcode: OpCode.createContainer, flags: 4 }, [0, 0], [0x80000000, 0]],
      ['/t', ttl, [0, 0], [0xff0000ff, 0xffffffff]],
      ['/e', { opcode: OpCode.create2, flags: 1 }, [ALICE.hi, ALICE.lo], [ALICE.hi, ALICE.lo]],
    ];
  for (const [path, options, owner, kept] of kinds) {
    const answers: readonly [opcode: number, body: Body][] = [
      [options.opcode ?? 0, createBody(path, options)],
      ...[OpCode.exists, OpCode.getData, OpCode.getChildren2].map((opcode): [number, Body] => {
        return [opcode, pathWatchBody(path)];
      }),
      [OpCode.getACL, pathBody(path)],
      [OpCode.setData, setDataBody(path, 'x')],
      [OpCode.setACL, setAclBody(path, worldAcl(31))],
    ];
    for (const [opcode, body] of answers) {
      assert.deepEqual(shown(opcode, body), owner, `${path} by ${opName(opcode)}`);
    }
    const set: MultiOp = { type: OpCode.setData, request: { path, data: null, version: -1 } };
    const get: MultiOp = { type: OpCode.getData, request: { path, watch: false } };
    for (const reply of [
      fixture.write(OpCode.multi, multiBody([set])),
      fixture.read(OpCode.multiRead, multiBody([get])),
    ]) {
      const [result] = readMultiResponse(reader(reply)) ?? [];
      assert.ok(result !== undefined && 'stat' in result);
      const { ephemeralOwnerHi, ephemeralOwnerLo } = result.stat;
      assert.deepEqual([ephemeralOwnerHi, ephemeralOwnerLo], owner, `${path} in a multi`);
    }
    const { nodes } = fixture.state.database.tree;
    const ref = nodes.find(path);
    assert.deepEqual([nodes.ownerHi(ref) >>> 0, nodes.ownerLo(ref) >>> 0], kept, path);
  }
  assert.equal(fixture.create('/c/x'), '/c/x');
  assert.equal(fixture.create('/t/x'), '/t/x');
});

test('trap 27: flags 4 give a persistent znode in create, and a container in a multi', () => {
  for (const type of [OpCode.create, OpCode.create2]) {
    const fixture = new StateFixture();
    fixture.create('/p', { opcode: type, flags: 4 });
    const request = { path: '/m', data: null, acl: worldAcl(31), flags: 4 };
    assert.equal(fixture.write(OpCode.multi, multiBody([{ type, request }])).err, 'OK');
    const { nodes } = fixture.state.database.tree;
    assert.equal(nodes.ownerHi(nodes.find('/p')), 0);
    assert.equal(nodes.ownerHi(nodes.find('/m')), -0x80000000);
  }
});

test('trap 28: createTTL without TTL flags and with a negative ttl is not logged', () => {
  for (const extendedTypes of [true, false]) {
    const fixture = new StateFixture({ extendedTypes });
    for (const flags of [0, 1, 2, 3, 4]) {
      for (const ttlMs of [-1, -2, -(2 ** 40)]) {
        const body = createBody('/n', { opcode: OpCode.createTTL, flags, ttlMs });
        const prepared = fixture.prepare(OpCode.createTTL, body);
        assert.equal(errorName(prepared.code), 'BADARGUMENTS');
        const r = new JuteReader().reset(prepared.entry, 0, prepared.entry.length);
        assert.equal(readTxnHeader(r).type, OpCode.error, 'what is logged is the refusal');
        assert.equal(fixture.commit(prepared).err, 'BADARGUMENTS');
        assert.equal(fixture.stat('/n'), null);
      }
    }
  }
});

test('a created znode and its parent have the Stat that the protocol specifies', () => {
  const fixture = new StateFixture();
  fixture.create('/p');
  const before = fixture.mustStat('/p');
  fixture.create('/p/c', { data: 'xyz', flags: 1 });
  assert.deepEqual(fixture.mustStat('/p/c'), {
    czxid: 2,
    mzxid: 2,
    pzxid: 2,
    ctimeMs: 1020,
    mtimeMs: 1020,
    version: 0,
    cversion: 0,
    aversion: 0,
    ephemeralOwnerHi: ALICE.hi,
    ephemeralOwnerLo: ALICE.lo,
    dataLength: 3,
    numChildren: 0,
  });
  assert.deepEqual(fixture.mustStat('/p'), { ...before, cversion: 1, pzxid: 2, numChildren: 1 });
});

test('create returns the path, and create2 and createContainer also return the Stat', () => {
  const fixture = new StateFixture();
  const plain = fixture.write(OpCode.create, createBody('/a'));
  assert.equal(plain.body.length, 4 + 2);
  for (const opcode of [OpCode.create2, OpCode.createContainer]) {
    const r = reader(fixture.write(opcode, createBody(`/b${opcode}`, { data: 'd' })));
    assert.equal(r.string(), `/b${opcode}`);
    assert.equal(readStat(r).dataLength, 1);
    assert.equal(r.remaining(), 0);
  }
});

test('null data stays null, empty data stays empty', () => {
  const fixture = new StateFixture();
  fixture.create('/null', { data: null });
  fixture.create('/empty', { data: '' });
  assert.equal(fixture.data('/null'), null);
  assert.equal(fixture.data('/empty'), '');
  assert.equal(fixture.mustStat('/null').dataLength, 0);
});

test('trap 36: perms of any value are accepted and stored', () => {
  const fixture = new StateFixture();
  const odd = [999, 32, -1, -0x80000000, 0].flatMap(worldAcl);
  const kept = (): unknown => readAclVector(reader(fixture.read(OpCode.getACL, pathBody('/odd'))));
  fixture.create('/odd', { acl: odd });
  // Some of these values let anyone read and change the ACL.
  assert.deepEqual(kept(), odd);
  assert.equal(fixture.write(OpCode.setACL, setAclBody('/odd', odd.toReversed())).err, 'OK');
  assert.deepEqual(kept(), odd.toReversed());
});
