/** The layout of session ids (client-protocol.md 2.1). */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { int64Hex } from '@zabra/protocol';
import { SessionTable } from '../../tree/session-table.ts';
import { SessionIds } from './session-ids.ts';

describe('SessionIds', () => {
  it('puts the server id in the high byte, followed by 40 bits of the clock', () => {
    const ids = new SessionIds(1, 0x12_3456_789a);
    ids.next(new SessionTable());
    assert.equal(int64Hex(ids.hi, ids.lo), '1123456789a0001');
  });

  it('wraps the clock at 40 bits and keeps the server id', () => {
    const ids = new SessionIds(0xfe, 2 ** 40 + 5);
    ids.next(new SessionTable());
    assert.equal(int64Hex(ids.hi, ids.lo), 'fe00000000050001');
  });

  it('carries the counter into the clock', () => {
    const ids = new SessionIds(3, 0xffff);
    for (let index = 0; index < 0x10000; index++) ids.next(new SessionTable());
    assert.equal(int64Hex(ids.hi, ids.lo), '300000100000000');
  });
});

for (const wallMs of [0, 0x7fff, 0xffff, 1_767_225_600_000]) {
  it(`never assigns the ID of an open session after restarts at ${wallMs} ms`, () => {
    const open = new SessionTable();
    let last = 0n;
    for (const count of [70_000, 3, 3]) {
      const ids = new SessionIds(3, wallMs);
      for (let n = 0; n < count; n++) {
        ids.next(open);
        const id = (BigInt(ids.hi) << 32n) | BigInt(ids.lo >>> 0);
        assert.ok(id > last && id >> 56n === 3n);
        open.put(ids.hi, ids.lo, 4000);
        last = id;
      }
    }
  });
}
