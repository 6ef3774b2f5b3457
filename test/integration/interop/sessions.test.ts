/**
 * Runs the tests of local sessions and read-only mode on Apache's servers, as the reference, and on
 * mixed ensembles with either implementation as the leader.
 */

import { describe, it } from 'node:test';
import { drillLocalSessions } from '../process/local-sessions.test-kit.ts';
import { drillReadOnly } from '../process/read-only.test-kit.ts';
import type { ServerKind } from '../process/server-process.ts';

const APACHE = 'apache-3.9.5';

/** The last server usually leads. The first is the sole survivor in the read-only test. */
const ENSEMBLES: readonly (readonly [ServerKind, ServerKind, ServerKind])[] = [
  [APACHE, APACHE, APACHE],
  [APACHE, APACHE, 'zabra'],
  ['zabra', 'zabra', APACHE],
];

describe('sessions on Zabra and Apache servers', { concurrency: 1 }, () => {
  for (const kinds of ENSEMBLES) {
    it(`${kinds.join(', ')}: local sessions`, () => drillLocalSessions(kinds));
    it(`${kinds.join(', ')}: read-only mode`, () => drillReadOnly(kinds));
  }
});
