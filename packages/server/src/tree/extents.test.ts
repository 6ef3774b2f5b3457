/** Compares Extents with a map, and checks that its buffers have no uncounted gaps. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { Prng } from '@zabra/protocol';
import { Extents } from './extents.ts';

const SOURCE = Uint8Array.from({ length: 80_000 }, (_, index) => index % 251);
const LENGTHS = [300, 1024, 4096, 4200, 4352, 8192, 30_000, 65_536];

it('keeps the contents of all values while others are added, shared and released', () => {
  for (let seed = 1; seed <= 10; seed++) {
    const prng = new Prng(seed);
    const extents = new Extents();
    const references: (readonly [id: number, value: Uint8Array])[] = [];
    const release = (): void => {
      for (const [id, value] of references.splice(prng.below(references.length), 1)) {
        assert.deepEqual(extents.get(id), value, `seed ${seed}`);
        extents.release(id);
      }
    };
    for (let step = 0; step < 3000; step++) {
      const draw = references.length === 0 ? 0 : prng.below(10);
      if (draw < 5) {
        const start = prng.below(251);
        const end = start + prng.pick(LENGTHS) + prng.below(3) - 1;
        references.push([extents.add(SOURCE, start, end), SOURCE.subarray(start, end)]);
      } else if (draw === 5) {
        const reference = prng.pick(references);
        extents.retain(reference[0]);
        references.push(reference);
      } else release();
    }
    while (references.length > 0) release();
    assert.equal(extents.bytes, 0);
  }
});

it('reuses the buffer of a large value only for the next value of about its size', () => {
  const extents = new Extents();
  const replace = (id: number, start: number, end: number): number => {
    extents.release(id);
    const next = extents.add(SOURCE, start, end);
    assert.deepEqual(extents.get(next), SOURCE.subarray(start, end));
    return next;
  };
  let id = extents.add(SOURCE, 0, 77_000);
  const { buffer } = extents.get(id);
  id = replace(id, 1, 76_900);
  assert.equal(extents.get(id).buffer, buffer);
  id = replace(id, 2, 66_000);
  assert.equal(extents.get(id).buffer.byteLength, 65_998);
  extents.release(replace(id, 3, 80_000));
  assert.equal(extents.bytes, 0);
});

it('holds few, full buffers after every second value is released', () => {
  const extents = new Extents();
  const ids = Array.from({ length: 4000 }, () => extents.add(SOURCE, 0, 4200));
  for (const id of ids) if (id % 2 === 0) extents.release(id);
  const buffers = new Set(ids.filter((id) => id % 2 === 1).map((id) => extents.get(id).buffer));
  assert.ok(buffers.size < 100, `${buffers.size} buffers`);
  const heldBytes = [...buffers].reduce((sum, buffer) => sum + buffer.byteLength, 0);
  assert.ok(heldBytes <= extents.bytes);
  assert.ok(extents.bytes < 1.15 * 2000 * 4200);
});
