/** Tests the errors of reconfig, in ZooKeeper's order, and the effect of a valid request. */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ErrorCode, JuteReader, OpCode, readStat } from '@zabra/protocol';
import { ALICE, type Body, EXPIRED, StateFixture, type Who } from './state-fixture.test-kit.ts';
import type { ReconfigRequest, ReconfigValidator } from './base/state-options.ts';

const TEXT = 'server.9=h:1:2:participant\nversion=1';
const BODY: Body = (w) => {
  w.string('server.9=h:1:2');
  w.string(null);
  w.string('');
  w.number(-1);
};
const SUPER: Who = { ...ALICE, identities: [{ scheme: 'super', id: '' }] };
const FIT: ReconfigValidator = () => ({ code: ErrorCode.OK, text: TEXT });
const UNFIT: ReconfigValidator = () => ({ code: ErrorCode.NEWCONFIGNOQUORUM, text: '' });

function bedOf(evaluate: ReconfigValidator | null, reconfigEnabled = true): StateFixture {
  const fixture = new StateFixture({ reconfigEnabled });
  fixture.state.database.reconfigValidator = evaluate;
  return fixture;
}

describe('reconfig', () => {
  const rows: readonly [name: string, fixture: StateFixture, who: Who, err: string][] = [
    ['is disabled before all else', bedOf(UNFIT, false), EXPIRED, 'RECONFIGDISABLED'],
    ['needs a session', bedOf(UNFIT), EXPIRED, 'SESSIONEXPIRED'],
    ['needs an ensemble', bedOf(null), SUPER, 'UNIMPLEMENTED'],
    ['needs members that can be, permitted or not', bedOf(UNFIT), ALICE, 'NEWCONFIGNOQUORUM'],
    ['needs the permission', bedOf(FIT), ALICE, 'NOAUTH'],
  ];
  for (const [name, fixture, who, err] of rows) {
    it(name, () => {
      const before = fixture.mustStat('/zookeeper/config');
      assert.equal(fixture.write(OpCode.reconfig, BODY, who).err, err);
      assert.deepEqual(fixture.mustStat('/zookeeper/config'), before);
    });
  }

  it('updates the configuration znode, and returns its data and Stat', () => {
    const fixture = bedOf(FIT);
    const before = fixture.mustStat('/zookeeper/config');
    const { err, body } = fixture.write(OpCode.reconfig, BODY, SUPER);
    assert.equal(err, 'OK');
    const r = new JuteReader().reset(body, 0, body.length);
    assert.equal(r.string(), TEXT);
    const { mtimeMs } = fixture.mustStat('/zookeeper/config');
    const after = { ...before, version: -1, mzxid: 1, mtimeMs, dataLength: TEXT.length };
    assert.deepEqual(readStat(r), after);
    assert.equal(fixture.state.digestMismatchCount, 0);
  });

  it('is validated with its own arguments and its own zxid', () => {
    const asked: [ReconfigRequest, number][] = [];
    const fixture = bedOf((request, zxid) => {
      asked.push([request, zxid]);
      return { code: ErrorCode.BADVERSION, text: '' };
    });
    fixture.create('/before');
    assert.equal(fixture.write(OpCode.reconfig, BODY, ALICE).err, 'BADVERSION');
    const request = { joining: 'server.9=h:1:2', leaving: null, newMembers: '', fromVersion: -1 };
    assert.deepEqual(asked, [[request, 2]]);
  });
});
