/** Tests that the doctor predicts whether the server can create its missing data directories. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { orElse } from '../../config/attempt.ts';
import { dataDirectories, openDataDirectories } from '../../config/data-directories.ts';
import { codesOf, DoctorFixture } from './doctor.test-kit.ts';

let fixture: DoctorFixture;
const at = (name: string): string => path.resolve(fixture.root, name);

beforeEach(() => {
  fixture = new DoctorFixture(null);
  fixture.write('file', '');
  fs.symlinkSync('unmounted/volume', at('dangling'));
  fs.symlinkSync('loop', at('loop'));
});
afterEach(() => fixture.dispose());

type Row = readonly [why: string, dataDir: string, dataLogDir: string, starts: boolean];

const ROWS: readonly Row[] = [
  ['several missing levels', 'a/b/c', 'a/d', true],
  ['a file as dataDir', 'file', 'file', false],
  ['a file above dataDir', 'file/a/b', 'log', false],
  ['a file above dataLogDir', 'data', 'file/a', false],
  ['a dangling link', 'dangling', 'log', false],
  ['a loop of links', 'loop/a', 'log', false],
  ['a name that is too long', 'x'.repeat(300), 'log', false],
  ...(process.platform === 'linux' ? [['a path in /proc', '/proc/a', 'log', false] as const] : []),
];

describe('O6: the doctor agrees with the server about', () => {
  for (const [why, dataDir, dataLogDir, starts] of ROWS) {
    it(why, async () => {
      fixture.write(
        'zoo.cfg',
        `clientPort=0\ndataDir=${at(dataDir)}\ndataLogDir=${at(dataLogDir)}`,
      );
      const report = await fixture.examine();
      assert.equal(codesOf(report).includes('DATA-UNCREATABLE'), !starts);
      assert.equal(report.findings.verdict === 'blockers', !starts);
      const directories = dataDirectories(at(dataDir), at(dataLogDir));
      const open = (): boolean => {
        openDataDirectories(directories, true);
        return true;
      };
      assert.equal(orElse(false, open), starts);
    });
  }

  it('datadir.autocreate=false', async () => {
    fixture.configure('clientPort=0', 'datadir.autocreate=false');
    assert.deepEqual(codesOf(await fixture.examine()), ['DATA-MISSING', 'DATA-UNCREATABLE']);
  });

  it('a parent that this user cannot write', () => {
    fs.chmodSync(fixture.root, 0o555);
    const module = JSON.stringify(import.meta.resolve('../../config/make-directory.js'));
    // access(2) checks the real user, which a process cannot take back.
    const script = `import { whyUncreatable } from ${module};
      if (process.getuid() === 0) process.setuid(65534);
      console.log(whyUncreatable(${JSON.stringify(at('a/version-2'))}));`;
    const reason = execFileSync(process.execPath, ['--input-type=module', '-e', script]);
    fs.chmodSync(fixture.root, 0o700);
    assert.match(String(reason), /^EACCES/);
  });
});
