/** Tests which old backups `zabra k8s backup --keep` removes. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import test, { type TestContext } from 'node:test';
import { describeBackup, type NewBackup, sortOutBackups } from './backup-retention.ts';

const noonOf = (day: number): number => Date.UTC(2026, 0, day, 12);

/** A backup from the evening of `day`, whose znodes were created on `createdDays`. */
function backup(day: number, zxid: number, createdDays: number[], source = ''): NewBackup {
  const times = createdDays.map(noonOf);
  return {
    name: `zookeeper-202601${day}T200000Z-0x${zxid.toString(16)}`,
    source,
    created: { firstMs: Math.min(...times), lastMs: Math.max(0, ...times) },
  };
}

function store(t: TestContext, backups: readonly NewBackup[], isDescribed = true): string {
  const directory = fs.mkdtempSync(path.join(os.tmpdir(), 'zabra-retention-'));
  t.after(() => fs.rmSync(directory, { recursive: true }));
  for (const each of backups) {
    fs.mkdirSync(path.join(directory, each.name));
    if (isDescribed) describeBackup(path.join(directory, each.name), each);
  }
  return directory;
}

test('the oldest backups of the same source are removed, empty ones too', (t) => {
  const old = [backup(10, 1, []), backup(11, 5, [11]), backup(12, 9, [11, 12])];
  const directory = store(t, [...old, backup(10, 2, [10], 'other')]);
  const newest = backup(13, 12, [11, 13]);
  const surplus = [old[1]?.name, old[0]?.name];
  assert.deepEqual(sortOutBackups(directory, 2, newest), { surplus, exempt: [] });
  assert.deepEqual(sortOutBackups(directory, 0, newest), { surplus: [], exempt: [] });
});

for (const isDescribed of [true, false]) {
  const kind = isDescribed ? 'a backup' : 'a backup of an earlier release';
  test(`${kind} is removed only if the newest one continues it`, (t) => {
    const good = backup(11, 50, [10, 11]);
    const directory = store(t, [good], isDescribed);
    const kept = { surplus: [], exempt: [good.name] };
    assert.deepEqual(sortOutBackups(directory, 1, backup(12, 99, [])), kept);
    assert.deepEqual(sortOutBackups(directory, 1, backup(12, 99, [12])), kept);
    assert.deepEqual(sortOutBackups(directory, 1, backup(12, 49, [10])), kept);
    assert.deepEqual(sortOutBackups(directory, 1, backup(12, 99, [11])).surplus, [good.name]);
  });
}
