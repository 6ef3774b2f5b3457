/** Tests that large operations are announced beforehand, and an unchanged list is encoded once. */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { JuteReader, type JuteWriter, OpCode, Prng } from '@zabra/protocol';
import { CACHED_CHILDREN_MIN } from '../tree/child-lists.ts';
import { WatchMode } from '../tree/watch-mode.ts';
import { LONG_TURN_WORK } from './base/bulk-work.ts';
import { keeperFixture } from './keeper-fixture.test-kit.ts';
import { ALICE, StateFixture, TestWatcher } from './state-fixture.test-kit.ts';

const CHILDREN = 600;
/** The units of work that remain before the turn counts as long. */
const ROOM = 30;
const EPHEMERAL = 1;

const list = (path: string) => (w: JuteWriter) => {
  w.string(path);
  w.bool(false);
};

function checks(w: JuteWriter): void {
  for (let n = 0; n < CHILDREN; n++) {
    w.int(OpCode.check);
    w.bool(false);
    w.int(-1);
    w.string('/p');
    w.int(-1);
  }
  w.int(-1);
  w.bool(true);
  w.int(-1);
}

function removal(w: JuteWriter): void {
  w.string('/p');
  w.int(CHILDREN + 1);
}

/** Each row prepares its operation and returns it. */
const OPERATIONS: Record<string, (fixture: StateFixture) => () => unknown> = {
  'preparing closeSession': (fixture) => () => fixture.prepare(OpCode.closeSession, () => {}),
  'preparing a multi': (fixture) => () => fixture.prepare(OpCode.multi, checks),
  'preparing removeRecursive': (fixture) => () => fixture.prepare(OpCode.removeRecursive, removal),
  'applying closeSession': (fixture) => applying(fixture, OpCode.closeSession, () => {}),
  'applying removeRecursive': (fixture) => applying(fixture, OpCode.removeRecursive, removal),
  getChildren: (fixture) => () => fixture.read(OpCode.getChildren, list('/p')),
  getEphemerals: (fixture) => () => fixture.read(OpCode.getEphemerals, (w) => w.string('/')),
  getAllChildrenNumber: (fixture) => () =>
    fixture.read(OpCode.getAllChildrenNumber, (w) => w.string('/p')),
  'removing the watches of a connection': ({ state }) => {
    const watcher = new TestWatcher(1);
    state.addWatcher(watcher);
    for (let n = 0; n < CHILDREN; n++) state.database.watches.add(`/p/${n}`, 1, WatchMode.CHILD);
    return () => state.removeWatcher(watcher);
  },
};

function applying(
  fixture: StateFixture,
  opcode: number,
  body: (w: JuteWriter) => void,
): () => unknown {
  const prepared = fixture.prepare(opcode, body, ALICE);
  return () => fixture.apply(prepared);
}

describe('BulkWork', () => {
  it('does not count ordinary requests', () => {
    const fixture = new StateFixture();
    const { bulk } = fixture.state.database;
    bulk.onLongTurn = () => assert.fail('a long turn was announced');
    bulk.beforeChanges(LONG_TURN_WORK - 1);
    fixture.create('/p', { data: new Uint8Array(500_000) });
    assert.equal(fixture.read(OpCode.getChildren, list('/')).err, 'OK');
  });

  for (const [name, run] of Object.entries<(fixture: StateFixture) => unknown>({
    'small writes': (fixture) => Array.from({ length: 20 }, (_, n) => fixture.create(`/p/${n}`)),
    'one multi': (fixture) => fixture.prepare(OpCode.multi, checks),
  })) {
    it(`announces a turn that the clock shows to be slow, once: ${name}`, () => {
      const fixture = new StateFixture();
      fixture.create('/p');
      const { bulk } = fixture.state.database;
      let count = 0;
      bulk.onLongTurn = () => count++;
      bulk.isTurnSlow = () => true;
      run(fixture);
      assert.equal(count, 1);
    });
  }

  for (const [name, prepare] of Object.entries(OPERATIONS)) {
    it(`announces a long turn once, before the tree changes: ${name}`, () => {
      const fixture = keeperFixture();
      fixture.create('/p');
      for (let n = 0; n < CHILDREN; n++) fixture.create(`/p/${n}`, { flags: EPHEMERAL });
      const run = prepare(fixture);
      const { bulk, tree } = fixture.state.database;
      const counts: number[] = [];
      bulk.onTurn();
      bulk.onLongTurn = () => counts.push(tree.nodes.count);
      bulk.beforeChanges(LONG_TURN_WORK - ROOM);
      assert.equal(counts.length, 0);
      const before = tree.nodes.count;
      run();
      assert.deepEqual(counts, [before]);
    });
  }
});

describe('a long child list', () => {
  it('is up to date after any change, and is re-encoded only after a change', () => {
    const fixture = new StateFixture();
    const prng = new Prng(26);
    const model = new Set<string>();
    const toggle = (name: string): void => {
      if (model.delete(name)) return fixture.delete(`/p/${name}`);
      model.add(name);
      fixture.create(`/p/${name}`);
    };
    fixture.create('/p');
    for (let n = 0; n < CACHED_CHILDREN_MIN + 20; n++) toggle(`c${n}`);
    for (let step = 0; step < 100; step++) {
      const changes = step === 0 ? 1 : prng.below(3);
      for (let n = 0; n < changes; n++) toggle(`c${prng.below(10)}`);
      if (changes > 0) assert.equal(fixture.state.database.tree.cacheBytes, 0);
      const { body } = fixture.read(OpCode.getChildren, list('/p'));
      const r = new JuteReader().reset(body, 0, body.length);
      const names = Array.from({ length: r.int() }, () => r.string());
      assert.deepEqual(names, [...model]);
      assert.equal(fixture.state.readCost >= model.size, changes > 0);
      assert.ok(fixture.state.database.tree.cacheBytes > body.length);
    }
  });
});
