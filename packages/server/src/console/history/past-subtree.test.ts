/** Restoring a deletion that may have begun before the replay could see it. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { OpCode } from '@zabra/protocol';
import { pathVersionBody, StateFixture } from '../../ops/state-fixture.test-kit.ts';
import { Job } from '../api/job.ts';
import { PAUSE_MS_MAX } from './deletion-counts.ts';
import { PastSubtree } from './past-subtree.ts';

/** Deletes a subtree long after the log begins. The first `fuzzyCount` deletions are fuzzy. */
async function mayBeIncomplete(fuzzyCount: number): Promise<boolean> {
  const fixture = new StateFixture();
  const deletions = ['/other', '/app/b', '/app/a', '/app'];
  for (const path of deletions.toReversed()) fixture.create(path);
  const past = new PastSubtree(
    {
      root: '/app',
      grants: { isSuper: true, ids: [] },
      beforeZxid: fixture.zxid + deletions.length,
      deleter: 'all',
    },
    new Job(new AbortController().signal, () => {}),
  );
  past.onBase(fixture.state);
  for (const [index, path] of deletions.entries()) {
    const txn = fixture.prepare(OpCode.delete, pathVersionBody(path, -1));
    const isExact = index >= fuzzyCount;
    await past.onTxn(Buffer.from(txn.entry), txn.zxid, isExact, () => fixture.apply(txn));
    if (index === 0) fixture.timeMs += 2 * PAUSE_MS_MAX;
  }
  return past.result().mayBeIncomplete;
}

it('warns only of a deletion that overlaps a fuzzy snapshot', async () => {
  assert.equal(await mayBeIncomplete(1), false);
  assert.equal(await mayBeIncomplete(2), true);
});
