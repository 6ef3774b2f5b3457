/**
 * Records the commit and the time in a package that is about to be packed, for `zabra version`:
 *
 *   stamp-package.mjs FOLDER
 */

import { spawnSync } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import process from 'node:process';

const root = join(import.meta.dirname, '..');
// Sources without a history may be inside another project's repository.
const head = existsSync(join(root, '.git'))
  ? spawnSync('git', ['rev-parse', 'HEAD'], { cwd: root, encoding: 'utf8' }).stdout
  : process.env.npm_package_resolved;
const [gitHead] = /[0-9a-f]{40}$/m.exec(head ?? '') ?? [];
const stamp = { gitHead, built: new Date().toISOString() };
writeFileSync(join(process.argv[2], 'stamp.json'), `${JSON.stringify(stamp)}\n`);
