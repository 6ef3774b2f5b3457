/** Tests StringMap against a plain Map, with keys on both sides of V8's hashing limit. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Prng } from '@zabra/protocol';
import { hashOf, StringMap } from './string-map.ts';

test('StringMap behaves like a Map, even if hashes collide', () => {
  const long = 'x'.repeat(16_385);
  assert.equal(hashOf(long), hashOf(`${long}\0`));
  const padded = [1, 16_383, 16_384].flatMap((length) => [...'ab'].map((c) => c.padStart(length)));
  const keys = ['', long, `${long}\0`, ...padded];
  const prng = new Prng(1);
  const [map, model] = [new StringMap<number>(), new Map<string, number>()];
  for (let step = 0; step < 2000; step++) {
    const key = keys[prng.below(keys.length)] as string;
    assert.deepEqual([map.has(key), map.get(key)], [model.has(key), model.get(key)]);
    const action = prng.below(100);
    if (action === 0) for (const one of [map, model]) one.clear();
    else if (action < 40) assert.equal(map.delete(key), model.delete(key));
    else for (const one of [map, model]) one.set(key, step);
    assert.equal(map.size, model.size);
    assert.deepEqual([...map.values()].sort(), [...model.values()].sort());
  }
});

test('long keys of equal length get different hashes, wherever they differ', () => {
  const hashes = new Set<number>();
  for (const end of [4, 9000, 17_001]) {
    for (let n = 0; n < 300; n++) hashes.add(hashOf(`${n}`.padStart(end).padEnd(17_001)));
  }
  assert.equal(hashes.size, 900);
});
