/**
 * Tests the scrub on a standalone server: its repairs, its rate, and errors that are not damage.
 * Simulated ensembles cover each kind of file and damage (`test/slow/damage`).
 */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isSegmentName } from './file-names.ts';
import { Host, restarted } from './ledger.test-kit.ts';
import { LOG_HEADER_BYTES } from './log-format.ts';
import { MemoryDisk } from './memory-disk.test-kit.ts';

const OPTIONS = { isEnsemble: false, scrubIntervalMs: 1000, preAllocBytes: 0 };
const DIGEST = { hi: 0, lo: 7 };
const TURN_MS = 10;

class Scrubbed {
  readonly host: Host;
  nowMs = 0;
  hasRoom = true;

  constructor(count: number, bytes: number, scrubBytesPerSecond = 8 << 20) {
    this.host = new Host(new MemoryDisk(), { ...OPTIONS, scrubBytesPerSecond });
    assert.equal(this.host.recover(), null);
    for (let index = 0; index < count; index++) this.host.append(bytes);
    this.host.settle();
  }

  runUntil(isOver: () => boolean): void {
    const { host } = this;
    for (const untilMs = this.nowMs + 60_000; !isOver(); this.nowMs += TURN_MS) {
      assert.ok(this.nowMs < untilMs, host.messages.join('\n'));
      if (this.hasRoom && host.storage.wantsRepairSnapshot(host.storage.syncedZxid))
        host.snapshot();
      host.storage.scrub(this.nowMs);
      host.settle();
    }
  }
}

test('the scrub repairs a standalone server that could not have restarted', () => {
  const scrubbed = new Scrubbed(10, 20);
  const { disk, storage, appended } = scrubbed.host;
  const bytes = disk.bytes('log', 'log.1').slice();
  bytes[100] = (bytes[100] as number) ^ 1;
  disk.put('log', 'log.1', bytes);
  scrubbed.runUntil(() => storage.hasDamagedFiles);
  scrubbed.runUntil(() => storage.scrubStats.passCount === 1);
  assert.deepEqual(storage.scrubStats, {
    passCount: 1,
    faultCount: 1,
    repairCount: 1,
    error: null,
  });
  assert.deepEqual(disk.bytes('log', 'zabra.damaged.1.log.1'), bytes);
  assert.deepEqual(restarted(disk, OPTIONS).ledger.entries, appended);
});

for (const kind of ['cut between two entries', 'replaced by another'] as const) {
  test(`the scrub finds an old log file that was ${kind}`, () => {
    const scrubbed = new Scrubbed(0, 0);
    const { host } = scrubbed;
    for (let file = 0; file < 4; file++) {
      for (let index = 0; index < 4; index++) host.append(20);
      host.storage.txnLog.roll();
      host.settle();
    }
    host.snapshot();
    host.settle();
    const bytes = host.disk.bytes('log', 'log.5');
    const half = bytes.slice(0, (bytes.length + LOG_HEADER_BYTES) / 2);
    host.disk.put('log', 'log.5', kind.startsWith('cut') ? half : host.disk.bytes('log', 'log.1'));
    scrubbed.runUntil(() => host.storage.scrubStats.passCount === 1);
    assert.match(host.messages.join('\n'), /"log.5" is damaged: (?:its last entries|it begins)/);
    assert.deepEqual(restarted(host.disk, OPTIONS).ledger.entries, host.appended);
  });
}

test('a repair opens no new log file until a snapshot is written', () => {
  const scrubbed = new Scrubbed(10, 20);
  const { host } = scrubbed;
  const bytes = host.disk.bytes('log', 'log.1');
  bytes[100] = (bytes[100] as number) ^ 1;
  host.disk.put('log', 'log.1', bytes);
  scrubbed.hasRoom = false;
  scrubbed.runUntil(() => host.storage.hasDamagedFiles);
  host.append(20);
  scrubbed.runUntil(() => scrubbed.nowMs > 5000);
  assert.deepEqual(host.disk.list('log').filter(isSegmentName), ['log.1']);
  scrubbed.hasRoom = true;
  scrubbed.runUntil(() => !host.storage.hasDamagedFiles);
  assert.deepEqual(restarted(host.disk, OPTIONS).ledger.entries, host.appended);
});

test('a side file is rewritten only after a snapshot has saved the in-memory state', () => {
  const scrubbed = new Scrubbed(10, 20);
  const { disk, storage } = scrubbed.host;
  scrubbed.runUntil(() => scrubbed.nowMs > 100);
  disk.put('log', 'zabra.watermark', new Uint8Array(0));
  scrubbed.hasRoom = false;
  const { submittedCount } = disk;
  scrubbed.runUntil(() => scrubbed.nowMs > 5000);
  assert.deepEqual([storage.hasDamagedFiles, disk.submittedCount], [true, submittedCount]);
  scrubbed.hasRoom = true;
  scrubbed.runUntil(() => storage.scrubStats.passCount === 1);
  assert.ok(disk.sizeBytes('snap', 'snapshot.a') > 0);
  assert.ok(disk.sizeBytes('log', 'zabra.watermark') > 0);
});

for (const slotIndex of [0, 1]) {
  test(`the scrub replaces a watermark whose slot ${slotIndex} cannot be read`, () => {
    const scrubbed = new Scrubbed(10, 20);
    const { disk, storage } = scrubbed.host;
    disk.damage('log', 'zabra.watermark').makeUnreadable(slotIndex * 4096, (slotIndex + 1) * 4096);
    scrubbed.runUntil(() => storage.scrubStats.passCount === 1);
    assert.equal(storage.scrubStats.repairCount, 1);
    assert.equal(disk.read('log', 'zabra.watermark', 0, new Uint8Array(8192)), 8192);
  });
}

test('a snapshot that recovery could not use is immediately treated as damaged', () => {
  const { host } = new Scrubbed(10, 20);
  host.snapshot();
  host.settle();
  const bytes = host.disk.bytes('snap', 'snapshot.a');
  bytes[40] = (bytes[40] as number) ^ 1;
  host.disk.put('snap', 'snapshot.a', bytes);
  const { storage } = restarted(host.disk, OPTIONS);
  storage.scrub(0);
  assert.equal(storage.hasDamagedFiles, true);
});

for (const kind of ['digests are off', 'the watermark is lost'] as const) {
  test(`an old snapshot under a newer name is not used when ${kind}`, () => {
    const { host } = new Scrubbed(0, 0);
    const isOff = kind === 'digests are off';
    for (const zxid of [5, 10]) {
      while (host.appended.length < zxid) host.append(20);
      host.settle();
      host.snapshot(isOff ? null : DIGEST);
      host.settle();
    }
    host.disk.put('snap', 'snapshot.a', host.disk.bytes('snap', 'snapshot.5'));
    if (!isOff) host.disk.put('log', 'zabra.watermark', new Uint8Array(0));
    const again = new Host(host.disk, OPTIONS);
    if (!isOff) again.digest = DIGEST;
    assert.equal(again.recover(), null);
    assert.deepEqual(again.ledger.entries, host.appended);
  });
}

test('the scrub reads no faster than its rate', () => {
  const scrubbed = new Scrubbed(20, 50_000, 200_000);
  scrubbed.runUntil(() => scrubbed.host.storage.scrubStats.passCount === 1);
  const seconds = (scrubbed.nowMs - OPTIONS.scrubIntervalMs) / 1000;
  assert.ok(seconds > 4 && seconds < 6, `a megabyte took ${seconds} s`);
});

test('an error that is not damage repairs nothing, and is reported until a pass succeeds', () => {
  const scrubbed = new Scrubbed(10, 20);
  const { disk, storage } = scrubbed.host;
  const list = disk.list.bind(disk);
  disk.list = () => {
    throw Object.assign(new Error('EMFILE: too many open files'), { code: 'EMFILE' });
  };
  scrubbed.runUntil(() => storage.scrubStats.error !== null);
  assert.match(storage.scrubStats.error ?? '', /EMFILE/);
  disk.list = list;
  scrubbed.runUntil(() => storage.scrubStats.passCount === 1);
  assert.deepEqual(storage.scrubStats, {
    passCount: 1,
    faultCount: 0,
    repairCount: 0,
    error: null,
  });
});

test('recovery refuses files that do not reproduce the checkpoint', () => {
  const [hi, lo] = [1, 2];
  for (const [digest, refusal] of [
    [lo, /^$/],
    [lo + 1, /^The recovered tree has digest .* at zxid 0x2/],
  ] as const) {
    const { host } = new Scrubbed(2, 20);
    host.storage.checkpointBy(() => ({ zxid: 2, hi, lo: digest }));
    host.append(20);
    host.settle();
    host.await(host.storage.close());
    const next = new Host(host.disk, OPTIONS);
    next.digest = { hi, lo };
    assert.match(next.recover() ?? '', refusal);
  }
});
