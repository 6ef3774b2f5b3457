/** The reserve returns only unused, zeroed buffers, whether or not it can read /dev/zero. */

import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import process from 'node:process';
import { it } from 'node:test';
import { PageReserve } from './page-reserve.ts';

const BYTES = 4096;

for (const [source, path, isUsed] of [
  ['/dev/zero', '/dev/zero', true],
  ['a device that returns nothing', '/dev/null', false],
  ['an ordinary file', process.execPath, false],
  ['a missing file', '/dev/null/missing', false],
] as const) {
  it(`returns zeroed buffers with ${source} as its source`, async (t) => {
    const prepared = new Set<ArrayBuffer>();
    t.mock.method(Buffer, 'allocUnsafeSlow', (bytes: number) => {
      const dirty = Buffer.alloc(bytes, 0xff);
      prepared.add(dirty.buffer);
      return dirty;
    });
    const reserve = new PageReserve(BYTES, path);
    let usedCount = 0;
    for (let n = 0; n < 400; n++) {
      const bytes = n % 5 === 0 ? 64 : BYTES;
      const taken = new Uint8Array(reserve.take(bytes));
      assert.deepEqual(taken, new Uint8Array(bytes));
      taken.fill(1);
      if (prepared.delete(taken.buffer)) usedCount++;
      if (n % 3 === 0) await reserve.refilling;
      assert.ok(prepared.size <= (n < 100 ? 0 : 32), `${prepared.size} buffers are held`);
    }
    assert.equal(usedCount > 0, isUsed);
  });
}
