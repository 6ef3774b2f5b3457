/**
 * Prints `--force` if a source was put in place since the last build but has an older modification
 * time, as after `mv` or `cp -p`. The compiler compares only those times, and would keep stale
 * code. With `--built`, records the time of a build instead.
 */

import { mkdirSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import process from 'node:process';

const FOLDER = 'packages/server/dist';
/** Its name keeps it out of the package. */
const STAMP = join(FOLDER, 'last-build.tsbuildinfo');
const SOURCES = ['packages', 'test', 'bench'];

function hasMoved(folder, builtMs) {
  return readdirSync(folder, { withFileTypes: true }).some((entry) => {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) {
      return !/^(?:dist|older|node_modules)$/.test(entry.name) && hasMoved(path, builtMs);
    }
    if (!entry.isFile() || !/\.(?:tsx?|json)$/.test(entry.name)) return false;
    const { mtimeMs, ctimeMs } = statSync(path);
    return mtimeMs <= builtMs && ctimeMs > builtMs;
  });
}

if (process.argv[2] === '--built') {
  mkdirSync(FOLDER, { recursive: true });
  writeFileSync(STAMP, '');
} else {
  const builtMs = statSync(STAMP, { throwIfNoEntry: false })?.mtimeMs ?? 0;
  if (builtMs > 0 && SOURCES.some((folder) => hasMoved(folder, builtMs))) console.log('--force');
}
