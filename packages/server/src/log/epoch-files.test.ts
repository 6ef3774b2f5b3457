/** Tests how the epoch files are read, and which values are used when one is lost. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EPOCH_MAX, makeZxid, ZXID_NONE } from '@zabra/protocol';
import { EPOCH_LEAP, readEpochs, type SettledEpochs, settleEpochs } from './epoch-files.ts';
import { MemoryDisk } from './memory-disk.test-kit.ts';

test('an epoch file contains a number and at most a line ending', () => {
  const rows: [string, number | null][] = [
    ['7', 7],
    ['7\n', 7],
    ['7\nrubbish', 7],
    ['', null],
    ['7 ', null],
    [' 7', null],
    ['-1', null],
    ['2097152', null],
    ['x', null],
    ['\0\0', null],
  ];
  for (const [text, accepted] of rows) {
    const disk = new MemoryDisk();
    disk.put('snap', 'acceptedEpoch', Buffer.from(text));
    const found = readEpochs(disk);
    assert.deepEqual([found.accepted, found.current], [accepted, null], JSON.stringify(text));
    assert.equal(found.damage === null, accepted !== null, JSON.stringify(text));
  }
});

/** The epoch of the last zxid. */
const LAST = 5;
const LEAPT = LAST + EPOCH_LEAP;
type Row = readonly [string, number | null | '', number | null | '', number | null, string | null];

// Columns: name, both epoch files (null: missing, '': empty), watermark's bound, expected result.
const ROWS: readonly Row[] = [
  ['both as they should be', 6, 5, 6, '6 5'],
  ['a crash between history and file', 6, 4, 6, '6 5'],
  ['the same in the epoch that was accepted last', 5, 4, 5, '5 5'],
  ['accepted below current, both possible', 5, 6, 6, null],
  // As when a standalone server becomes a member, or snapshots and logs were copied here.
  ['neither there', null, null, null, '5 5'],
  ['neither there, and the watermark knows of a later one', null, null, 6, '6 5'],
  ['neither there, and the watermark knows of several', null, null, 7, null],
  ['accepted missing', null, 5, 8, '8 5'],
  ['accepted empty', '', 7, 8, '8 7'],
  ['accepted empty, where nobody knows a bound', '', 5, null, `${LEAPT} 5`],
  ['accepted missing, and the bound is older than the rest', null, 7, 6, `${7 + EPOCH_LEAP} 7`],
  ['accepted cut off', 1, 5, 6, '6 5'],
  ['accepted cut off, where nobody knows a bound', 1, 5, null, `${LEAPT} 5`],
  ['current empty, no epoch since', 5, '', 5, '5 5'],
  ['current empty, one epoch since: whoever was in it has all of ours', 6, '', 6, '6 5'],
  ['current missing, one epoch since', 6, null, 6, '6 5'],
  ['current empty, two epochs since', 7, '', 7, null],
  ['current missing, two epochs since', 7, null, 7, null],
  ['both empty', '', '', 6, '6 5'],
  ['both empty, where nobody knows a bound', '', '', null, null],
  ['both older than the history', 3, 3, null, null],
  ['both older than the history, with a bound', 3, 3, 5, '5 5'],
];

test('settleEpochs recreates a lost epoch only if it is safe to do so', () => {
  for (const [name, accepted, current, acceptedMax, wanted] of ROWS) {
    const damage = accepted === '' || current === '' ? 'empty' : null;
    const found = { accepted: accepted || null, current: current || null, damage };
    const settled = settleEpochs(found, makeZxid(LAST, 3), acceptedMax);
    const text = typeof settled === 'string' ? null : textOf(settled);
    assert.equal(text, wanted, `${name}: ${JSON.stringify(settled)}`);
  }
});

test('settleEpochs starts at 0 and stops at the maximum epoch', () => {
  const none = { accepted: null, current: null, damage: null };
  assert.deepEqual(settleEpochs(none, ZXID_NONE, null), { accepted: 0, current: 0 });
  const lost = { accepted: null, current: EPOCH_MAX - 1, damage: null };
  const settled = settleEpochs(lost, makeZxid(EPOCH_MAX - 1, 1), null);
  assert.deepEqual(settled, { accepted: EPOCH_MAX, current: EPOCH_MAX - 1 });
});

function textOf({ accepted, current }: SettledEpochs): string {
  return `${accepted} ${current}`;
}
