/**
 * Prints `--force` if a source has changed since the last build began, but is not newer than its
 * output: after `mv` or `cp -p`, or when it was saved during that build. The compiler compares only
 * modification times, and would keep stale code. With `--built`, records the end of a build.
 */

import { existsSync, mkdirSync, readdirSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import process from 'node:process';

const FOLDER = 'packages/server/dist';
/** Their names keep them out of the package. */
const [RUNNING, BEGAN, ENDED] = ['running', 'began', 'ended'].map((name) =>
  join(FOLDER, `build-${name}.tsbuildinfo`),
);
const SOURCES = ['packages', 'test', 'bench'];

function hasMoved(folder, beganMs, endedMs) {
  return readdirSync(folder, { withFileTypes: true }).some((entry) => {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) {
      return !/^(?:dist|older|node_modules)$/.test(entry.name) && hasMoved(path, beganMs, endedMs);
    }
    if (!entry.isFile() || !/\.(?:tsx?|json)$/.test(entry.name)) return false;
    const { mtimeMs, ctimeMs } = statSync(path);
    return mtimeMs <= endedMs && ctimeMs > beganMs;
  });
}

const timeOf = (stamp) => statSync(stamp, { throwIfNoEntry: false })?.mtimeMs ?? Infinity;

if (process.argv[2] === '--built') {
  // Another build may have begun and ended meanwhile.
  if (existsSync(RUNNING)) renameSync(RUNNING, BEGAN);
  writeFileSync(ENDED, '');
} else {
  const [beganMs, endedMs] = [timeOf(BEGAN), timeOf(ENDED)];
  mkdirSync(FOLDER, { recursive: true });
  writeFileSync(RUNNING, '');
  if (SOURCES.some((folder) => hasMoved(folder, beganMs, endedMs))) console.log('--force');
}
