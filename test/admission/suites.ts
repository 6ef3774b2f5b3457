/**
 * The suites of the admission table, which the tests and the recorder iterate over.
 */

import type { Suite } from './suite.ts';

export const SUITES: readonly Suite[] = [];
