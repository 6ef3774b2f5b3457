/**
 * Makes each of a member's files empty, torn, zeroed or missing, as power cuts and operator errors
 * do. The server must recover the complete history, or refuse to start and name a remedy. No epoch
 * may decrease.
 */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { DiskDirectory } from './disk.ts';
import { zxidOfSegmentName, zxidOfSnapshotName } from './file-names.ts';
import { appendMany, Host, started } from './ledger.test-kit.ts';
import { MemoryDisk } from './memory-disk.test-kit.ts';

const DAMAGES = ['empty', 'torn', 'zeros', 'missing'] as const;
type Damage = (typeof DAMAGES)[number];

const REMEDY =
  'If the other members are serving, move "version-2" away: the leader sends a new copy';
const ENTRY_COUNT = 35;

interface Row {
  readonly what: string;
  readonly directory: DiskDirectory;
  readonly find: (disk: MemoryDisk) => readonly string[];
  /** Part of the expected error for a Zabra log; null if the whole history must be recovered. */
  readonly ours: string | null;
  /** Like `ours`, for a directory without Zabra's metadata files, as Apache writes it. */
  readonly apache?: string;
  /** The number of entries lost undetectably if the file is missing from an Apache directory. */
  readonly unseen?: number;
}

function snapshots(disk: MemoryDisk): readonly string[] {
  const names = disk.list('snap').filter((name) => name.startsWith('snapshot.'));
  return names.sort((a, b) => zxidOfSnapshotName(a) - zxidOfSnapshotName(b));
}

function logs(disk: MemoryDisk): readonly string[] {
  const names = disk.list('log').filter((name) => name.startsWith('log.'));
  return names.sort((a, b) => zxidOfSegmentName(a) - zxidOfSegmentName(b));
}

const ROWS: readonly Row[] = [
  {
    what: 'the newest snapshot',
    directory: 'snap',
    find: (disk) => snapshots(disk).slice(-1),
    ours: null,
  },
  {
    what: 'every snapshot but that of the beginning',
    directory: 'snap',
    find: (disk) => snapshots(disk).slice(1),
    ours: null,
  },
  {
    what: 'the newest log',
    directory: 'log',
    find: (disk) => logs(disk).slice(-1),
    ours: 'was acknowledged',
    apache: 'shows that it had entries',
    unseen: 1,
  },
  { what: 'the oldest log', directory: 'log', find: (disk) => logs(disk).slice(0, 1), ours: null },
  ...['acceptedEpoch', 'currentEpoch', 'zabra.log-elsewhere'].map(
    (name): Row => ({ what: name, directory: 'snap', find: () => [name], ours: null }),
  ),
  { what: 'zabra.watermark', directory: 'log', find: () => ['zabra.watermark'], ours: null },
];

/** A member with some snapshots and logs. */
function member(isOurs: boolean): Host {
  const host = started(new MemoryDisk(), { snapCount: 10 });
  for (let count = 0; count < ENTRY_COUNT; count++) {
    appendMany(host, 1);
    host.settle();
  }
  host.await(host.storage.settle());
  for (const directory of isOurs ? [] : (['log', 'snap'] as const)) {
    const sideFiles = host.disk.list(directory).filter((name) => name.startsWith('zabra.'));
    for (const name of sideFiles) host.disk.delete(directory, name);
  }
  return host;
}

function spoil(disk: MemoryDisk, directory: DiskDirectory, name: string, damage: Damage): void {
  const bytes = disk.bytes(directory, name);
  if (damage === 'missing') disk.delete(directory, name);
  else if (damage === 'empty') disk.put(directory, name, new Uint8Array(0));
  else if (damage === 'zeros') disk.put(directory, name, bytes.fill(0));
  else disk.put(directory, name, bytes.subarray(0, Math.min(6, bytes.length >> 1)));
}

for (const whose of ['ours', "Apache's"] as const) {
  describe(`Storage, with a directory that is ${whose}`, () => {
    for (const { what, directory, find, ours, apache, unseen = 0 } of ROWS) {
      if (whose !== 'ours' && what.startsWith('zabra.')) continue;
      for (const damage of DAMAGES) {
        const isUnseen = whose !== 'ours' && damage === 'missing' && unseen > 0;
        const refusal = whose === 'ours' ? ours : (apache ?? ours);
        const isRefused = refusal !== null && !isUnseen;
        it(`${isRefused ? 'refuses' : 'starts'} with ${what} ${damage}`, () => {
          const { disk, appended, storage } = member(whose === 'ours');
          for (const name of find(disk)) spoil(disk, directory, name, damage);
          const host = new Host(disk);
          const message = host.recover();
          if (isRefused) {
            assert.ok(message?.includes(`${refusal}. ${REMEDY}`), `${message}`);
            return;
          }
          assert.equal(message, null);
          const wanted = isUnseen ? appended.slice(0, -unseen) : appended;
          assert.deepEqual(host.ledger.entries, wanted);
          assert.ok(host.storage.acceptedEpoch >= storage.acceptedEpoch);
          assert.equal(host.storage.currentEpoch, storage.currentEpoch);
        });
      }
    }

    it('starts with a new log file that was created but never synced', () => {
      for (const damage of DAMAGES.slice(0, 3)) {
        const { disk, appended, storage } = member(whose === 'ours');
        const name = `log.${(storage.lastLoggedZxid + 1).toString(16)}`;
        disk.put('log', name, disk.bytes('log', logs(disk)[0] as string));
        spoil(disk, 'log', name, damage);
        const host = new Host(disk);
        assert.equal(host.recover(), null, damage);
        assert.deepEqual(host.ledger.entries, appended);
        assert.ok(!disk.list('log').includes(name));
      }
    });
  });
}

describe('Storage, with no intact snapshot', () => {
  it('replays a log that starts at the very first transaction', () => {
    const host = new Host(new MemoryDisk(), { isEnsemble: false });
    assert.equal(host.recover(), null);
    for (let zxid = 1; zxid < 9; zxid++) host.append(30, zxid);
    host.settle();
    for (const damage of DAMAGES) {
      const disk = host.disk;
      spoil(disk, 'snap', 'snapshot.0', damage);
      const next = new Host(disk, { isEnsemble: false });
      assert.equal(next.recover(), null, damage);
      assert.deepEqual(next.ledger.entries, host.appended);
      disk.put('snap', 'snapshot.0', new Uint8Array(9));
    }
  });

  it('refuses a log that starts later, and suggests a remedy', () => {
    const { disk } = member(true);
    for (const name of snapshots(disk)) disk.delete('snap', name);
    const asMember = new Host(disk).recover();
    assert.match(asMember ?? '', /^No snapshot found, but there are log entries.*version-2/);
    const alone = new Host(disk, { isEnsemble: false }).recover();
    assert.match(alone ?? '', /or set snapshot\.trust\.empty=true if the first log file exists/);
  });
});
