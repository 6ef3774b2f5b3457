/** Tests which contenders hold a lock, by the rules of Curator and kazoo. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { rankContenders } from './contenders.ts';

/** Sequence numbers are abbreviated to one digit. Holders are marked with `*`. */
const CASES: Readonly<Record<string, readonly string[]>> = {
  'the number decides, not the name': ['*z-lock-1', 'a-lock-2'],
  'readers share until a writer waits': ['*b__READ__1', '*a__READ__2', 'c__WRIT__3', 'd__READ__4'],
  'a writer holds alone': ['*b__lock__1', 'a__rlock__2', 'c__lock__3'],
  'a writer may also read': ['*b__WRIT__1', '*a__READ__1', 'c__READ__2'],
  'a latch has one leader': ['*b-latch-8', 'a-latch-9'],
};

for (const [title, marked] of Object.entries(CASES)) {
  it(title, () => {
    const full = marked.map((name) => name.replace(/\d$/, '000000000$&'));
    const ranked = rankContenders(['other', ...full.map((name) => name.replace('*', '')).sort()]);
    const found = ranked.map(({ name, isHolder }) => (isHolder ? `*${name}` : name));
    assert.deepEqual(found.toSorted(), full.toSorted());
  });
}
