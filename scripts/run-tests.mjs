/**
 * Runs the compiled tests of the given sources, starting them in the order given:
 *
 *   run-tests.mjs [--jobs N] [--minutes N] [--one-in N] PATH...
 *     [--sample PATH...] [--except PATH...]
 *
 * A path is a test file, a folder, or `folder/*` for a folder without its subfolders. `--jobs` is
 * the number of processes at a time, and `--minutes` the deadline of each. Of the other files at
 * the paths after `--sample`, one in N (8) runs, chosen by ZABRA_SAMPLE_SEED. No test is ever
 * retried. The last line is `N passed, N failed`.
 */

import { availableParallelism } from 'node:os';
import process from 'node:process';
import { parseArgs } from 'node:util';
import { sampleOf, testFilesIn, withEntryFiles } from './test-files.mjs';
import { runAndReport } from './test-report.mjs';

const args = process.argv.slice(2);
const filesAfter = (flag) => {
  return args.includes(flag) ? args.splice(args.indexOf(flag)).slice(1).flatMap(testFilesIn) : [];
};
const excepted = filesAfter('--except');
const candidates = filesAfter('--sample');
const { values, positionals } = parseArgs({
  args,
  allowPositionals: true,
  options: {
    // More processes than cores, because tests of sockets and files spend much time waiting.
    jobs: { type: 'string', default: String(availableParallelism() + 2) },
    minutes: { type: 'string', default: '10' },
    'one-in': { type: 'string', default: '8' },
  },
});
if (positionals.length === 0) {
  console.error('Cannot run tests: expected a test file or a folder, such as test/local/tidy');
  process.exit(2);
}

const always = positionals.flatMap(testFilesIn);
const others = candidates.filter((file) => !always.includes(file) && !excepted.includes(file));
const sample = sampleOf(others, process.env.ZABRA_SAMPLE_SEED, values['one-in']);
if (others.length > 0) console.log(`sample: ${sample.length} of ${others.length} files`);
const sources = new Set([...always.filter((file) => !excepted.includes(file)), ...sample]);
const { passed, failed } = await withEntryFiles([...sources], (entries) => {
  return runAndReport(entries, Number(values.jobs), Number(values.minutes));
});
console.log(`${passed} passed, ${failed} failed`);
process.exitCode = failed === 0 && passed > 0 ? 0 : 1;
