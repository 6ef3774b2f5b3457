/**
 * Runs the compiled tests of one folder of sources, or of one file, with node:test:
 *
 *   run-tests.mjs SOURCE-FOLDER COMPILED-FOLDER [FILES-AT-ONCE [MINUTES-A-FILE]]
 *
 * The last line is `N passed, N failed`.
 */

import process from 'node:process';
import { endRun, runTestFiles, testFilesIn } from './test-files.mjs';

const [, , sources, compiled, atOnce = '2', minutes = '5'] = process.argv;
if (sources === undefined || compiled === undefined) {
  console.error('Cannot run tests: expected SOURCE-FOLDER COMPILED-FOLDER');
  process.exit(2);
}

const files = testFilesIn(sources, compiled);
endRun(await runTestFiles(files, Number(atOnce), Number(minutes)));
