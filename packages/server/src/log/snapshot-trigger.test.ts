/** Tests when a snapshot becomes due, for small and for large trees. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { Prng } from '@zabra/protocol';
import { SnapshotTrigger } from './snapshot-trigger.ts';

const ENTRY_BYTES = 100;
const OPTIONS = { snapCount: 1000, snapCountMax: 100_000, snapSizeLimitBytes: 0 };

/** Appends entries after the first `count`, and returns their total when a snapshot is due. */
function entriesUntilDue(trigger: SnapshotTrigger, count = 0, padding = 0): number {
  let total = count + 1;
  while (!trigger.onAppend(total * ENTRY_BYTES + padding, ENTRY_BYTES)) total++;
  return total;
}

for (const [name, snapshotBytes, options, most] of [
  ['a small tree after snapCount entries', 1000, OPTIONS, 1000],
  ['a large tree when the log is as large as its snapshot', 2_000_000, OPTIONS, 20_000],
  ['a very large tree after snapCountMax entries', 1e9, OPTIONS, 100_000],
  ['any tree after a snapCount that was set', 1e9, { ...OPTIONS, snapCountMax: 0 }, 1000],
  ['any tree at the size limit', 1e9, { ...OPTIONS, snapSizeLimitBytes: 409_600 }, 4096],
] as const) {
  it(`snapshots ${name}, or up to half as soon`, () => {
    for (let seed = 1; seed <= 10; seed++) {
      const count = entriesUntilDue(
        new SnapshotTrigger(options, new Prng(seed), () => snapshotBytes),
      );
      assert.ok(count >= most / 2 && count <= most + 1, `${count} entries with seed ${seed}`);
    }
  });
}

it('compares the log with a snapshot that completes after the size was first read', () => {
  let snapshotBytes = 1_000_000;
  const trigger = new SnapshotTrigger(OPTIONS, new Prng(1), () => snapshotBytes);
  for (let count = 1; count <= 2000; count++)
    assert.ok(!trigger.onAppend(count * ENTRY_BYTES, ENTRY_BYTES));
  snapshotBytes = 4_000_000;
  trigger.onSnapshot();
  assert.ok(entriesUntilDue(trigger, 2000) >= 20_000);
});

it('does not count the preallocated part of the log towards the size of the snapshot', () => {
  const trigger = new SnapshotTrigger(OPTIONS, new Prng(1), () => 2_000_000);
  assert.ok(entriesUntilDue(trigger, 0, 64 << 20) >= 10_000);
});
