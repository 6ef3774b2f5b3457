/**
 * Tests which watches fire, for whom, in which order, and which remain afterwards
 * (client-protocol.md 11 and traps 16, 43 to 54).
 */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  AddWatchMode,
  bytesToHex,
  type ErrorName,
  type MultiOp,
  OpCode,
  WatcherType,
} from '@zabra/protocol';
import {
  ALICE,
  BOB,
  fixtureWithWatcher,
  multiBody,
  NO_BODY,
  pathVersionBody,
  pathWatchBody,
  type StateFixture,
  setAclBody,
  setDataBody,
  TestWatcher,
  worldAcl,
} from './state-fixture.test-kit.ts';

function addWatch(fixture: StateFixture, watcher: TestWatcher, path: string, mode: number): void {
  const reply = fixture.read(OpCode.addWatch, pathVersionBody(path, mode), ALICE, watcher);
  assert.equal(bytesToHex(reply.body), '00000000');
}

function watchBy(fixture: StateFixture, watcher: TestWatcher, opcode: number, path: string): void {
  fixture.read(opcode, pathWatchBody(path, true), ALICE, watcher);
}

test('one-shot watches fire once, for their event type, with the zxid of the transaction', () => {
  const { fixture, watcher } = fixtureWithWatcher();
  watchBy(fixture, watcher, OpCode.exists, '/n');
  fixture.create('/n');
  assert.deepEqual(watcher.take(), ['created /n 1']);
  fixture.setData('/n', 'x');
  assert.deepEqual(watcher.take(), []);
  watchBy(fixture, watcher, OpCode.getData, '/n');
  fixture.create('/n/c');
  assert.deepEqual(watcher.take(), []);
  fixture.setData('/n', 'x');
  assert.deepEqual(watcher.take(), ['changed /n 4']);
  watchBy(fixture, watcher, OpCode.getChildren, '/n');
  fixture.setData('/n', 'y');
  fixture.setData('/n/c', 'y');
  assert.deepEqual(watcher.take(), []);
  fixture.delete('/n/c');
  assert.deepEqual(watcher.take(), ['children /n 7']);
  fixture.create('/n/d');
  assert.deepEqual(watcher.take(), []);
});

test('a watch on a path that is invalid UTF-8 is matched by the same bytes', () => {
  const { fixture, watcher } = fixtureWithWatcher();
  const ask = (opcode: number, last: number): string =>
    fixture.read(
      opcode,
      (w) => {
        w.bytes(Uint8Array.of(0x2f, 0xff));
        w.int(last);
      },
      ALICE,
      watcher,
    ).err;
  assert.equal(ask(OpCode.addWatch, AddWatchMode.PERSISTENT), 'OK');
  assert.equal(ask(OpCode.checkWatches, WatcherType.PERSISTENT), 'OK');
  assert.equal(ask(OpCode.removeWatches, WatcherType.ANY), 'OK');
  assert.equal(ask(OpCode.removeWatches, WatcherType.ANY), 'NOWATCHER');
});

test('trap 51: an exists watch on a missing znode is a data watch', () => {
  const { fixture, watcher } = fixtureWithWatcher();
  const ask = (opcode: number, type: number): string =>
    fixture.read(opcode, pathVersionBody('/m', type), ALICE, watcher).err;
  const isThere = (type: number): string => ask(OpCode.checkWatches, type);
  watchBy(fixture, watcher, OpCode.exists, '/m');
  assert.deepEqual([WatcherType.DATA, WatcherType.CHILDREN].map(isThere), ['OK', 'NOWATCHER']);
  assert.equal(ask(OpCode.removeWatches, WatcherType.DATA), 'OK');
  fixture.create('/m');
  assert.deepEqual(watcher.take(), []);
  // An exists watch fires on the znode's first change, and is the same watch as getData's.
  watchBy(fixture, watcher, OpCode.exists, '/n');
  watchBy(fixture, watcher, OpCode.exists, '/n');
  fixture.create('/n');
  watchBy(fixture, watcher, OpCode.exists, '/n');
  watchBy(fixture, watcher, OpCode.getData, '/n');
  fixture.setData('/n', 'x');
  watchBy(fixture, watcher, OpCode.exists, '/n');
  fixture.delete('/n');
  assert.deepEqual(watcher.take(), ['created /n 2', 'changed /n 3', 'deleted /n 4']);
});

test('a read that fails sets no watch, except exists of a missing znode', () => {
  const { fixture, watcher } = fixtureWithWatcher();
  fixture.create('/locked', { acl: worldAcl(30) });
  for (const opcode of [OpCode.exists, OpCode.getData, OpCode.getChildren, OpCode.getChildren2]) {
    watchBy(fixture, watcher, opcode, '/locked');
    if (opcode !== OpCode.exists) watchBy(fixture, watcher, opcode, '/missing');
  }
  assert.equal(fixture.state.database.watches.pathCount, 0);
});

/** Sets every kind of watch on the path. getData sets none if the znode does not exist. */
function watchAll(fixture: StateFixture, watcher: TestWatcher, path: string): void {
  for (const opcode of [OpCode.exists, OpCode.getData, OpCode.getChildren, OpCode.getChildren2]) {
    watchBy(fixture, watcher, opcode, path);
  }
  for (const mode of Object.values(AddWatchMode)) addWatch(fixture, watcher, path, mode);
}

test('trap 43: one frame per trigger, and a delete consumes both data and child watches', () => {
  const { fixture, watcher } = fixtureWithWatcher();
  const triggers: readonly [act: () => void, told: string[]][] = [
    [() => fixture.create('/n'), ['created /n 1', 'children / 1']],
    [() => fixture.setData('/n', 'x'), ['changed /n 2']],
    [() => fixture.create('/n/c'), ['created /n/c 3', 'children /n 3']],
    [() => fixture.delete('/n/c'), ['deleted /n/c 4', 'children /n 4']],
    [() => fixture.delete('/n'), ['deleted /n 5', 'children / 5']],
  ];
  for (const [act, told] of triggers) {
    for (const path of ['/', '/n']) watchAll(fixture, watcher, path);
    act();
    assert.deepEqual(watcher.take(), told);
  }
  const { watches } = fixture.state.database;
  const types = [WatcherType.DATA, WatcherType.CHILDREN, WatcherType.PERSISTENT];
  const isThere = types.map((type) => watches.has('/n', 7, type));
  assert.deepEqual(isThere, [false, false, true], 'only what is persistent is left');
});

test('events of one change come in the order of the protocol', () => {
  const { fixture, watcher } = fixtureWithWatcher();
  addWatch(fixture, watcher, '/', AddWatchMode.PERSISTENT);
  addWatch(fixture, watcher, '/n', AddWatchMode.PERSISTENT);
  fixture.create('/n');
  fixture.setData('/n', '');
  fixture.delete('/n');
  fixture.create('/n');
  assert.deepEqual(watcher.take(), [
    'created /n 1',
    'children / 1',
    'changed /n 2',
    'deleted /n 3',
    'children / 3',
    'created /n 4',
    'children / 4',
  ]);
});

test('trap 48: recursive watches match by path component, and / matches everything', () => {
  const { fixture, watcher } = fixtureWithWatcher();
  addWatch(fixture, watcher, '/a', AddWatchMode.PERSISTENT_RECURSIVE);
  fixture.create('/ab');
  fixture.create('/a');
  fixture.create('/a/b');
  fixture.create('/a/b/c');
  fixture.setData('/a/b/c', 'x');
  fixture.delete('/a/b/c');
  fixture.setData('/', 'above');
  assert.deepEqual(watcher.take(), [
    'created /a 2',
    'created /a/b 3',
    'created /a/b/c 4',
    'changed /a/b/c 5',
    'deleted /a/b/c 6',
  ]);
  addWatch(fixture, watcher, '/', AddWatchMode.PERSISTENT_RECURSIVE);
  for (const path of ['/', '/ab', '/a', '/a/b', '/zookeeper/quota']) {
    fixture.setData(path, 'y');
    assert.deepEqual(watcher.take(), [`changed ${path} ${fixture.zxid}`]);
  }
  fixture.create('/ab/x');
  assert.deepEqual(watcher.take(), [`created /ab/x ${fixture.zxid}`]);
});

test('the watches of a multi fire per operation, all with its zxid', () => {
  const { fixture, watcher } = fixtureWithWatcher();
  addWatch(fixture, watcher, '/', AddWatchMode.PERSISTENT_RECURSIVE);
  const acl = worldAcl(31);
  const ops: MultiOp[] = [
    { type: OpCode.create, request: { path: '/a', data: null, acl, flags: 0 } },
    { type: OpCode.setData, request: { path: '/a', data: null, version: 0 } },
    { type: OpCode.delete, request: { path: '/a', version: 1 } },
  ];
  fixture.write(OpCode.multi, multiBody(ops));
  assert.deepEqual(watcher.take(), ['created /a 1', 'changed /a 1', 'deleted /a 1']);
  fixture.write(
    OpCode.multi,
    multiBody([...ops, { type: OpCode.check, request: { path: '/missing', version: 0 } }]),
  );
  assert.deepEqual(watcher.take(), []);
});

test('trap 46: a writer that watches its own znode gets the event before the reply', () => {
  const { fixture, watcher } = fixtureWithWatcher();
  fixture.create('/n', { flags: 1 });
  watchBy(fixture, watcher, OpCode.getData, '/n');
  const prepared = fixture.prepare(OpCode.setData, setDataBody('/n', 'x'));
  fixture.apply(prepared);
  assert.deepEqual(watcher.take(), ['changed /n 2']);
  watchBy(fixture, watcher, OpCode.getData, '/n');
  fixture.apply(fixture.prepare(OpCode.closeSession, NO_BODY));
  assert.deepEqual(watcher.take(), ['deleted /n 3']);
});

test('replay fires nothing and leaves the watches alone', () => {
  const { fixture, watcher } = fixtureWithWatcher();
  watchBy(fixture, watcher, OpCode.exists, '/n');
  const { entry } = fixture.prepare(OpCode.create, (w) => {
    w.string('/n');
    w.bytes(null);
    w.int(1);
    w.int(31);
    w.string('world');
    w.string('anyone');
    w.int(0);
  });
  assert.equal(fixture.state.replay(entry, 0, entry.length).isMalformed, false);
  assert.ok(fixture.stat('/n') !== null);
  assert.deepEqual(watcher.take(), []);
  assert.equal(fixture.state.database.watches.has('/n', 7, WatcherType.DATA), true);
});

test('trap 44: watches are removed when the connection closes', () => {
  const { fixture, watcher } = fixtureWithWatcher();
  fixture.create('/n');
  for (const path of ['/', '/n', '/m']) watchAll(fixture, watcher, path);
  fixture.state.removeWatcher(watcher);
  assert.equal(fixture.state.database.watches.pathCount, 0);
  const again = new TestWatcher(7);
  fixture.state.addWatcher(again);
  fixture.create('/m');
  fixture.setData('/n', 'x');
  fixture.create('/n/c');
  assert.deepEqual([watcher.take(), again.take()], [[], []]);
});

/** Watches that are set while the client has READ, each with a change that would trigger it. */
const DENIED: readonly [
  name: string,
  opcode: number,
  path: string,
  act: (fixture: StateFixture) => void,
][] = [
  ['a change', OpCode.getData, '/p/n', (fixture) => fixture.setData('/p/n', 'secret')],
  ['a change after exists', OpCode.exists, '/p/n', (fixture) => fixture.setData('/p/n', 'secret')],
  ['a delete', OpCode.getData, '/p/n', (fixture) => fixture.delete('/p/n')],
  ['a delete, for its children', OpCode.getChildren, '/p/n', (fixture) => fixture.delete('/p/n')],
  ['a new child', OpCode.getChildren, '/p', (fixture) => fixture.create('/p/c')],
  ['a child less', OpCode.getChildren2, '/p', (fixture) => fixture.delete('/p/n')],
  [
    'a create',
    OpCode.exists,
    '/p/new',
    (fixture) => fixture.create('/p/new', { acl: worldAcl(30) }),
  ],
];

test('trap 47: an event without READ permission is suppressed, and its watch is removed', () => {
  for (const [name, opcode, path, act] of DENIED) {
    for (const perms of [30, 31]) {
      const { fixture, watcher } = fixtureWithWatcher();
      fixture.create('/p');
      fixture.create('/p/n');
      watchBy(fixture, watcher, opcode, path);
      for (const one of ['/p/n', '/p'])
        fixture.write(OpCode.setACL, setAclBody(one, worldAcl(perms)));
      act(fixture);
      const isHeldBack = perms === 30 || path === '/p/new';
      assert.equal(watcher.take().length, isHeldBack ? 0 : 1, `${name} with perms ${perms}`);
      assert.equal(fixture.state.database.watches.pathCount, 0, `${name} leaves its watch`);
    }
  }
});

test('an event is filtered by the ACL of its znode, using the current identities', () => {
  const { fixture, watcher } = fixtureWithWatcher();
  const bob = { scheme: 'digest', id: 'bob:secret' };
  fixture.create('/p', { acl: [...worldAcl(30), { perms: 1, ...bob }] });
  addWatch(fixture, watcher, '/p', AddWatchMode.PERSISTENT);
  addWatch(fixture, watcher, '/p/c', AddWatchMode.PERSISTENT);
  fixture.create('/p/c', { acl: worldAcl(31) });
  assert.deepEqual(watcher.take(), ['created /p/c 2'], 'the new ACL, and the parent for children');
  fixture.write(OpCode.setACL, setAclBody('/p/c', worldAcl(30)));
  fixture.delete('/p/c');
  assert.deepEqual(watcher.take(), [], 'the last ACL of what is deleted');
  watcher.identities = [...ALICE.identities, bob];
  fixture.create('/p/c', { acl: worldAcl(30) });
  assert.deepEqual(watcher.take(), ['children /p 5']);
});

test('two watchers are both notified', () => {
  const { fixture, watcher } = fixtureWithWatcher();
  const other = new TestWatcher(8, BOB.identities);
  fixture.state.addWatcher(other);
  watchBy(fixture, watcher, OpCode.exists, '/n');
  watchBy(fixture, other, OpCode.exists, '/n');
  fixture.create('/n');
  assert.deepEqual([watcher.take(), other.take()], [['created /n 1'], ['created /n 1']]);
});

test('a watch on the empty path is not a watch on the root', () => {
  const { fixture, watcher } = fixtureWithWatcher();
  watchBy(fixture, watcher, OpCode.getChildren, '');
  watchBy(fixture, watcher, OpCode.getData, '');
  fixture.create('/n');
  fixture.setData('/', 'x');
  assert.deepEqual(watcher.take(), []);
});

test('addWatch accepts any non-null path, but only known modes', () => {
  const { fixture, watcher } = fixtureWithWatcher();
  for (const path of ['/missing', 'odd//path', '']) addWatch(fixture, watcher, path, 1);
  for (const mode of [-1, 2]) {
    const reply = fixture.read(OpCode.addWatch, pathVersionBody('/n', mode), ALICE, watcher);
    assert.equal(reply.err, 'MARSHALLINGERROR');
  }
  assert.equal(fixture.read(OpCode.addWatch, pathVersionBody(null, 0)).err, 'MARSHALLINGERROR');
});

test('a null path has no watch of any type', () => {
  const { fixture, watcher } = fixtureWithWatcher();
  for (const opcode of [OpCode.checkWatches, OpCode.removeWatches]) {
    const codes = [0, 1, 3, 5, 6].map((type) => {
      return fixture.read(opcode, pathVersionBody(null, type), ALICE, watcher).err;
    });
    const [bad, none] = ['MARSHALLINGERROR', 'NOWATCHER'];
    assert.deepEqual(codes, [bad, none, none, none, bad]);
  }
});

const LETTERS: readonly [string, number][] = [
  ['d', WatcherType.DATA],
  ['c', WatcherType.CHILDREN],
  ['p', WatcherType.PERSISTENT],
  ['r', WatcherType.PERSISTENT_RECURSIVE],
];

/** Sets a watch for each of `modes`, sends the request, and returns its code and the modes left. */
function askFor(opcode: number, type: number, modes: string): [string, string] {
  const { fixture, watcher } = fixtureWithWatcher();
  fixture.create('/n');
  if (modes.includes('d')) watchBy(fixture, watcher, OpCode.getData, '/n');
  if (modes.includes('c')) watchBy(fixture, watcher, OpCode.getChildren, '/n');
  if (modes.includes('p')) addWatch(fixture, watcher, '/n', AddWatchMode.PERSISTENT);
  if (modes.includes('r')) addWatch(fixture, watcher, '/n', AddWatchMode.PERSISTENT_RECURSIVE);
  const reply = fixture.read(opcode, pathVersionBody('/n', type), ALICE, watcher);
  assert.equal(reply.body.length, 0);
  assert.deepEqual(watcher.take(), []);
  let left = '';
  for (const [letter, one] of LETTERS) {
    if (fixture.state.database.watches.has('/n', 7, one)) left += letter;
  }
  return [reply.err, left];
}

test('checkWatches and removeWatches support all five watcher types', () => {
  const rows: readonly [number, string, ErrorName, string][] = [
    // Columns: watcher type, modes set, code of both operations, modes left by removeWatches.
    [WatcherType.CHILDREN, 'dcpr', 'OK', 'dpr'],
    [WatcherType.DATA, 'dcpr', 'OK', 'cpr'],
    [WatcherType.ANY, 'dcpr', 'OK', ''],
    [WatcherType.PERSISTENT, 'dcpr', 'OK', 'dcr'],
    [WatcherType.PERSISTENT_RECURSIVE, 'dcpr', 'OK', 'dcp'],
    [WatcherType.CHILDREN, 'dpr', 'NOWATCHER', 'dpr'],
    [WatcherType.DATA, 'cpr', 'NOWATCHER', 'cpr'],
    [WatcherType.ANY, '', 'NOWATCHER', ''],
    [WatcherType.PERSISTENT, 'dcr', 'NOWATCHER', 'dcr'],
    [WatcherType.PERSISTENT_RECURSIVE, 'dcp', 'NOWATCHER', 'dcp'],
    [0, 'dcpr', 'MARSHALLINGERROR', 'dcpr'],
    [6, 'dcpr', 'MARSHALLINGERROR', 'dcpr'],
  ];
  for (const [type, modes, code, left] of rows) {
    const name = `type ${type} of ${modes}`;
    assert.deepEqual(askFor(OpCode.checkWatches, type, modes), [code, modes], `check ${name}`);
    assert.deepEqual(askFor(OpCode.removeWatches, type, modes), [code, left], `remove ${name}`);
  }
});

test('trap 52: removing a persistent watch also stops its child events', () => {
  const { fixture, watcher } = fixtureWithWatcher();
  addWatch(fixture, watcher, '/', AddWatchMode.PERSISTENT);
  fixture.create('/a');
  assert.deepEqual(watcher.take(), ['children / 1']);
  const body = pathVersionBody('/', WatcherType.PERSISTENT);
  const ask = (opcode: number): string => fixture.read(opcode, body, ALICE, watcher).err;
  assert.deepEqual([OpCode.checkWatches, OpCode.removeWatches].map(ask), ['OK', 'OK']);
  assert.deepEqual([OpCode.checkWatches, OpCode.removeWatches].map(ask), [
    'NOWATCHER',
    'NOWATCHER',
  ]);
  fixture.create('/b');
  fixture.setData('/', 'x');
  assert.deepEqual(watcher.take(), []);
});
