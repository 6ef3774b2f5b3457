/** Tests that setting a quota repeatedly counts a large subtree once and gives its correct size. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OpCode, Prng } from '@zabra/protocol';
import { pathVersionBody, StateFixture, setDataBody } from './state-fixture.test-kit.ts';

const STATS = '/zookeeper/quota/g/zookeeper_stats';

test('the usage of a repeatedly set quota matches a model, with only one traversal', (t) => {
  const fixture = new StateFixture();
  const { database } = fixture.state;
  const prng = new Prng(7);
  const sizes = new Map(Array.from({ length: 400 }, (_, n) => [`/g/${n}`, 0]));
  for (const path of ['/g', '/zookeeper/quota/g', ...sizes.keys()])
    fixture.create(path, { data: '' });
  const walks = t.mock.method(database.tree.nodes, 'forEachInSubtree');
  for (let round = 0; round < 100; round++) {
    const [path, data] = [`/g/${prng.below(500)}`, 'x'.repeat(prng.below(9))];
    if (!sizes.has(path)) fixture.create(path, { data });
    else fixture.write(OpCode.setData, setDataBody(path, data));
    sizes.set(path, data.length);
    if (round % 3 === 0 && sizes.delete(path))
      fixture.write(OpCode.delete, pathVersionBody(path, -1));
    fixture.create(STATS);
    const bytes = [...sizes.values()].reduce((sum, size) => sum + size, 0);
    assert.match(String(fixture.data(STATS)), RegExp(`^count=${sizes.size + 1},bytes=${bytes}\\b`));
    fixture.write(OpCode.delete, pathVersionBody(STATS, -1));
  }
  assert.equal(walks.mock.callCount(), 1);
});
