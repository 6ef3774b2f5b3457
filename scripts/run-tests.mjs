/**
 * Runs the compiled tests of the given sources, starting them in the order given. It does not
 * build, so people call it through `npm test -- PATH`. No test is ever retried. The last line is
 * `N passed, N failed`.
 */

import { availableParallelism } from 'node:os';
import process from 'node:process';
import { parseArgs } from 'node:util';
import { sampleOf, withEntryFiles } from './test-files.mjs';
import { testFilesIn, UsageError } from './test-paths.mjs';
import { runAndReport } from './test-report.mjs';

const USAGE = `Usage: npm test -- PATH... [OPTION...] [--sample PATH...] [--except PATH...]

A PATH is a test, a source file with a test beside it, or a folder.

  --name PATTERN    regular expression for the name of a test or of its suite
  --jobs N          number of processes at a time
  --minutes N       deadline of each process (10)
  --sample PATH...  further files, of which ZABRA_SAMPLE_SEED chooses one in N
  --one-in N        that N (8)
  --except PATH...  files to leave out`;

function parse(args) {
  const options = {
    name: { type: 'string' },
    // More processes than cores, because tests of sockets and files spend much time waiting.
    jobs: { type: 'string', default: String(availableParallelism() + 2) },
    minutes: { type: 'string', default: '10' },
    'one-in': { type: 'string', default: '8' },
  };
  try {
    const { values, positionals } = parseArgs({ args, allowPositionals: true, options });
    for (const name of ['jobs', 'minutes', 'one-in']) {
      if (/^[1-9]\d*$/.test(values[name])) continue;
      throw new Error(`--${name} is "${values[name]}", expected a count`);
    }
    if (positionals.length === 0) throw new Error('a test file or a folder is missing');
    const pattern = values.name === undefined ? null : new RegExp(values.name, 'i');
    return { ...values, pattern, paths: positionals };
  } catch (error) {
    throw new UsageError(`${error.message.split('. To specify')[0]}\n\n${USAGE}`);
  }
}

async function main(args) {
  const filesAfter = (flag) => {
    return args.includes(flag) ? args.splice(args.indexOf(flag)).slice(1).flatMap(testFilesIn) : [];
  };
  const excepted = filesAfter('--except');
  const candidates = filesAfter('--sample');
  const options = parse(args);
  const always = options.paths.flatMap(testFilesIn);
  const others = candidates.filter((file) => !always.includes(file) && !excepted.includes(file));
  const sample = sampleOf(others, process.env.ZABRA_SAMPLE_SEED, Number(options['one-in']));
  if (others.length > 0) console.log(`sample: ${sample.length} of ${others.length} files`);
  const sources = new Set([...always.filter((file) => !excepted.includes(file)), ...sample]);
  const { passed, failed } = await withEntryFiles([...sources], (entries) => {
    return runAndReport(entries, Number(options.jobs), Number(options.minutes), options.pattern);
  });
  if (options.pattern !== null && passed + failed === 0) {
    console.log(`No test there has a name that matches "${options.name}"`);
  }
  console.log(`${passed} passed, ${failed} failed`);
  return failed === 0 && passed > 0 ? 0 : 1;
}

if (process.argv.includes('--help')) {
  console.log(USAGE);
} else {
  process.exitCode = await main(process.argv.slice(2)).catch((error) => {
    if (!(error instanceof UsageError)) throw error;
    console.error(`Cannot run tests: ${error.message}`);
    return 2;
  });
}
