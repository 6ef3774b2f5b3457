/**
 * Tests a znode's child counters and the sequential names derived from them (client-protocol.md 7.3
 * and 7.6; traps 23 to 25).
 */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { errorName, JuteWriter, type MultiOp, OpCode, readStatPersisted } from '@zabra/protocol';
import {
  createBody,
  multiBody,
  NO_BODY,
  reader,
  StateFixture,
  worldAcl,
} from './state-fixture.test-kit.ts';

test('trap 23: the displayed cversion counts creates and deletes, the suffix only creates', () => {
  const fixture = new StateFixture();
  assert.equal(fixture.mustStat('/').cversion, -1);
  assert.equal(fixture.mustStat('/zookeeper').cversion, -2);
  fixture.create('/s');
  assert.equal(fixture.create('/s/n-', { flags: 2 }), '/s/n-0000000000');
  assert.equal(fixture.mustStat('/s').cversion, 1);
  fixture.delete('/s/n-0000000000');
  assert.equal(fixture.mustStat('/s').cversion, 2);
  assert.equal(fixture.create('/s/n-', { flags: 2 }), '/s/n-0000000001');
  assert.equal(fixture.mustStat('/s').cversion, 3);
  // The cversion in a snapshot counts only creates.
  const { nodes } = fixture.state.database.tree;
  const w = new JuteWriter();
  nodes.writeStatPersisted(nodes.find('/s'), w);
  assert.equal(readStatPersisted(reader({ body: w.toBytes() })).cversion, 2);
});

/** Operations below /s, and how far each advances the sequence counter. */
const ADVANCES: readonly [name: string, count: number, act: (fixture: StateFixture) => void][] = [
  ['create', 1, (fixture) => fixture.create('/s/a')],
  ['an ephemeral', 1, (fixture) => fixture.create('/s/e', { flags: 1 })],
  ['a sequential ephemeral', 1, (fixture) => fixture.create('/s/e', { flags: 3 })],
  ['create2', 1, (fixture) => fixture.create('/s/b', { opcode: OpCode.create2 })],
  ['a container', 1, (fixture) => fixture.create('/s/c', { opcode: OpCode.createContainer })],
  [
    'createTTL',
    1,
    (fixture) => fixture.create('/s/t', { opcode: OpCode.createTTL, flags: 5, ttlMs: 9 }),
  ],
  ['a multi', 2, (fixture) => multi(fixture, createOp('/s/x'), createOp('/s/y', 2))],
  [
    'a multi that fails',
    0,
    (fixture) => multi(fixture, createOp('/s/x'), createOp('/s/y', 2), FAILS),
  ],
  ['a create that fails', 0, (fixture) => fixture.write(OpCode.create, createBody('/s/old'))],
  ['a delete', 0, (fixture) => fixture.delete('/s/old')],
  ['a setData', 0, (fixture) => fixture.setData('/s', 'x')],
  ['the end of a session', 0, (fixture) => fixture.write(OpCode.closeSession, NO_BODY)],
  ['a create below a child', 0, (fixture) => fixture.create('/s/old/x')],
];

const FAILS: MultiOp = { type: OpCode.check, request: { path: '/s', version: 77 } };

function createOp(path: string, flags = 0): MultiOp {
  return { type: OpCode.create, request: { path, data: null, acl: worldAcl(31), flags } };
}

function multi(fixture: StateFixture, ...ops: readonly MultiOp[]): void {
  assert.equal(fixture.write(OpCode.multi, multiBody(ops)).err, 'OK');
}

test('trap 24: any create advances the sequence, deletes and failed multis do not', () => {
  for (const [name, count, act] of ADVANCES) {
    const fixture = new StateFixture({ extendedTypes: true });
    fixture.create('/s');
    fixture.create('/s/old');
    fixture.create('/s/mine', { flags: 1 });
    act(fixture);
    assert.equal(fixture.create('/s/', { flags: 2 }), `/s/000000000${2 + count}`, name);
  }
});

test('pipelined sequential creates get consecutive numbers', () => {
  const fixture = new StateFixture();
  fixture.create('/s');
  const prepared = [0, 1, 2].map(() =>
    fixture.prepare(OpCode.create, createBody('/s/n', { flags: 2 })),
  );
  const names = prepared.map((one) => reader(fixture.commit(one)).string());
  assert.deepEqual(names, ['/s/n0000000000', '/s/n0000000001', '/s/n0000000002']);
});

test('trap 25: an exhausted sequence counter repeats no number, and pzxid stops advancing', () => {
  const fixture = new StateFixture();
  fixture.create('/s');
  fixture.state.database.tree.raiseParent('/s', 0x7ffffffe, fixture.zxid);
  const prepared = ['/s/a', '/s/b', '/s/a'].map((path) =>
    fixture.prepare(OpCode.create, createBody(path, { flags: 3 })),
  );
  assert.deepEqual(
    prepared.map((one) => fixture.commit(one).err),
    ['OK', 'BADARGUMENTS', 'BADARGUMENTS'],
  );
  const { pzxid } = fixture.mustStat('/s');
  fixture.create('/s/plain');
  assert.equal(fixture.mustStat('/s').pzxid, pzxid);
  fixture.delete('/s/a2147483646');
  const inMulti = fixture.prepare(OpCode.multi, multiBody([createOp('/s/a', 2)]));
  assert.equal(errorName(inMulti.code), 'BADARGUMENTS');
  fixture.commit(inMulti);
  fixture.delete('/s/plain');
  fixture.delete('/s');
  fixture.create('/s');
  assert.equal(fixture.create('/s/a', { flags: 2 }), '/s/a0000000000');
});
