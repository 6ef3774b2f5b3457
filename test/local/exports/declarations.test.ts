/** Checks that the package `zabra` ships exactly the declaration files that its exports reach. */

import assert from 'node:assert/strict';
import { execSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { it } from 'node:test';
import { ROOT } from '../../integration/process/server-process.ts';

const FOLDER = `${ROOT}/packages/server`;
const RELATIVE_IMPORT = /(?<=(?:from |import\()['"])\.[^'"]+(?=\.ts['"])/g;

it('the package has the declarations that its exports reach, and no others', () => {
  const read = (path: string) => readFileSync(`${FOLDER}/${path}`, 'utf8');
  const reached = new Set(read('package.json').match(/(?<="types": "\.\/)[^"]+/g));
  assert.notEqual(reached.size, 0);
  for (const path of reached) {
    for (const name of read(path).match(RELATIVE_IMPORT) ?? []) {
      reached.add(posix.join(path, '..', `${name}.d.ts`));
    }
  }
  const command = 'npm pack --dry-run --json --ignore-scripts';
  const listing = execSync(command, { cwd: FOLDER, encoding: 'utf8', stdio: 'pipe' });
  const [{ files }] = JSON.parse(listing) as [{ files: { path: string }[] }];
  const shipped = files.map(({ path }) => path).filter((path) => /^dist\/.*\.d\.ts$/.test(path));
  assert.deepEqual(new Set(shipped), reached);
});
