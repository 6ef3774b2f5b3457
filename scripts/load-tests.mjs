/**
 * Loads the test files of one process between two marks, which are tests themselves. The runner
 * ends a process as soon as it has no test left, so the first mark waits for files that register
 * tests after an `await`. The last mark shows test-report.mjs that the process did not exit early.
 */

import { test } from 'node:test';

export const FIRST_MARK = 'the files are loaded';
export const LAST_MARK = 'all tests have run';

export function load(urls) {
  const loaded = Promise.resolve().then(async () => {
    for (const url of urls) await import(url);
    test(LAST_MARK, () => undefined);
  });
  test(FIRST_MARK, () => loaded);
}
