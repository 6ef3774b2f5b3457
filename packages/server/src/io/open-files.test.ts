/**
 * Tests that the count of open files matches the kernel's, and is unknown if the kernel has none.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { describe, it } from 'node:test';
import { watchOpenFiles } from './open-files.ts';

async function first(root?: string): Promise<readonly number[]> {
  let found: readonly number[] = [];
  await watchOpenFiles((...counts) => (found = counts), root);
  return found;
}

describe('watchOpenFiles', () => {
  it('counts open files, and reports the limit', async () => {
    const [before = 0, countMax = 0] = await first();
    const files = Array.from({ length: 50 }, () => fs.openSync('/dev/null', 'r'));
    const [after = 0] = await first();
    for (const file of files) fs.closeSync(file);
    assert.ok(before > 2 && after >= before + 45, `${before}, then ${after}`);
    assert.ok(countMax >= after, `at most ${countMax}`);
  });

  it('reports -1 if the system provides no value', async () => {
    assert.deepEqual(await first('/nowhere'), [-1, -1]);
  });
});
