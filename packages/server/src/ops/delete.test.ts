/**
 * Tests the effects and the order of checks of delete, setData, setACL, check and deleteContainer
 * (client-protocol.md 7.4, 7.5, 8.2 to 8.6; traps 26, 29, 34, 35).
 */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  AddWatchMode,
  CreateMode,
  type ErrorName,
  errorName,
  OpCode,
  opName,
  readMultiResponse,
  readStat,
} from '@zabra/protocol';
import {
  ALICE,
  BOB,
  type Body,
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
  TestWatcher,
  type Who,
  worldAcl,
} from './state-fixture.test-kit.ts';

type Row = readonly [string, ErrorName, Body, Who?];

/** Asserts that each row returns the code of its first failing check and changes nothing. */
function checkRows(fixture: StateFixture, opcode: number, rows: readonly Row[]): void {
  for (const [name, expected, body, who] of rows) {
    const before = fixture.dump();
    assert.equal(fixture.write(opcode, body, who).err, expected, name);
    assert.deepEqual(fixture.dump(), before, `${name} changed the tree`);
  }
}

test('delete returns the error code of the first failed check', () => {
  const fixture = new StateFixture();
  fixture.create('/locked');
  fixture.create('/locked/child');
  fixture.write(OpCode.setACL, setAclBody('/locked', worldAcl(1 | 2 | 4 | 16)));
  fixture.create('/open');
  fixture.create('/open/child');
  checkRows(fixture, OpCode.delete, [
    ['session', 'SESSIONEXPIRED', pathVersionBody(null, 9), EXPIRED],
    ['session moved', 'SESSIONMOVED', pathVersionBody('noslash', 9), MOVED],
    ['null path', 'MARSHALLINGERROR', pathVersionBody(null, 9)],
    ['no slash', 'BADARGUMENTS', pathVersionBody('noslash', 9)],
    ['NUL', 'BADARGUMENTS', pathVersionBody('/missing/\0', 9)],
    ['root', 'BADARGUMENTS', pathVersionBody('/', 9)],
    ['empty', 'BADARGUMENTS', pathVersionBody('', 9)],
    ['/zookeeper', 'BADARGUMENTS', pathVersionBody('/zookeeper', 9)],
    ['quota', 'BADARGUMENTS', pathVersionBody('/zookeeper/quota', 9)],
    ['config', 'BADARGUMENTS', pathVersionBody('/zookeeper/config', 9)],
    ['limits', 'BADARGUMENTS', pathVersionBody('/zookeeper/zookeeper_limits', 9)],
    ['limits beside', 'BADARGUMENTS', pathVersionBody('/zookeeperX/zookeeper_limits', 9)],
    ['limits of a quota', 'NONODE', pathVersionBody('/zookeeper/quota/a/zookeeper_limits', 9)],
    ['parent', 'NONODE', pathVersionBody('/missing/x', 9)],
    ['permission on the parent', 'NOAUTH', pathVersionBody('/locked/missing', 9)],
    ['permission before version', 'NOAUTH', pathVersionBody('/locked/child', 9)],
    ['node', 'NONODE', pathVersionBody('/open/missing', 9)],
    ['trailing slash', 'NONODE', pathVersionBody('/open/', 9)],
    ['version', 'BADVERSION', pathVersionBody('/open', 9)],
    ['negative version', 'BADVERSION', pathVersionBody('/open', -2)],
    ['children', 'NOTEMPTY', pathVersionBody('/open', 0)],
  ]);
});

test('trap 34: delete checks the ACL of the parent, not that of the znode', () => {
  const fixture = new StateFixture();
  fixture.create('/p', { acl: worldAcl(31) });
  fixture.create('/p/c', { acl: worldAcl(0) });
  fixture.create('/p/e', { acl: worldAcl(0), flags: CreateMode.EPHEMERAL });
  fixture.create('/p/d', { acl: worldAcl(31) });
  fixture.write(OpCode.setACL, setAclBody('/p', worldAcl(8 | 16)));
  // One of these znodes is another session's ephemeral.
  for (const path of ['/p/c', '/p/e']) {
    fixture.delete(path, BOB);
    assert.equal(fixture.stat(path), null);
  }
  fixture.write(OpCode.setACL, setAclBody('/p', worldAcl(31 - 8)));
  assert.equal(fixture.write(OpCode.delete, pathVersionBody('/p/d', -1)).err, 'NOAUTH');
});

test('a delete raises the pzxid of the parent and its displayed cversion, nothing else', () => {
  const fixture = new StateFixture();
  fixture.create('/p');
  fixture.create('/p/c');
  const before = fixture.mustStat('/p');
  const reply = fixture.write(OpCode.delete, pathVersionBody('/p/c', 0));
  assert.deepEqual([reply.err, reply.body.length], ['OK', 0]);
  assert.deepEqual(fixture.mustStat('/p'), { ...before, pzxid: 3, cversion: 2, numChildren: 0 });
});

test('setData returns the error code of the first failed check', () => {
  const fixture = new StateFixture({ enforceQuota: true });
  fixture.create('/locked', { acl: worldAcl(1) });
  fixture.create('/full', { data: '12345' });
  fixture.create('/zookeeper/quota/full');
  fixture.create('/zookeeper/quota/full/zookeeper_limits', { data: 'byteHardLimit=5' });
  fixture.create('/zookeeper/quota/full/zookeeper_stats');
  checkRows(fixture, OpCode.setData, [
    ['session', 'SESSIONEXPIRED', setDataBody(null, 'x', 9), EXPIRED],
    ['session moved', 'SESSIONMOVED', setDataBody('', 'x', 9), MOVED],
    ['null path', 'BADARGUMENTS', setDataBody(null, 'x', 9)],
    ['empty path', 'BADARGUMENTS', setDataBody('', 'x', 9)],
    ['no slash', 'BADARGUMENTS', setDataBody('full', 'x', 9)],
    ['trailing slash', 'BADARGUMENTS', setDataBody('/full/', 'x', 9)],
    ['dot', 'BADARGUMENTS', setDataBody('/full/./x', 'x', 9)],
    ['node', 'NONODE', setDataBody('/missing', 'x', 9)],
    ['permission', 'NOAUTH', setDataBody('/locked', 'x', 9)],
    ['quota before version', 'QUOTAEXCEEDED', setDataBody('/full', '123456', 9)],
    ['version', 'BADVERSION', setDataBody('/full', '54321', 9)],
    ['negative version', 'BADVERSION', setDataBody('/full', '54321', -2)],
  ]);
});

test('setData changes data, version, mzxid and mtime only, and replies with the Stat', () => {
  const fixture = new StateFixture();
  fixture.create('/p');
  fixture.create('/p/n', { data: 'old' });
  const before = fixture.mustStat('/p/n');
  const parent = fixture.mustStat('/p');
  const stat = fixture.setData('/p/n', 'newer', 0);
  assert.deepEqual(stat, { ...before, version: 1, mzxid: 3, mtimeMs: 1030, dataLength: 5 });
  assert.deepEqual(fixture.mustStat('/p'), parent);
  assert.equal(fixture.data('/p/n'), 'newer');
  assert.equal(fixture.write(OpCode.setData, setDataBody('/p/n', null)).err, 'OK');
  assert.equal(fixture.data('/p/n'), null);
  assert.equal(fixture.mustStat('/p/n').dataLength, 0);
});

/** The operations that take an expected data version or ACL version. */
const VERSIONED: readonly [opcode: number, body: (version: number) => Body][] = [
  [OpCode.setData, (version) => setDataBody('/n', '', version)],
  [OpCode.delete, (version) => pathVersionBody('/n', version)],
  [OpCode.setACL, (version) => setAclBody('/n', worldAcl(31), version)],
  [
    OpCode.multi,
    (version) => multiBody([{ type: OpCode.check, request: { path: '/n', version } }]),
  ],
];

function bedOfVersion(version: number): StateFixture {
  const fixture = new StateFixture();
  fixture.create('/n');
  const { tree } = fixture.state.database;
  assert.equal(tree.setData('/n', new Uint8Array(0), 0, 0, version, 1, 1), 0);
  assert.equal(tree.setAcl('/n', worldAcl(31), version), 0);
  return fixture;
}

test('trap 26: a version wraps at 32 bits, and skips the wildcard value -1', () => {
  const asked: readonly [found: number, asked: number, ErrorName][] = [
    [5, 5, 'OK'],
    [5, 4, 'BADVERSION'],
    [5, -2, 'BADVERSION'],
    [5, -1, 'OK'],
    [-2, -2, 'OK'],
    [-1, 0, 'BADVERSION'],
  ];
  for (const [opcode, body] of VERSIONED) {
    for (const [found, version, expected] of asked) {
      const { code } = bedOfVersion(found).prepare(opcode, body(version));
      assert.equal(errorName(code), expected, `${opName(opcode)} of ${version} at ${found}`);
    }
  }
  for (const [found, next] of [
    [0x7fffffff, -0x80000000],
    [-2, 0],
    // A server before 3.10 may have stored version -1.
    [-1, 0],
  ] as const) {
    const fixture = bedOfVersion(found);
    assert.equal(fixture.setData('/n', '', found).version, next);
    assert.equal(fixture.write(OpCode.setACL, setAclBody('/n', worldAcl(31), found)).err, 'OK');
    assert.equal(fixture.mustStat('/n').aversion, next);
  }
  const fixture = bedOfVersion(0x7fffffff);
  const both = [0x7fffffff, -0x80000000].map((version) => {
    return fixture.prepare(OpCode.setData, setDataBody('/n', '', version));
  });
  for (const one of both) assert.equal(fixture.commit(one).err, 'OK', 'on its way as well');
});

test('setACL returns the error code of the first failed check', () => {
  const fixture = new StateFixture();
  fixture.create('/locked', { acl: worldAcl(15) });
  fixture.create('/open');
  const open = worldAcl(31);
  checkRows(fixture, OpCode.setACL, [
    ['session', 'SESSIONEXPIRED', setAclBody(null, [], 9), EXPIRED],
    ['null path', 'BADARGUMENTS', setAclBody(null, [], 9)],
    ['path', 'BADARGUMENTS', setAclBody('/open/', [], 9)],
    ['ACL before existence', 'INVALIDACL', setAclBody('/missing', [], 9)],
    ['null ACL', 'INVALIDACL', setAclBody('/missing', null, 9)],
    ['node', 'NONODE', setAclBody('/missing', open, 9)],
    ['permission', 'NOAUTH', setAclBody('/locked', open, 9)],
    ['aversion', 'BADVERSION', setAclBody('/open', open, 9)],
  ]);
});

test('trap 35: setACL checks and changes only the aversion', () => {
  const fixture = new StateFixture();
  fixture.create('/n');
  fixture.create('/n/c');
  fixture.setData('/n', 'x');
  const [parent, before, child] = ['/', '/n', '/n/c'].map((path) => fixture.mustStat(path));
  const watcher = new TestWatcher(1);
  fixture.state.addWatcher(watcher);
  for (const path of ['/', '/n', '/n/c']) {
    for (const opcode of [OpCode.exists, OpCode.getData, OpCode.getChildren]) {
      fixture.read(opcode, pathWatchBody(path, true), ALICE, watcher);
    }
    for (const mode of Object.values(AddWatchMode)) {
      fixture.read(OpCode.addWatch, pathVersionBody(path, mode), ALICE, watcher);
    }
  }
  const reply = fixture.write(OpCode.setACL, setAclBody('/n', worldAcl(17), 0));
  assert.deepEqual(watcher.take(), []);
  assert.deepEqual(readStat(reader(reply)), { ...before, aversion: 1 });
  assert.deepEqual(fixture.mustStat('/n'), { ...before, aversion: 1 });
  assert.deepEqual([fixture.mustStat('/'), fixture.mustStat('/n/c')], [parent, child]);
  assert.equal(fixture.write(OpCode.setACL, setAclBody('/n', worldAcl(31), 0)).err, 'BADVERSION');
  assert.equal(fixture.write(OpCode.setData, setDataBody('/n', 'y')).err, 'NOAUTH');
  assert.equal(fixture.data('/n'), 'x');
});

test('the check operation returns the error code of the first failed validation', () => {
  const fixture = new StateFixture();
  fixture.create('/locked', { acl: worldAcl(30) });
  fixture.create('/open');
  const rows: readonly [string, number, string | null, number, Who?][] = [
    ['session', -112, '/open/', 9, EXPIRED],
    ['path', -8, '/open/', 9],
    ['node', -101, '/missing', 9],
    ['permission', -102, '/locked', 9],
    ['version', -103, '/open', 9],
    ['nothing', 0, '/open', -1],
    ['nothing, by version', 0, '/open', 0],
  ];
  for (const [name, code, path, version, who] of rows) {
    const body = multiBody([{ type: OpCode.check, request: { path, version } }]);
    const reply = fixture.write(OpCode.multi, body, who);
    const [result] = readMultiResponse(reader(reply)) ?? [];
    assert.equal(result?.type === OpCode.error ? result.err : 0, code, name);
  }
});

test('deleteContainer deletes only empty containers and TTL znodes', () => {
  const fixture = new StateFixture({ extendedTypes: true });
  fixture.create('/c', { opcode: OpCode.createContainer });
  fixture.create('/full', { opcode: OpCode.createContainer });
  fixture.create('/full/x');
  fixture.create('/t', {
    opcode: OpCode.createTTL,
    flags: CreateMode.PERSISTENT_WITH_TTL,
    ttlMs: 5,
  });
  fixture.create('/e', { flags: CreateMode.EPHEMERAL });
  fixture.create('/p');
  checkRows(fixture, OpCode.deleteContainer, [
    ['path', 'BADARGUMENTS', pathBody('/')],
    ['null path', 'MARSHALLINGERROR', pathBody(null)],
    ['node', 'NONODE', pathBody('/missing')],
    ['children', 'NOTEMPTY', pathBody('/full')],
    ['ephemeral', 'BADVERSION', pathBody('/e')],
    ['persistent', 'BADVERSION', pathBody('/p')],
  ]);
  for (const path of ['/c', '/t']) {
    assert.equal(fixture.write(OpCode.deleteContainer, pathBody(path)).err, 'OK', path);
    assert.equal(fixture.stat(path), null);
  }
});
