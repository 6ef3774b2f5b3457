/**
 * Runs compiled test files with node:test. Every `x.test.ts` must have an `x.test.js`; a compiled
 * test without a source is stale and is not run. Failures, slow tests and slow files are printed as
 * they occur. A test that is skipped, marked as to do or cancelled counts as failed, so that none
 * is omitted silently.
 */

import { existsSync, readdirSync } from 'node:fs';
import { join, relative } from 'node:path';
import process from 'node:process';
import { run } from 'node:test';

/** A test that takes longer than this is reported as slow. */
const SLOW_SECONDS = 5;
/** A file is reported as slow if it exceeds this elapsed time or the CPU time below. */
const SLOW_FILE_SECONDS = 10;
const SLOW_FILE_PROCESSOR_SECONDS = 2;
/** The runner's own summary, which ours replaces. */
const SUMMARY = /^(?:tests|suites|pass|fail|cancelled|skipped|todo|duration_ms) [\d.]+$/;
/** Matches the line that time-taken.mjs prints when a test file exits. */
const TAKEN = /took ([\d.]+) s, ([\d.]+) s\n/;
const TIMER = new URL('time-taken.mjs', import.meta.url).href;
const QUIET = new URL('quiet-mock-timers.mjs', import.meta.url).href;

/** The compiled files of a source file, a folder, or `folder/*`: a folder without subfolders. */
export function testFilesIn(sources, compiled) {
  if (sources.endsWith('.test.ts')) return [compiled];
  const [folder, target] = [sources, compiled].map((path) => path.replace(/\/\*$/, ''));
  return readdirSync(folder, { recursive: folder === sources })
    .filter((name) => name.endsWith('.test.ts') && !name.includes('node_modules'))
    .toSorted()
    .map((name) => join(target, name.replace(/\.ts$/, '.js')));
}

/**
 * Collects the results per file. The runner reports files sequentially, but each event names the
 * module that defines the test, which may be a shared test kit. Results are therefore attributed to
 * the next file that ends.
 */
class Results {
  #passed = 0;
  #failures = [];

  constructor(files) {
    this.byFile = new Map(files.map((file) => [file, { passed: 0, failures: [] }]));
  }

  pass() {
    this.#passed++;
  }

  fail({ name, file = name, line = 0 }, reason) {
    const text = `${name} (${relative(process.cwd(), file)}:${line})\n${reason}\n`;
    console.log(`not ok ${text}`);
    this.#failures.push(text);
    // A file that was killed or could not be loaded fails as a whole.
    if (name === file) this.endFile(file);
  }

  endFile(path) {
    const result = this.byFile.get(relative(process.cwd(), path));
    if (result === undefined) return;
    result.passed += this.#passed;
    result.failures.push(...this.#failures);
    this.#passed = 0;
    this.#failures = [];
  }
}

/** Runs `atOnce` files at a time. Returns the pass count and the failures of each file. */
export async function runTestFiles(files, atOnce, minutes) {
  // A nested runner would otherwise write its parent's protocol instead of our report.
  delete process.env.NODE_TEST_CONTEXT;
  const imports = `--import=${QUIET} --import=${TIMER}`;
  process.env.NODE_OPTIONS = `${process.env.NODE_OPTIONS ?? ''} ${imports}`;
  const results = new Results(files);
  const there = files.filter((file) => existsSync(file));
  for (const file of files) {
    if (!there.includes(file))
      results.fail({ name: join(process.cwd(), file) }, 'it was not compiled');
  }
  const stream = run({
    files: there.map((file) => join(process.cwd(), file)),
    concurrency: atOnce,
    timeout: minutes * 60_000,
    // A failed test may leak a client, which would keep reconnecting forever.
    forceExit: true,
  });
  stream.on('test:pass', (event) => {
    if (event.details.type === 'suite') return;
    if (event.skip !== undefined || event.todo !== undefined) {
      results.fail(event, 'it was skipped or marked as to do');
      return;
    }
    results.pass();
    const seconds = event.details.duration_ms / 1000;
    if (seconds > SLOW_SECONDS) console.log(`slow: ${seconds.toFixed(1)} s  ${event.name}`);
  });
  stream.on('test:fail', (event) => {
    const error = event.details.error;
    // Do not count a parent test that failed only because of its subtests.
    if (error?.failureType === 'subtestsFailed') return;
    results.fail(event, error?.cause?.stack ?? error?.cause ?? error);
  });
  stream.on('test:diagnostic', ({ message }) => {
    if (!SUMMARY.test(message)) console.log(message);
  });
  stream.on('test:stderr', ({ message }) => process.stderr.write(message));
  stream.on('test:stdout', ({ file, message }) => {
    const [, seconds, processorSeconds] = (TAKEN.exec(message) ?? []).map(Number);
    process.stdout.write(message.replace(TAKEN, ''));
    if (seconds !== undefined) results.endFile(file);
    if (seconds > SLOW_FILE_SECONDS || processorSeconds > SLOW_FILE_PROCESSOR_SECONDS) {
      const name = relative(process.cwd(), file);
      console.log(`file: ${seconds} s, ${processorSeconds} s of CPU  ${name}`);
    }
  });
  stream.resume();
  await new Promise((resolve) => stream.once('end', resolve));
  results.endFile(join(process.cwd(), files.at(-1) ?? ''));
  return results.byFile;
}

/** Prints the summary line and sets the exit code. */
export function endRun(results) {
  let [passed, failed] = [0, 0];
  for (const result of results.values()) {
    passed += result.passed;
    failed += result.failures.length;
  }
  console.log(`${passed} passed, ${failed} failed`);
  process.exitCode = failed === 0 ? 0 : 1;
}
