/**
 * Tests the readers of stored data on the files of a standalone server whose zxid counter has
 * carried into the epoch. Each must accept the whole history, and still notice a hole at the carry.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { zxidToHex } from '@zabra/protocol';
import { UNFENCED } from '../../io/disk/file-disk.ts';
import { segmentName, snapshotName } from '../../log/file-names.ts';
import { surveyBackup } from '../../offline/backup/directory-survey.ts';
import { replayHistory } from '../../offline/backup/log-replay.ts';
import { OfflineStore, offlineOptions, RealDisk } from '../../offline/offline-store.ts';
import { loadHistory } from '../../offline/stored-history.ts';
import { examine } from '../doctor/doctor.ts';
import * as kit from './merge.test-kit.ts';
import { merge } from './merge.ts';

const EMPTY_SNAPSHOT = path.resolve(
  import.meta.dirname,
  '../../../../../test/golden/apache-3.8.0/empty/version-2/snapshot.0',
);
const CARRY = 2 ** 32;
const BASE = CARRY - 5;
const TXNS = kit.extendFrom([], BASE + 1, 9);
const LAST = TXNS.at(-1) as kit.Txn;
const AROUND = [CARRY - 1, CARRY, CARRY + 1];

let root: string;
beforeEach(() => {
  root = fs.mkdtempSync(path.join(os.tmpdir(), 'zabra-carry-'));
});
afterEach(() => fs.rmSync(root, { recursive: true }));

/** A standalone server's files. A log file ends at each snapshot. */
async function written(txns: readonly kit.Txn[], snapshotZxids: readonly number[] = []) {
  const server = kit.configure(root, 0);
  fs.copyFileSync(EMPTY_SNAPSHOT, path.join(server.snap, snapshotName(BASE)));
  await kit.writeMember(server, txns, snapshotZxids);
  return server;
}

function removeSnapshots({ snap }: kit.Member, zxids: readonly number[]): void {
  for (const zxid of zxids) fs.rmSync(path.join(snap, snapshotName(zxid)));
}

/** The same directory, configured as the first member of three. */
function joined({ dataDir }: kit.Member): kit.Member {
  fs.renameSync(dataDir, path.join(root, 'member-1'));
  return kit.configure(root, 1);
}

async function storedDigest({ file }: kit.Member): Promise<string> {
  return kit.digestOf((await loadHistory(file, null)).store.state);
}

async function replayed({ file }: kit.Member) {
  const found = { count: 0, gaps: 0 };
  await replayHistory(file, {
    onBase: () => undefined,
    onTxn: (_txn, _zxid, _isExact, apply) => {
      apply();
      found.count++;
      return null;
    },
    onGap: () => void found.gaps++,
  });
  return found;
}

/** What `zabra doctor` finds wrong with the files, apart from notes. */
async function historyFindings({ file }: kit.Member): Promise<string[]> {
  const { findings } = await examine(file, { flags: [], environment: {}, isStopped: true });
  const codes = findings.list.map(({ code }) => code);
  return codes.filter((code) => /^(?:HISTORY|LOG|SNAPSHOT|FILE)-(?!UNCHECKED)/.test(code));
}

function merged(own: kit.Member, ...others: readonly kit.Member[]): Promise<unknown> {
  return merge({
    settings: own.settings,
    fences: UNFENCED,
    places: others.map(({ file }) => file),
    epoch: null,
    backup: null,
    acceptsLoss: false,
    confirm: () => Promise.resolve(true),
    print: () => undefined,
  });
}

describe('a history that carries into the next epoch', () => {
  for (const format of ['Zabra', 'Apache']) {
    for (const zxids of [[], ...AROUND.map((zxid) => [zxid]), AROUND]) {
      it(`is read whole from ${format}, with snapshots [${zxids.map(zxidToHex)}]`, async () => {
        const server = await written(TXNS, zxids);
        if (format === 'Apache') kit.makeApache(server);
        assert.equal(await storedDigest(server), LAST.digest);
        assert.deepEqual(await replayed(server), { count: TXNS.length, gaps: 0 });
        const { runs, damage } = surveyBackup(server);
        assert.deepEqual([runs.map(({ lastZxid }) => lastZxid), damage], [[LAST.zxid], []]);
        assert.deepEqual(await historyFindings(server), []);
        removeSnapshots(server, zxids);
        assert.equal(await storedDigest(server), LAST.digest);
      });
    }

    for (const zxid of AROUND) {
      it(`is refused from ${format} without the transaction ${zxidToHex(zxid)}`, async () => {
        // Without links, only digests show a hole before 1:1, and they need an exact snapshot.
        const server = await written(TXNS, [BASE + 1, zxid - 1, zxid]);
        if (format === 'Apache') kit.makeApache(server);
        removeSnapshots(server, [BASE, zxid - 1, zxid]);
        fs.rmSync(path.join(server.log, segmentName(zxid)));
        await assert.rejects(storedDigest(server));
        assert.ok((await replayed(server)).gaps > 0);
        assert.notDeepEqual(await historyFindings(server), []);
        await assert.rejects(merged(server));
      });
    }
  }

  for (const { zxid, digest } of TXNS.filter((txn) => AROUND.includes(txn.zxid))) {
    const upTo = TXNS.filter((txn) => txn.zxid <= zxid);

    it(`can be read as of ${zxidToHex(zxid)}`, async () => {
      const { store } = await loadHistory((await written(TXNS)).file, { zxid });
      assert.equal(kit.digestOf(store.state), digest);
    });

    it(`is merged with a copy after it has joined an ensemble at ${zxidToHex(zxid)}`, async () => {
      const all = kit.extend(upTo, 2, 3);
      const own = joined(await written(upTo));
      await kit.writeMember(own, all.slice(upTo.length));
      const others = [2, 3].map((sid) => kit.configure(root, sid));
      for (const { snap } of others) fs.cpSync(own.snap, snap, { recursive: true });
      kit.damageEntry(own, upTo.at(-1) as kit.Txn);
      await merged(own, ...others);
      assert.equal(await storedDigest(own), all.at(-1)?.digest);
    });
  }

  it('joins an ensemble although its epoch files are from before the carry', async () => {
    const server = kit.configure(root, 0);
    for (const name of ['acceptedEpoch', 'currentEpoch']) {
      fs.writeFileSync(path.join(server.snap, name), '0');
    }
    const open = ({ settings }: kit.Member) =>
      new OfflineStore(new RealDisk(settings.edge.directories, UNFENCED), offlineOptions(settings));
    await written(TXNS.slice(0, -1));
    const alone = open(server);
    await alone.recover();
    alone.storage.nameOrigin({ id: 7, voters: [] });
    alone.storage.txnLog.append(LAST.zxid, LAST.bytes, 0, LAST.bytes.length);
    await alone.fulfil(alone.storage.close());
    await alone.close();
    const member = open(joined(server));
    const failure = await member.recover();
    await member.close();
    const { acceptedEpoch, currentEpoch, lastLoggedZxid } = member.storage;
    assert.deepEqual([failure, acceptedEpoch, currentEpoch], [null, 1, 1]);
    assert.equal(lastLoggedZxid, LAST.zxid);
  });
});
