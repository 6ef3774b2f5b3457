/**
 * Loads the test files of one process between two marks. The runner ends a process as soon as it
 * has nothing left to run, so the first mark waits for files that register tests after an `await`.
 * The last mark shows test-report.mjs that the process did not exit early. The marks are empty
 * suites, because a test would trigger the files' `beforeEach` and `afterEach` hooks.
 */

import process from 'node:process';
import { describe } from 'node:test';

export const FIRST_MARK = 'the files are loaded';
export const LAST_MARK = 'all tests have run';

async function importAll(urls) {
  for (const url of urls) await import(url);
  describe(LAST_MARK, () => undefined);
}

export function load(urls) {
  // Stack traces then name the sources. Whole suites do without, because loading takes longer.
  if (process.env.ZABRA_SOURCE_MAPS === '1') process.setSourceMapsEnabled(true);
  // Started outside the mark, so that the files' tests do not become its children.
  const loaded = importAll(urls);
  describe(FIRST_MARK, () => loaded);
}
