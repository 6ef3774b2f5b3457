/**
 * Loaded into each file of tests by test-report.mjs. Node 20 warns that `mock.timers` of its own
 * test runner is experimental; later versions do not. Every other warning is printed, and fails
 * .ci/run.
 */

import process from 'node:process';

const emitWarning = process.emitWarning;
process.emitWarning = (warning, ...rest) => {
  if (!String(warning).startsWith('The MockTimers API'))
    emitWarning.call(process, warning, ...rest);
};
