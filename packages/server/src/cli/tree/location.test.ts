/** Tests the parsing and validation of locations. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import os from 'node:os';
import process from 'node:process';
import { it } from 'node:test';
import { gzipSync } from 'node:zlib';
import { checkOutputName } from './output-name.ts';
import { parseLocation, locationOfFile } from './location.ts';

const ROWS: readonly (readonly [text: string, servers: string, file: string, path: string])[] = [
  ['zk1:2181/app', 'zk1:2181', '', '/app'],
  ['zk1:2181,zk2:2181/app/x', 'zk1:2181,zk2:2181', '', '/app/x'],
  ['zk1:2181', 'zk1:2181', '', '/'],
  ['zk1:2181/', 'zk1:2181', '', '/'],
  ['zk1:2181/app/', 'zk1:2181', '', '/app'],
  ['[::1]:2181/app', '[::1]:2181', '', '/app'],
  ['/app', '127.0.0.1:2181', '', '/app'],
  ['/', '127.0.0.1:2181', '', '/'],
  ['backup.yaml:/app', '', 'backup.yaml', '/app'],
  ['/var/backup/a b.yaml:/', '', '/var/backup/a b.yaml', '/'],
  ['./backup.yaml', '', './backup.yaml', '/'],
  ['../backups', '', '../backups', '/'],
  ['missing.yaml', '', 'missing.yaml', '/'],
  ['./backups/:/app/', '', './backups/', '/app'],
  ['./backup.yaml:/a/:/b', '', './backup.yaml', '/a/:/b'],
  ['zk1:2181/a/:/b', 'zk1:2181', '', '/a/:/b'],
  ['/:/b', '127.0.0.1:2181', '', '/:/b'],
  ['.', '', '.', '/'],
];

for (const [text, servers, file, path] of ROWS) {
  it(`"${text}" is ${path} of ${servers || file}`, () => {
    assert.deepEqual(parseLocation(text), { servers, file, path });
  });
}

for (const text of ['', 'zk1:2181/a//b', 'zk1:2181/a/../b', 'http://zk1:8080/']) {
  it(`"${text}" is rejected, and the error names it`, () => {
    assert.throws(() => parseLocation(text), {
      message: new RegExp(`^Cannot use the location "${text}": `),
    });
  });
}

it('rejects a location that is both an address and a file, and unsafe output files', (t) => {
  const [before, directory] = [process.cwd(), fs.mkdtempSync(`${os.tmpdir()}/zabra-`)];
  t.after(() => {
    process.chdir(before);
    fs.rmSync(directory, { recursive: true });
  });
  process.chdir(directory);
  for (const name of ['zk1:2181', 'at-10:00', 'zoo.cfg', 'a.snapshot']) fs.writeFileSync(name, '');
  assert.throws(() => parseLocation('zk1:2181'), /both an address and a file/);
  for (const name of ['./zk1:2181', 'at-10:00']) assert.equal(parseLocation(name).file, name);
  for (const name of ['zk2:2181', 'zoo.cfg', 'a.snapshot']) {
    assert.throws(() => checkOutputName(name, false), /Cannot write/);
  }
  checkOutputName('a.snapshot', true);
  const contents = {
    a: 'ZKSN',
    'a.gz': gzipSync('ZKSN'),
    'b.gz': 'ZKSN',
    'log.1': 'ZKLG',
    myid: '1',
  };
  for (const [name, content] of Object.entries(contents)) {
    fs.writeFileSync(name, content);
    assert.throws(() => checkOutputName(name, false), /the file exists/);
  }
  checkOutputName('a.gz', true);
  checkOutputName('at-10:00', false);
  fs.mkdirSync('version-2');
  fs.symlinkSync('version-2', 'link');
  for (const mark of ['log.1', 'snapshot.0', 'currentEpoch', 'zabra.holder']) {
    checkOutputName('version-2', true);
    fs.writeFileSync(`version-2/${mark}`, '');
    for (const name of ['version-2', 'link/', 'link/snapshot.ff', 'version-2/snapshot.ff.gz']) {
      assert.throws(() => checkOutputName(name, true), /a server would read/);
    }
    fs.rmSync(`version-2/${mark}`);
  }
  // Permissions do not restrict root, so the errors are simulated.
  for (const [method, name] of [
    ['openSync', 'a'],
    ['readdirSync', 'version-2'],
  ] as const) {
    const { mock } = t.mock.method(fs, method, () => assert.fail('EACCES'));
    assert.throws(() => checkOutputName(name, true), /cannot check .*EACCES/);
    checkOutputName('.', true);
    mock.restore();
  }
  fs.mkdirSync('archive');
  for (const file of ['archive/', './archive/', `${directory}/archive/`]) {
    assert.deepEqual(parseLocation(locationOfFile(file)), { servers: '', file, path: '/' });
    assert.deepEqual(parseLocation(`${file}:/app`), { servers: '', file, path: '/app' });
  }
  for (const file of ['missing/', `${directory}/missing/`, 'zk2:2181/app']) {
    assert.throws(() => locationOfFile(file), /no such file/);
  }
  fs.writeFileSync('zabra.archived', '');
  assert.throws(() => checkOutputName('archive/1/snapshot.5', true), /archive of a schedule/);
});
