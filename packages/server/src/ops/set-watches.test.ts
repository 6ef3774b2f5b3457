/**
 * Tests setWatches and setWatches2: the events that a reconnecting client receives
 * (client-protocol.md 11.5; traps 46, 49 and 50).
 */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { JuteWriter, OpCode, Perms, writeSetWatches, writeSetWatches2 } from '@zabra/protocol';
import { ALICE, type Body, fixtureWithWatcher, worldAcl } from './state-fixture.test-kit.ts';

interface Lists {
  readonly data?: string[];
  readonly exist?: string[];
  readonly child?: string[];
  readonly persistent?: string[];
  readonly recursive?: string[];
}

/** Builds the request body. setWatches omits the persistent and recursive lists. */
function setWatchesBody(
  relativeZxid: number,
  lists: Lists,
  opcode: number = OpCode.setWatches2,
): Body {
  const write = opcode === OpCode.setWatches ? writeSetWatches : writeSetWatches2;
  return (w) =>
    write(w, {
      relativeZxid,
      dataWatches: lists.data ?? [],
      existWatches: lists.exist ?? [],
      childWatches: lists.child ?? [],
      persistentWatches: lists.persistent ?? [],
      persistentRecursiveWatches: lists.recursive ?? [],
    });
}

test('trap 50: setWatches compares mzxid for data and pzxid for children', () => {
  for (const opcode of [OpCode.setWatches, OpCode.setWatches2]) {
    const { fixture, watcher } = fixtureWithWatcher();
    for (const path of ['/old', '/set', '/bred', '/again', '/last']) fixture.create(path);
    const seen = fixture.zxid;
    fixture.setData('/set', 'x');
    fixture.create('/bred/c');
    fixture.delete('/again');
    fixture.create('/again');
    fixture.create('/new');
    const lists = {
      data: ['/old', '/set', '/bred', '/again', '/last', '/gone'],
      exist: ['/old', '/absent', '/new'],
      child: ['/old', '/set', '/bred', '/again', '/last', '/gone'],
      persistent: ['/set'],
      recursive: ['/bred'],
    };
    const reply = fixture.read(opcode, setWatchesBody(seen, lists, opcode), ALICE, watcher);
    assert.deepEqual([reply.err, reply.body.length], ['OK', 0]);
    assert.deepEqual(watcher.take(), [
      'changed /set -1',
      'changed /again -1',
      'deleted /gone -1',
      'created /old -1',
      'created /new -1',
      'children /bred -1',
      'children /again -1',
      'deleted /gone -1',
    ]);
    const { watches } = fixture.state.database;
    const set = (path: string, type: number): boolean => watches.has(path, 7, type);
    const isNew = opcode === OpCode.setWatches2;
    assert.deepEqual([set('/old', 2), set('/old', 1)], [true, true]);
    assert.deepEqual([set('/last', 2), set('/last', 1)], [true, true]);
    assert.deepEqual([set('/set', 2), set('/set', 1), set('/set', 4)], [false, true, isNew]);
    assert.deepEqual([set('/bred', 2), set('/bred', 1), set('/bred', 5)], [true, false, isNew]);
    assert.deepEqual([set('/absent', 2), set('/new', 3), set('/gone', 3)], [true, false, false]);
  }
});

test('trap 49: restored persistent watches replay no missed events, but fire on new ones', () => {
  const { fixture, watcher } = fixtureWithWatcher();
  fixture.create('/a');
  const seen = fixture.zxid;
  fixture.setData('/a', 'x');
  fixture.create('/a/b');
  fixture.delete('/a/b');
  const body = setWatchesBody(seen, { persistent: ['/a', '/gone'], recursive: ['/a', '/'] });
  assert.equal(fixture.read(OpCode.setWatches2, body, ALICE, watcher).err, 'OK');
  assert.deepEqual(watcher.take(), []);
  fixture.setData('/a', 'y');
  fixture.create('/gone');
  assert.deepEqual(watcher.take(), ['changed /a 5', 'created /gone 6']);
});

test('setWatches sends no event and sets no watch for a znode without READ', () => {
  const { fixture, watcher } = fixtureWithWatcher();
  fixture.create('/locked', { acl: worldAcl(Perms.ALL & ~Perms.READ) });
  fixture.create('/open', { acl: worldAcl(Perms.READ) });
  fixture.create('/locked/child');
  const paths = ['/locked', '/open', '/gone'];
  const rows: readonly [Lists, string[]][] = [
    [{ data: paths }, ['changed /open -1', 'deleted /gone -1']],
    [{ exist: ['/locked', '/open'] }, ['created /open -1']],
    [{ child: paths }, ['children /open -1', 'deleted /gone -1']],
  ];
  for (const [lists, told] of rows) {
    const body = setWatchesBody(0, lists);
    assert.equal(fixture.read(OpCode.setWatches2, body, ALICE, watcher).err, 'OK');
    assert.deepEqual(watcher.take(), told);
  }
  assert.equal(fixture.state.database.watches.pathCount, 0);
});

test('setWatches processes the lists before a null list, and then stops', () => {
  for (const [opcode, listCount] of [
    [OpCode.setWatches, 3],
    [OpCode.setWatches2, 5],
  ] as const) {
    for (let nullAt = 0; nullAt < listCount; nullAt++) {
      const { fixture, watcher } = fixtureWithWatcher();
      fixture.create('/a');
      const body: Body = (w) => {
        w.zxid(0);
        for (let index = 0; index < listCount; index++) {
          w.int(index === nullAt ? -1 : 1);
          if (index !== nullAt) w.string('/a');
        }
      };
      assert.equal(fixture.read(opcode, body, ALICE, watcher).err, 'MARSHALLINGERROR');
      const told = ['changed /a -1', 'created /a -1', 'children /a -1'];
      assert.deepEqual(watcher.take(), told.slice(0, nullAt));
      assert.equal(fixture.state.database.watches.has('/a', watcher.watcherId, 4), nullAt > 3);
    }
  }
});

test('a truncated setWatches has no effect', () => {
  const { fixture, watcher } = fixtureWithWatcher();
  const whole = new JuteWriter();
  setWatchesBody(0, { data: ['/a'], recursive: ['/b'] })(whole);
  const cut: Body = (w) => w.raw(whole.buffer, 0, 17);
  assert.equal(fixture.read(OpCode.setWatches2, cut, ALICE, watcher).err, 'MARSHALLINGERROR');
  assert.deepEqual(watcher.take(), []);
  assert.equal(fixture.state.database.watches.pathCount, 0);
});

test('a create below an exhausted sequence counter is not missed', () => {
  const { fixture, watcher } = fixtureWithWatcher();
  fixture.create('/s');
  const seen = fixture.zxid;
  fixture.state.database.tree.raiseParent('/s', 0x7fffffff, seen);
  fixture.create('/s/plain');
  fixture.read(OpCode.setWatches2, setWatchesBody(seen, { child: ['/s'] }), ALICE, watcher);
  assert.deepEqual(watcher.take(), ['children /s -1']);
});
