/** Tests the parsing and validation of locations. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import os from 'node:os';
import process from 'node:process';
import { it } from 'node:test';
import { checkOutputName, parsePlace } from './place.ts';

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
  ['.', '', '.', '/'],
];

for (const [text, servers, file, path] of ROWS) {
  it(`"${text}" is ${path} of ${servers || file}`, () => {
    assert.deepEqual(parsePlace(text), { servers, file, path });
  });
}

for (const text of ['', 'zk1:2181/a//b', 'zk1:2181/a/../b', 'http://zk1:8080/']) {
  it(`"${text}" is rejected, and the error names it`, () => {
    assert.throws(() => parsePlace(text), {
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
  assert.throws(() => parsePlace('zk1:2181'), /both an address and a file/);
  for (const name of ['./zk1:2181', 'at-10:00']) assert.equal(parsePlace(name).file, name);
  for (const name of ['zk2:2181', 'zoo.cfg', 'a.snapshot']) {
    assert.throws(() => checkOutputName(name, false), /Cannot write/);
  }
  checkOutputName('a.snapshot', true);
  fs.mkdirSync('archive');
  fs.writeFileSync('zabra.archived', '');
  assert.throws(() => checkOutputName('archive/1/snapshot.5', true), /archive of a schedule/);
});
