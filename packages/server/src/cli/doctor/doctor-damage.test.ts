/** Tests that the doctor fails on damage and divergence, and reports what it could not check. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { after, before, describe, it } from 'node:test';
import { snapshotName } from '../../log/file-names.ts';
import { loadHistory } from '../../offline/stored-history.ts';
import * as kit from '../recover/merge.test-kit.ts';
import { examine } from './doctor.ts';
import type { FindingCode } from './findings.ts';

const root = fs.mkdtempSync(path.join(os.tmpdir(), 'zabra-doctor-'));
const txns = kit.extend(kit.extend([], 1, 6), 2, 3);
const txn = (index: number): kit.Txn => txns[index] as kit.Txn;
const SUBJECTS = /^(?:HISTORY|FILE|LOG|SNAPSHOT)-/;
let count = 0;

/** Snapshots after the second and the fourth transaction; each begins a log file. */
before(() => kit.writeMember(kit.configure(root, 1), txns, [txn(1).zxid, txn(3).zxid]));
after(() => fs.rmSync(root, { recursive: true }));

function copy(...lines: string[]): kit.Member {
  const member = kit.configure(path.join(root, `${count++}`), 1, ...lines);
  fs.cpSync(path.join(root, 'member-1/version-2'), member.snap, { recursive: true });
  return member;
}

async function expectFindings(
  { file }: kit.Member,
  codes: FindingCode[],
  says = /(?:)/,
  isStopped = false,
) {
  const { findings } = await examine(file, { flags: [], environment: {}, isStopped });
  const found = findings.list.filter(({ code }) => SUBJECTS.test(code));
  assert.deepEqual(found.map(({ code }) => code).sort(), codes);
  assert.match(found.map(({ sentence }) => sentence).join('\n'), says);
}

function withoutLastLogOfEpoch(...lines: string[]): kit.Member {
  const member = copy(...lines);
  fs.rmSync(path.join(member.log, 'log.100000005'));
  return member;
}

describe('the doctor on damaged data', () => {
  it('finds nothing in intact files', () => expectFindings(copy(), []));

  it('judges every snapshot by its content, however many have never been purged', async () => {
    const member = kit.configure(path.join(root, 'unpurged'), 1);
    const many = kit.extend([], 1, 105);
    const zxids = many.map(({ zxid }) => zxid);
    await kit.writeMember(member, many, zxids);
    kit.makeApache(member);
    fs.truncateSync(path.join(member.snap, 'snapshot.100000002'), 100);
    await expectFindings(member, ['SNAPSHOT-DAMAGED'], /^snapshot\.100000002$/, true);
  });

  for (const [nth, codes] of [
    [3, ['SNAPSHOT-DAMAGED']],
    [4, ['SNAPSHOT-DAMAGED']],
    [5, ['FILE-DAMAGED', 'SNAPSHOT-DAMAGED']],
  ] as const) {
    it(`judges a cut snapshot of transaction ${nth} when Apache logged four`, async () => {
      const member = kit.configure(path.join(root, `migrated-${nth}`), 1);
      const { zxid } = txn(nth - 1);
      await kit.writeMember(member, txns.slice(0, 4), [zxid]);
      kit.makeApache(member);
      await kit.writeMember(member, txns.slice(4, 6), [zxid]);
      fs.truncateSync(path.join(member.snap, snapshotName(zxid)), 100);
      await expectFindings(member, [...codes], /snapshot/, true);
    });
  }

  it('detects a missing log file by its link, and reports if auto-repair applies', async () => {
    await expectFindings(
      withoutLastLogOfEpoch(),
      ['FILE-DAMAGED', 'HISTORY-REFUSED'],
      /will repair the damage/,
    );
    const manual = withoutLastLogOfEpoch('zabra.autoRepair=false');
    await expectFindings(manual, ['FILE-DAMAGED', 'HISTORY-REFUSED'], /will not repair the damage/);
  });

  it('detects a missing log file by digests, or reports that it cannot', async () => {
    const [checked, blind] = [
      withoutLastLogOfEpoch(),
      withoutLastLogOfEpoch('digest.enabled=false'),
    ];
    for (const member of [checked, blind]) kit.makeApache(member);
    await expectFindings(checked, ['HISTORY-GAP', 'LOG-DIGEST'], /0x100000004 to 0x200000001/);
    await assert.rejects(loadHistory(checked.file, null), /after 0x100000004 are missing/);
    await expectFindings(blind, ['HISTORY-UNCHECKED']);
  });

  it('finds the divergence marker', async () => {
    const member = copy();
    fs.writeFileSync(path.join(member.snap, 'zabra.diverged'), 'outvoted\n');
    await expectFindings(member, ['HISTORY-REFUSED'], /diverged: outvoted/);
  });

  it('fails on digest mismatches only if they persist', async () => {
    const wrong = { ...txn(1), bytes: Buffer.from(txn(1).bytes).fill(1, txn(1).bytes.length - 8) };
    const [lasting, ended] = [kit.configure(`${root}/a`, 1), kit.configure(`${root}/b`, 1)];
    await kit.writeMember(lasting, [txn(0), wrong]);
    await kit.writeMember(ended, [txn(0), wrong, txn(2)]);
    await expectFindings(lasting, ['HISTORY-DIVERGED', 'LOG-DIGEST']);
    await assert.rejects(loadHistory(lasting.file, null), /differs from the leader's data/);
    await expectFindings(ended, ['LOG-DIGEST-ENDED']);
    assert.equal((await loadHistory(ended.file, null)).store.replayedCount, 3);
  });

  for (const [name, position] of [
    ['log.100000001', 60],
    ['snapshot.100000002', 60],
    ['zabra.watermark', -1],
    ['currentEpoch', 0],
    ['acceptedEpoch', 0],
  ] as const) {
    it(`finds damage in ${name}`, async () => {
      const member = copy();
      const file = path.join(member.snap, name);
      if (position < 0) fs.writeFileSync(file, 'garbage');
      else kit.flip(file, position);
      await expectFindings(member, ['FILE-DAMAGED'], new RegExp(name));
    });
  }

  it('distinguishes damage in old Apache logs from a torn tail', async () => {
    const [torn, damaged] = [copy(), copy()];
    const endOfFirst = 16 + 12 + txn(0).bytes.length;
    for (const member of [torn, damaged]) kit.makeApache(member);
    fs.truncateSync(path.join(torn.log, 'log.100000001'), endOfFirst + 20);
    kit.flip(path.join(damaged.log, 'log.100000001'), endOfFirst);
    await expectFindings(torn, []);
    await expectFindings(damaged, ['FILE-DAMAGED']);
  });

  it('reports which file it could not read', async () => {
    const member = copy();
    const file = path.join(member.log, 'log.100000001');
    fs.rmSync(file);
    fs.symlinkSync(root, file);
    await expectFindings(member, ['FILE-UNREAD'], /EISDIR/);
  });
});
