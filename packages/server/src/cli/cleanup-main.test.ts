/** Tests `bin/zkCleanup.sh`: the files that it deletes, its output and its errors. */

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { makeDirectory, SCRIPTS } from '../host/program.test-kit.ts';

const GOLDEN = path.resolve(SCRIPTS, '../test/golden/apache-3.8.0/split-dirs');

let root = '';
beforeEach(() => {
  root = makeDirectory();
});
afterEach(() => fs.rmSync(root, { recursive: true }));

function cleanup(...args: readonly string[]): ReturnType<typeof spawnSync> {
  return spawnSync(path.join(SCRIPTS, 'zkCleanup.sh'), args, {
    cwd: root,
    encoding: 'utf8',
    env: { ...process.env, ZOOCFGDIR: root, TZ: 'UTC' },
  });
}

/** Writes an identical snapshot at each zxid, and a log file that begins before each. */
function fill(zxids: readonly string[]): void {
  const found = fs.readdirSync(GOLDEN, { recursive: true }).map(String);
  const snapshot = found.find((name) => /snapshot\.[0-9a-f]+$/.test(name)) ?? '';
  assert.notEqual(snapshot, '', 'the golden directory has a snapshot');
  for (const directory of ['data', 'logs']) {
    fs.mkdirSync(path.join(root, directory, 'version-2'), { recursive: true });
  }
  for (const zxid of zxids) {
    const to = path.join(root, 'data', 'version-2', `snapshot.${zxid}`);
    fs.copyFileSync(path.join(GOLDEN, snapshot), to);
    fs.writeFileSync(path.join(root, 'logs', 'version-2', `log.${zxid}`), '');
  }
  const config = `dataDir=${root}/data\ndataLogDir=${root}/logs\nclientPort=1\n`;
  fs.writeFileSync(path.join(root, 'zoo.cfg'), config);
}

function left(): readonly string[] {
  const names = (name: string) => fs.readdirSync(path.join(root, name, 'version-2'));
  return [...names('data'), ...names('logs')].toSorted();
}

describe('zkCleanup.sh', () => {
  it('deletes and prints the files to purge in the directories of zoo.cfg', () => {
    fill(['1', '2', '3', '4', '5']);
    const { status, stdout, stderr } = cleanup('-n', '3');
    assert.deepEqual([status, stderr], [0, '']);
    const kept = ['3', '4', '5'].flatMap((zxid) => [`log.${zxid}`, `snapshot.${zxid}`]);
    assert.deepEqual(left(), kept.toSorted());
    const lines = String(stdout).trimEnd().split('\n');
    assert.equal(lines.length, 4);
    const date = '\\w{3} \\w{3} \\d\\d \\d\\d:\\d\\d:\\d\\d UTC \\d{4}';
    const file = path.join(root, 'data', 'version-2', 'snapshot.1');
    assert.match(lines[0] ?? '', new RegExp(`^Removing file: ${date}\t${file}$`));
  });

  it('keeps the newest complete snapshot, and deletes nothing if there is none', () => {
    const damage = (zxid: string): void => {
      const file = path.join(root, 'data', 'version-2', `snapshot.${zxid}`);
      const bytes = fs.readFileSync(file);
      bytes[40] = (bytes[40] as number) ^ 1;
      fs.writeFileSync(file, bytes);
    };
    fill(['1', '2', '3', '4', '5']);
    for (const zxid of ['3', '4', '5']) damage(zxid);
    assert.match(String(cleanup('-n', '3').stderr), /"snapshot.5" is damaged/);
    const kept = ['2', '3', '4', '5'].flatMap((zxid) => [`log.${zxid}`, `snapshot.${zxid}`]);
    assert.deepEqual(left(), kept.toSorted());
    damage('2');
    const { status, stderr } = cleanup('-n', '3');
    assert.equal(status, 1);
    assert.match(String(stderr), /no snapshot is intact, so nothing was removed/);
    assert.deepEqual(left(), kept.toSorted());
  });

  it('takes the directories from its arguments', () => {
    fill(['1', '2', '3', '4']);
    fs.rmSync(path.join(root, 'zoo.cfg'));
    const { status } = cleanup(path.join(root, 'logs'), path.join(root, 'data'), '-n', '3');
    assert.equal(status, 0);
    assert.equal(left().length, 6);
  });

  it('accepts a directory whose name looks like an option', () => {
    fill(['1', '2', '3', '4']);
    fs.renameSync(path.join(root, 'logs'), path.join(root, '-new'));
    assert.equal(cleanup('-new', 'data', '-n', '3').status, 0);
    fs.renameSync(path.join(root, '-new'), path.join(root, 'logs'));
    assert.equal(left().length, 6);
  });

  it('rejects a count below 3, unknown arguments and missing directories', () => {
    fill(['1', '2', '3', '4']);
    for (const args of [[], ['-n'], ['-n', '2'], ['-n', 'x'], ['a', 'b', 'c', '-n', '3']]) {
      const { status, stderr } = cleanup(...args);
      assert.equal(status, 1);
      assert.match(String(stderr), /^Usage:\n/);
    }
    const { status, stderr } = cleanup('/nowhere', '-n', '3');
    assert.equal(status, 1);
    assert.match(String(stderr), /^Cannot clean up "\/nowhere" and "\/nowhere": ENOENT/);
    assert.equal(left().length, 8);
  });
});
