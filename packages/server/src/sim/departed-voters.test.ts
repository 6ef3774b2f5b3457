/** An elected leader loses its only follower before its term has begun. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { Drill } from './drill.test-kit.ts';
import { QUORUM_PORT } from './world/member-config.ts';

const [FOLLOWER, LEADER] = [2, 3];
const SYNC_MS = 500;
/** Far less than initLimit. */
const WATCHED_MS = 3000;

/** Returns whether the leader goes back to the election after `disturb`. */
function looksAgain(disturb: (drill: Drill) => void): boolean {
  const drill = new Drill({ tickTimeMs: 2000 });
  drill.start(FOLLOWER, LEADER);
  const status = () => drill.server(LEADER).machine?.status();
  drill.setSyncTime(FOLLOWER, SYNC_MS);
  drill.waitFor('a link to the leader', () => quorumLinks(drill).length > 0);
  drill.run(SYNC_MS / 5);
  assert.deepEqual([status()?.role, status()?.serving], ['leader', false]);
  drill.forget();
  disturb(drill);
  drill.run(WATCHED_MS);
  return drill.countOf(LEADER, /LOOKING$/) > 0;
}

function quorumLinks({ net }: Drill) {
  return [...net.connections].filter(({ acceptor }) => acceptor.port === QUORUM_PORT);
}

it('returns to the election as soon as the follower has started another', () => {
  const cutLinks = (drill: Drill): void => {
    for (const link of quorumLinks(drill)) link.cut(0, 0);
  };
  assert.equal(looksAgain(cutLinks), true);
});

it('waits for a follower that is only slow', () => {
  assert.equal(
    looksAgain(() => undefined),
    false,
  );
});
