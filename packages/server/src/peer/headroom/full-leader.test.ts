/** Tests when a leader with a full disk transfers leadership, and to which follower. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { Demand } from '../../ops/demand.ts';
import type { LearnerHandler } from '../../zab/leader/learner-handler.ts';
import { majorityOf } from '../../zab/quorum-verifier.ts';
import { FullLeader } from './full-leader.ts';
import { GIB, HeadroomFixture, MIB } from './headroom-fixture.test-kit.ts';
import { QuorumHeadroom } from './quorum-headroom.ts';

const ROOMY = { refusals: 0, slackBytes: GIB, isNew: true };
const TIGHT = { ...ROOMY, slackBytes: MIB };
const FULL = { ...TIGHT, refusals: Demand.GROWING };
const UNREPORTED = { refusals: 0, slackBytes: 0, isNew: false };

/** The successors that server 1 tries within `seconds`. Its followers have the sids 2 and 3. */
function transfers(freeBytes: number, reports: readonly object[], seconds = 15): number[] {
  const fixture = new HeadroomFixture();
  fixture.setFree(freeBytes);
  const { headroom } = fixture.server;
  const quorum = new QuorumHeadroom(headroom, { sid: 1, verifiers: [majorityOf([1, 2, 3])] });
  const followers = reports.map((report, index) => ({
    sid: index + 2,
    state: 'broadcast',
    headroom: { ...report },
    tellRefusals: () => undefined,
  }));
  quorum.tick(new Map((followers as unknown as LearnerHandler[]).entries()));
  const sids: number[] = [];
  const handOver = (sid: number): null => {
    sids.push(sid);
    return null;
  };
  const leader = new FullLeader({ disk: headroom.disk, quorum, log: () => undefined, handOver });
  for (let second = 0; second < seconds; second++) leader.tick(second * 1000);
  return sids;
}

it('waits ten seconds, and chooses the follower with the most space', () => {
  assert.deepEqual(transfers(100 * MIB, [ROOMY, TIGHT], 9), []);
  assert.deepEqual(transfers(100 * MIB, [ROOMY, TIGHT]), [2]);
  assert.deepEqual(transfers(100 * MIB, [TIGHT, ROOMY], 25), [3, 3]);
});

it('keeps leading if it has space, or if the followers with space are not a quorum', () => {
  assert.deepEqual(transfers(GIB, [ROOMY, ROOMY]), []);
  for (const reports of [[ROOMY], [ROOMY, FULL], [ROOMY, UNREPORTED]]) {
    assert.deepEqual(transfers(100 * MIB, reports), []);
  }
});
