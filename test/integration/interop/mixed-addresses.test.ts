/**
 * Tests Zabra and Apache servers that connect over IPv6 and with several addresses each. Both must
 * understand the second form of INIT, which lists all addresses.
 */

import { describe, it } from 'node:test';
import type { ServerKind } from '../process/server-process.ts';
import { MixedEnsemble } from './mixed-ensemble.ts';

const SEVERAL = '-Dzookeeper.multiAddress.enabled=true';
/** The feature needs a system property, which Zabra and Apache read from different variables. */
const ENVIRONMENT = { JVMFLAGS: SEVERAL, JAVA_TOOL_OPTIONS: SEVERAL };

const ENSEMBLES: readonly (readonly ServerKind[])[] = [
  ['apache-3.9.5', 'zabra', 'zabra'],
  ['zabra', 'zabra', 'apache-3.10.0'],
];

const HOSTS = {
  'at ::1': ['[::1]'],
  'at two addresses each': ['127.0.0.1', '127.0.0.2'],
} as const;

describe('Zabra and Apache members', { concurrency: 1 }, () => {
  for (const [where, hosts] of Object.entries(HOSTS)) {
    for (const kinds of ENSEMBLES) {
      it(`${where}: ${kinds.join(', ')}`, async () => {
        const options = { kinds, leader: 3, hostsOf: () => hosts, environment: ENVIRONMENT };
        await MixedEnsemble.run(options, async (ensemble) => {
          await ensemble.writeThroughAll();
          const leader = await ensemble.leader();
          await leader.end('SIGKILL');
          await ensemble.writeThrough(await ensemble.leader());
          await ensemble.rejoin(leader, 'DIFF');
          await ensemble.writeThroughAll();
          await ensemble.assertEqual();
        });
      });
    }
  }
});
