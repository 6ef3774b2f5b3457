/** Tests the size limit and the eviction order of the child list cache. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CHILD_LIST_BYTES_MAX, ChildLists } from './child-lists.ts';

test('ChildLists stays within its bound by dropping the least recently used list', () => {
  const lists = new ChildLists();
  const bytes = new Uint8Array(CHILD_LIST_BYTES_MAX);
  const third = Math.floor(bytes.length / 3);
  lists.add(1, bytes, 0, third);
  lists.add(2, bytes, 0, third);
  lists.find(1);
  lists.add(3, bytes, 0, third);
  lists.add(4, bytes, 0, bytes.length);
  const kept = [1, 2, 3, 4].filter((ref) => lists.find(ref) !== null);
  assert.deepEqual(kept, [1, 3]);
  assert.ok(lists.bytes > 2 * third && lists.bytes <= CHILD_LIST_BYTES_MAX);
  for (const ref of kept) lists.drop(ref);
  assert.equal(lists.bytes, 0);
});
