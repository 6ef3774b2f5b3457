/**
 * Tests transactions written by other servers: damaged, old, duplicated, or from another leader
 * (storage-and-config.md 3.4 to 3.6, 4.1, 9; T15 to T17).
 */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  ErrorCode,
  JuteWriter,
  OPEN_ACL_UNSAFE,
  OpCode,
  readStat,
  writeAclVector,
  writeTxnHeader,
} from '@zabra/protocol';
import {
  ALICE,
  type Body,
  NO_BODY,
  pathBody,
  pathVersionBody,
  pathWatchBody,
  reader,
  StateFixture,
  setDataBody,
  worldAcl,
} from './state-fixture.test-kit.ts';

/** An entry as another server might have logged it. */
function foreign(fixture: StateFixture, type: number, body: Body): Uint8Array {
  fixture.zxid++;
  const w = new JuteWriter();
  const { hi, lo } = ALICE;
  writeTxnHeader(w, { clientHi: hi, clientLo: lo, cxid: 1, zxid: fixture.zxid, timeMs: 5, type });
  body(w);
  return w.toBytes();
}

test('transactions that are too short or of unknown type are reported and ignored', () => {
  const fixture = new StateFixture();
  fixture.create('/n', { data: 'kept' });
  const dump = fixture.dump();
  const rows: readonly [string, Uint8Array][] = [
    ['type 13', foreign(fixture, OpCode.check, pathVersionBody('/n', 1))],
    ['type 99', foreign(fixture, 99, NO_BODY)],
    ['read', foreign(fixture, OpCode.getData, pathWatchBody('/n'))],
    ['short header', foreign(fixture, OpCode.delete, NO_BODY).slice(0, 30)],
    ['short delete', foreign(fixture, OpCode.delete, (w) => w.int(2))],
    ['short setData', foreign(fixture, OpCode.setData, pathBody('/n'))],
    ['short create', foreign(fixture, OpCode.create2, pathBody('/m'))],
    ['short setACL', foreign(fixture, OpCode.setACL, pathBody('/n'))],
    ['short createSession', foreign(fixture, OpCode.createSession, NO_BODY)],
    ['short multi', foreign(fixture, OpCode.multi, (w) => w.int(1))],
    ['short error', foreign(fixture, OpCode.error, NO_BODY)],
    ['short list', foreign(fixture, OpCode.closeSession, (w) => w.int(3))],
  ];
  for (const [name, entry] of rows) {
    const result = fixture.apply({ entry });
    assert.deepEqual([result.isMalformed, result.code], [true, ErrorCode.MARSHALLINGERROR], name);
    assert.equal(fixture.state.lastProcessedZxid, 1, name);
    assert.deepEqual(fixture.dump(), dump, name);
  }
  const good = foreign(fixture, OpCode.setData, setDataBody('/n', 'changed', 1));
  assert.equal(fixture.apply({ entry: good }).isMalformed, false);
  assert.equal(fixture.data('/n'), 'changed');
});

test('a create without parentCversion increments the cversion of the parent', () => {
  const fixture = new StateFixture();
  fixture.create('/p');
  const entry = foreign(fixture, OpCode.create, (w) => {
    w.string('/p/c');
    w.bytes(null);
    writeAclVector(w, OPEN_ACL_UNSAFE);
    w.bool(false);
  });
  assert.equal(fixture.apply({ entry }).code, ErrorCode.OK);
  const { nodes } = fixture.state.database.tree;
  assert.equal(nodes.cversion(nodes.find('/p')), 1);
  assert.equal(fixture.mustStat('/p').pzxid, 2);
});

test('T17: a create onto an existing znode fixes the parent for type 1 only', () => {
  for (const type of [OpCode.create, OpCode.create2]) {
    const fixture = new StateFixture();
    fixture.create('/p');
    fixture.create('/p/c', { data: 'kept' });
    const before = fixture.mustStat('/p/c');
    const entry = foreign(fixture, type, (w) => {
      w.string('/p/c');
      w.string('other');
      writeAclVector(w, worldAcl(1));
      w.bool(false);
      w.int(5);
    });
    const result = fixture.state.replay(entry, 0, entry.length);
    assert.deepEqual([result.isMalformed, result.code], [false, ErrorCode.NODEEXISTS]);
    assert.deepEqual([fixture.data('/p/c'), fixture.mustStat('/p/c')], ['kept', before]);
    const { nodes, acls } = fixture.state.database.tree;
    const fixed = type === OpCode.create;
    assert.equal(nodes.cversion(nodes.find('/p')), fixed ? 5 : 1);
    assert.equal(fixture.mustStat('/p').pzxid, fixed ? 3 : 2);
    assert.deepEqual(acls.get(nodes.aclId(nodes.find('/p/c'))), worldAcl(1));
  }
});

test('T16: a replayed delete of a missing znode still raises the pzxid of the parent', () => {
  const fixture = new StateFixture();
  fixture.create('/p');
  const entry = foreign(fixture, OpCode.delete, pathBody('/p/gone'));
  assert.equal(fixture.state.replay(entry, 0, entry.length).code, ErrorCode.NONODE);
  assert.equal(fixture.mustStat('/p').pzxid, 2);
  assert.equal(fixture.state.lastProcessedZxid, 2);
});

test('T15: a duplicate zxid of an error has no effect', () => {
  const fixture = new StateFixture();
  fixture.create('/p');
  fixture.zxid--;
  const entry = foreign(fixture, OpCode.error, (w) => w.int(ErrorCode.MARSHALLINGERROR));
  assert.equal(fixture.state.replay(entry, 0, entry.length).code, ErrorCode.MARSHALLINGERROR);
  assert.equal(fixture.state.lastProcessedZxid, 1);
});

test('reconfig is refused, but a reconfig transaction from another leader is applied', () => {
  const request: Body = (w) => {
    w.string(null);
    w.string(null);
    w.string('');
    w.number(-1);
  };
  assert.equal(new StateFixture().write(OpCode.reconfig, request).err, 'RECONFIGDISABLED');
  const fixture = new StateFixture({ reconfigEnabled: true });
  assert.equal(fixture.write(OpCode.reconfig, request).err, 'UNIMPLEMENTED');
  const before = fixture.mustStat('/zookeeper/config');
  const text = 'server.1=h:1:2:participant\nversion=200000000';
  const entry = foreign(fixture, OpCode.reconfig, (w) => {
    w.string('/zookeeper/config');
    w.string(text);
    w.int(-1);
  });
  const result = fixture.apply({ entry });
  const w = new JuteWriter();
  assert.equal(fixture.state.reply(result, OpCode.reconfig, null, w), ErrorCode.OK);
  const r = reader({ body: w.toBytes() });
  assert.equal(r.string(), text);
  const after = { ...before, version: -1, mzxid: 2, mtimeMs: 5, dataLength: text.length };
  assert.deepEqual(readStat(r), after);
});
