/**
 * Tests TLS and SASL on the observer master port, in every combination of Zabra and Apache. The
 * first case uses only Apache servers and is the baseline.
 */

import { describe, it } from 'node:test';
import { drillSecuredMasters, MASTER_SECURITY } from '../process/observer-masters.test-kit.ts';
import { sampled } from '../process/sampled.ts';

const APACHE = 'apache-3.9.5';
const ROWS = [
  ['Apache observes at followers of its own', [APACHE, APACHE, APACHE, APACHE]],
  ['Apache observes at followers of ours', ['zabra', 'zabra', 'zabra', APACHE]],
  ["we observe at Apache's followers", [APACHE, APACHE, APACHE, 'zabra']],
] as const;

describe('secured observers connected to followers', { concurrency: 1 }, () => {
  for (const [index, [name, kinds]] of ROWS.entries()) {
    for (const [security, lines] of sampled(MASTER_SECURITY, index)) {
      it(`${name} over ${security}`, async () => {
        await drillSecuredMasters(kinds, lines);
      });
    }
  }
});
