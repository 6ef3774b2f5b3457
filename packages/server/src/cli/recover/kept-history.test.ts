/**
 * Tests extracting a superseded history as a data directory, from either of the two directories.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import test from 'node:test';
import { keptName } from '../../log/file-names.ts';
import { copyKeptHistories } from './data-copy.ts';

test('copyKeptHistories copies each replaced history to a separate directory', () => {
  const home = fs.mkdtempSync(path.join(os.tmpdir(), 'zabra-kept-'));
  try {
    const [snap, log, to] = ['snap', 'log', 'to'].map((name) => path.join(home, name)) as [
      string,
      string,
      string,
    ];
    for (const directory of [snap, log]) fs.mkdirSync(directory);
    assert.throws(() => copyKeptHistories({ snap, log }, to), /There is no old data to export/);
    fs.writeFileSync(path.join(snap, 'snapshot.0'), 'present');
    fs.writeFileSync(path.join(snap, keptName(0x1f, 'snapshot.0')), 'old');
    fs.writeFileSync(path.join(log, keptName(0x1f, 'log.1')), 'log');
    fs.writeFileSync(path.join(snap, keptName(0x2a, 'snapshot.9')), 'older');
    const text = copyKeptHistories({ snap, log }, to);
    assert.match(text, /until-1f\n[^]*until-2a\n|until-2a\n[^]*until-1f\n/);
    const one = path.join(to, 'until-1f', 'version-2');
    assert.deepEqual(fs.readdirSync(one).toSorted(), ['log.1', 'snapshot.0']);
    assert.equal(fs.readFileSync(path.join(one, 'snapshot.0'), 'utf8'), 'old');
    assert.ok(fs.existsSync(path.join(to, 'until-2a', 'version-2', 'snapshot.9')));
  } finally {
    fs.rmSync(home, { recursive: true });
  }
});
