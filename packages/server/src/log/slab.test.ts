/** Tests that slabs stay small, however wrong the size estimates of their entries are. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ENTRY_HEAD_BYTES } from './log-format.ts';
import { SlabWriter } from './slab.ts';

test('entries that exceed their estimates do not make slabs grow without bound', () => {
  const slabs = new SlabWriter(4096);
  for (let index = 0; index < 10_000; index++) {
    const text = `${index}`.padEnd(400, 'x');
    slabs.begin(index % 500).string(text);
    const start = slabs.end() + ENTRY_HEAD_BYTES + 4;
    assert.equal(Buffer.from(slabs.buffer.subarray(start, start + 400)).toString(), text);
    assert.ok(slabs.buffer.length <= 8192, `A slab has ${slabs.buffer.length} bytes`);
  }
});
