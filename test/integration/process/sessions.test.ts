/** Tests local sessions and read-only mode on three Zabra processes. */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { connect } from '@zabra/client';
import { TestEnsemble } from './ensemble.ts';
import { drillLocalSessions } from './local-sessions.test-kit.ts';
import { drillReadOnly } from './read-only.test-kit.ts';
import { waitFor } from './wait-for.ts';

const THREE = ['zabra', 'zabra', 'zabra'] as const;

describe('three servers', { concurrency: 1 }, () => {
  it('do not replicate local sessions', () => drillLocalSessions(THREE));

  it('serve reads without a quorum', () => drillReadOnly(THREE));

  it('keep a local session when their leader stops, unlike Apache', async () => {
    const extra = ['localSessionsEnabled=true', 'zabra.keepClientsMs=0'];
    const ensemble = await TestEnsemble.create({ kinds: THREE, tickTimeMs: 1000, extra });
    let failed = true;
    try {
      await ensemble.start();
      const leader = await ensemble.leader();
      const [follower] = ensemble.servers.filter((server) => server !== leader);
      await using zk = await connect(`127.0.0.1:${follower?.clientPort}`);
      const { sessionId } = zk;
      // Listen instead of polling: the next leader may be serving within milliseconds.
      const states: string[] = [];
      zk.onState((state) => void states.push(state));
      await leader.end('SIGKILL');
      await waitFor('its server again', 20_000, () => states.at(-1) === 'CONNECTED');
      assert.deepEqual(new Set(states), new Set(['CONNECTING', 'CONNECTED']));
      assert.equal(zk.sessionId, sessionId);
      await zk.create('/with-the-next-leader');
      failed = false;
    } finally {
      await ensemble.end(failed);
    }
  });
});
