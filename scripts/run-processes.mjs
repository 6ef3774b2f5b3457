/**
 * Runs the compiled tests that start real processes, from directories under `test`:
 *
 *   run-processes.mjs FILES-AT-ONCE MINUTES-A-FILE FOLDER... [--except FILE...]
 *
 * A slow machine can make such a test fail without a bug in the product, so a failed file is
 * retried once at the end, by itself. Files that pass only on the retry are listed with their first
 * failures. If more than three files fail, or with ZABRA_NO_RETRY=1, none is retried. The last line
 * is `N passed, N failed`.
 */

import process from 'node:process';
import { endRun, runTestFiles, testFilesIn } from './test-files.mjs';

const SECOND_TRIES_MAX = process.env.ZABRA_NO_RETRY === '1' ? 0 : 3;

const [, , atOnce, minutes, ...paths] = process.argv;
const exceptAt = paths.includes('--except') ? paths.indexOf('--except') : paths.length;
const folders = paths.slice(0, exceptAt);
if (folders.length === 0) {
  console.error('Cannot run tests: expected FILES-AT-ONCE MINUTES-A-FILE FOLDER...');
  process.exit(2);
}

const compiledFilesIn = (path) => {
  return testFilesIn(path, path.replace(/^test\//, 'test/dist/').replace(/\.ts$/, '.js'));
};
const excepted = paths.slice(exceptAt + 1).flatMap(compiledFilesIn);
const files = folders.flatMap(compiledFilesIn).filter((file) => !excepted.includes(file));
const results = await runTestFiles(files, Number(atOnce), Number(minutes));
const failed = [...results].filter(([, { failures }]) => failures.length > 0);
const onlyLater = [];
if (failed.length <= SECOND_TRIES_MAX) {
  for (const [file, { failures }] of failed) {
    console.log(`retrying by itself: ${file}`);
    const again = (await runTestFiles([file], 1, Number(minutes))).get(file);
    results.set(file, again);
    if (again.failures.length === 0) onlyLater.push([file, failures]);
  }
}
for (const [file, failures] of onlyLater) {
  console.log(`passed only on retry: ${file}; the first run failed with:`);
  console.log(failures.join('\n'));
}
endRun(results);
