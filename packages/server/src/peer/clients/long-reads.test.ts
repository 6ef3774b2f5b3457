/** Reads that cost milliseconds: one client that asks for many does not hold up the others. */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { OpCode, writeAclVector } from '@zabra/protocol';
import { ServerFixture } from '../server-fixture.test-kit.ts';

describe('reads that take long', () => {
  it('run one in a turn, so that others have theirs', () => {
    const bed = new ServerFixture();
    const client = bed.client();
    const acl = Array.from({ length: 2500 }, (_, n) => {
      return { perms: 31, scheme: 'ip', id: `10.9.${n >> 8}.${n & 255}` };
    });
    client.create(1, '/a');
    client.request(2, OpCode.setACL, (w) => {
      w.string('/a');
      writeAclVector(w, acl);
      w.int(-1);
    });
    bed.run();
    assert.deepEqual(client.xids(), [1, 2]);
    for (let xid = 10; xid < 20; xid++) client.getData(xid, '/a');
    bed.turn();
    assert.ok(client.xids().length <= 2);
    bed.run();
    assert.equal(client.xids().at(-1), 19);
  });
});
