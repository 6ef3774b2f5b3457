/** Tests the forms of `myid` that people and editors produce. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { describe, it } from 'node:test';
import { ConfigError } from './config-error.ts';
import { missingMyid, readMyid } from './myid-file.ts';
import { directory, useDirectory } from './zoo-cfg.test-kit.ts';

useDirectory();

const READ: readonly (readonly [name: string, bytes: string | Buffer, id: number])[] = [
  ['a number alone', '3', 3],
  ['a line of Unix', '3\n', 3],
  ['a line of Windows', '3\r\n', 3],
  ['blanks around the number', '\t3 \n', 3],
  ['a byte-order mark', '\ufeff3\r\n', 3],
  ['further lines', '3\nthe third\n', 3],
  ['a sign', '+3\n', 3],
];

const REFUSED: readonly (readonly [name: string, bytes: string | Buffer, says: RegExp])[] = [
  ['an empty file', '', /myid": its first line is empty, expected the id of this server$/],
  ['an empty first line', '\n3\n', /its first line is empty/],
  ['a word', 'zk-3\n', /"zk-3" is not a number/],
  ['the output of PowerShell', Buffer.from('\ufeff3\r\n', 'utf16le'), /it is UTF-16/],
  ['zeros that a crash left', Buffer.alloc(2), /it contains NUL bytes/],
];

describe('readMyid', () => {
  for (const [name, bytes, id] of READ) {
    it(`reads ${name}`, () => {
      fs.writeFileSync(path.join(directory(), 'myid'), bytes);
      assert.equal(readMyid(directory()), id);
    });
  }

  for (const [name, bytes, says] of REFUSED) {
    it(`refuses ${name}`, () => {
      fs.writeFileSync(path.join(directory(), 'myid'), bytes);
      assert.throws(
        () => readMyid(directory()),
        (error) => error instanceof ConfigError && says.test(error.message),
      );
    });
  }

  it('finds no ID without a file, and does not accept a directory', () => {
    assert.equal(readMyid(directory()), null);
    assert.match(missingMyid(directory()), /myid" is missing/);
    fs.mkdirSync(path.join(directory(), 'myid'));
    assert.equal(readMyid(directory()), null);
    assert.match(missingMyid(directory()), /myid" is not a file/);
  });
});
