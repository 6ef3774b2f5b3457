/** Checks that real servers keep the clients of every member while they replace the leader. */

import assert from 'node:assert/strict';
import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { Authority, CN } from '#server/io/tls/certificates.test-kit.js';
import { ProxiedEnsemble } from '../../integration/chaos/proxied-ensemble.ts';
import { TestEnsemble } from '../../integration/process/ensemble.ts';
import { Audience, type Noticed } from './audience.ts';
import * as faults from './faults.ts';

const ONE_WAY_MS = 60;
const FREEZE_MS = 8000;
/** Above the guaranteed time, to allow for a loaded machine. */
const OUTAGE_MS_MAX = 6000;

/** The holders may be disconnected, because their session is short for these stalls. */
function assertKept(noticed: Noticed, what: string): void {
  const { writersLost, latchesLost, overlapMs } = noticed;
  const nothing = { writersLost: [], latchesLost: [], overlapMs: 0 };
  const told = `${what}: ${JSON.stringify(noticed)}`;
  assert.deepEqual({ writersLost, latchesLost, overlapMs }, nothing, told);
  assert.ok(noticed.outageMs < OUTAGE_MS_MAX, told);
}

function enableTls({ servers, directory }: TestEnsemble): void {
  const authority = new Authority();
  const [trusted, keys] = [join(directory, 'ca.pem'), join(directory, 'member.pem')];
  writeFileSync(trusted, authority.pem);
  writeFileSync(keys, authority.issue({ subject: [[CN, 'member']] }));
  const lines = [
    'sslQuorum=true',
    'ssl.quorum.hostnameVerification=false',
    `ssl.quorum.keyStore.location=${keys}`,
    `ssl.quorum.trustStore.location=${trusted}`,
  ];
  for (const { configFile } of servers) appendFileSync(configFile, `${lines.join('\n')}\n`);
}

describe('no client is disconnected', () => {
  it('if the leader is paused for a few seconds', async () => {
    await faults.withTrials(faults.three('zabra'), async (attempt) => {
      assertKept(await attempt(faults.leaderStopped(2000)), 'a pause of 2 s');
      const outcome = await attempt(faults.leaderStopped(3000));
      assertKept(outcome, 'a pause of 3 s');
      assert.ok(outcome.hadElection);
    });
  });

  it('if only the connections to the leader stall', async () => {
    await faults.withTrials(faults.three('zabra'), async (attempt) => {
      for (let round = 0; round < 3; round++) {
        assertKept(await attempt(faults.quorumPortStalled), `round ${round}`);
      }
    });
  });

  it('if the leader of five distant voters with TLS freezes', async (t) => {
    const proxies = new ProxiedEnsemble();
    await TestEnsemble.run({ kinds: Array(5).fill('zabra') }, async (ensemble) => {
      await proxies.interpose(ensemble);
      enableTls(ensemble);
      // A member that is asked to dial back bypasses its proxy, so the larger sids start later.
      for (const [index, server] of ensemble.servers.entries()) {
        proxies.impair(index + 1, () => ({ sendMs: 0, delayMs: ONE_WAY_MS }));
        server.start();
        await server.waitForLog(/LOOKING/);
      }
      await Promise.all(ensemble.servers.map((server) => server.waitUntilServing(60_000)));
      const leader = await ensemble.leader();
      const audience = await Audience.open(ensemble);
      const noticed = await audience
        .observe(() => faults.stop(leader, FREEZE_MS))
        .finally(() => audience.end());
      t.diagnostic(`no writes for ${Math.round(noticed.outageMs)} ms`);
      assertKept(noticed, 'a freeze');
    }).finally(() => proxies.close());
  });
});
