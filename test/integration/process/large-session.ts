/** A session with many ephemerals expires, and the ensemble keeps its leader and followers. */

import assert from 'node:assert/strict';
import { connect } from '@zabra/client';
import type { TestEnsemble } from './ensemble.ts';
import { askSrvr } from './four-letter-word.ts';
import { waitFor } from './wait-for.ts';

/** Small enough that creating a batch is not itself a large operation. */
const BATCH = 100;
const BATCHES_IN_FLIGHT = 10;

/** The ensemble's `maxSessionTimeout` decides how long this takes. */
export async function expireLargeSession(ensemble: TestEnsemble, count: number): Promise<void> {
  const leader = await ensemble.leader();
  const epoch = async () => (await askSrvr(leader.clientPort, 'Zxid'))?.slice(0, -8);
  const epochBefore = await epoch();
  const owner = await connect(`127.0.0.1:${leader.clientPort}`);
  try {
    await owner.create('/large', null);
    const fill = async (_: unknown, lane: number): Promise<void> => {
      for (let first = lane * BATCH; first < count; first += BATCH * BATCHES_IN_FLIGHT) {
        const paths = Array.from({ length: BATCH }, (__, n) => `/large/ephemeral-${first + n}`);
        await owner.multi(paths.map((path) => ({ op: 'create', path, ephemeral: true })));
      }
    };
    await Promise.all(Array.from({ length: BATCHES_IN_FLIGHT }, fill));
  } finally {
    owner.abandon();
  }
  assert.ok(Number(await askSrvr(leader.clientPort, 'Node count')) > count);
  const logged = ensemble.servers.map((server) => server.log().length);
  for (const { clientPort } of ensemble.servers) {
    await waitFor(`the ephemerals to go on port ${clientPort}`, 90_000, async () => {
      const nodes = await askSrvr(clientPort, 'Node count');
      return nodes !== null && Number(nodes) < BATCH ? true : null;
    });
  }
  // The next write carries a digest that every member checks.
  const client = await connect(ensemble.connectString);
  await client.delete('/large').finally(() => client.close());
  for (const [index, server] of ensemble.servers.entries()) {
    const log = server.log().slice(logged[index]);
    assert.doesNotMatch(log, /sent nothing for|No longer following|LOOKING|Digests are not/);
  }
  assert.equal(await epoch(), epochBefore);
}
