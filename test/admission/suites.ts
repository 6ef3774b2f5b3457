/**
 * The suites of the admission table, which the tests and the recorder iterate over.
 */

import { KERBEROS } from './kerberos-suite.ts';
import { PASSWORDS } from './passwords-suite.ts';
import type { Suite } from './suite.ts';

export const SUITES: readonly Suite[] = [KERBEROS, PASSWORDS];
