/** A follower rejoins, and no write follows that it could acknowledge. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { DamageDrill } from './damage-drill.test-kit.ts';
import { sendWord } from './operator.ts';
import { CLIENT_PORT } from './world/member-config.ts';

const PLANS = {
  DIFF: { commitLogCount: 500 },
  SNAP: { commitLogCount: 2, snapshotSizeFactor: -1 },
} as const;
/** Longer than any session of the drill, and than syncLimit. */
const QUIET_MS = 30_000;

for (const [kind, plan] of Object.entries(PLANS)) {
  it(`a follower that rejoins a quiet ensemble by ${kind} stays, and can take over`, () => {
    const drill = new DamageDrill(plan);
    const leader = drill.leader();
    const follower = drill.sids.find((sid) => sid !== leader) as number;
    drill.server(follower).kill();
    drill.writeSome();
    drill.run(QUIET_MS);
    drill.forget();
    drill.start(follower);
    drill.settle();
    assert.ok(drill.hasSaid(follower, `by ${kind}`));
    drill.run(100);
    const zxid = drill.peer(leader).status().lastLoggedZxid;
    drill.run(QUIET_MS);
    assert.equal(drill.peer(leader).status().lastLoggedZxid, zxid);
    assert.equal(drill.countOf(follower, /Serving clients/), 1);
    sendWord(drill.net, drill.server(follower).host, CLIENT_PORT, 'rqld');
    drill.run(500);
    assert.equal(drill.leader(), follower);
  });
}
