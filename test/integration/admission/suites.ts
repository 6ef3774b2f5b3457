/**
 * The suites of the admission table, which the tests and the recorder iterate over.
 */

import { ADMIN_PORT } from './admin-port.ts';
import { CLIENT_CERTIFICATES } from './client-certificates.ts';
import { KERBEROS } from './kerberos-suite.ts';
import { MEMBER_CERTIFICATES } from './member-certificates.ts';
import { PASSWORDS } from './passwords-suite.ts';
import type { Suite } from './suite.ts';

export const SUITES: readonly Suite[] = [
  CLIENT_CERTIFICATES,
  MEMBER_CERTIFICATES,
  ADMIN_PORT,
  KERBEROS,
  PASSWORDS,
];
