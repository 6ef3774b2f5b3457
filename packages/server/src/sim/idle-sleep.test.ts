/** Tests when members sleep. The timing simulation checks that sleeping delays nothing. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { TURN_INTERVAL_MS } from '../peer/api/ready.ts';
import type { Peer } from '../peer/peer.ts';
import { Drill } from './drill.test-kit.ts';

const PING_MS = 250;

/** Three voters with the default timeouts, or one, and a client that only pings. */
function idleDrill(voterCount = 3): Drill {
  const drill = new Drill({ voterCount, tickTimeMs: 2000, failureDetectionMs: 1500 });
  drill.start();
  drill.settle();
  drill.client([1], () => {}, { sessionTimeoutMs: 6000 });
  drill.run(5000);
  return drill;
}

/** The time for which the server planned to wait after each of its turns. */
function sleepsOf(drill: Drill, sid: number, ms: number): number[] {
  const peer = drill.server(sid).machine as Peer;
  const sleeps: number[] = [];
  peer.endTurn = () => {
    Object.getPrototypeOf(peer).endTurn.call(peer);
    sleeps.push(peer.ready.sleepMs);
  };
  drill.run(ms);
  Reflect.deleteProperty(peer, 'endTurn');
  return sleeps;
}

function isAwake(sleeps: readonly number[]): boolean {
  return sleeps.length > 0 && sleeps.every((ms) => ms === TURN_INTERVAL_MS);
}

for (const voterCount of [1, 3]) {
  it(`${voterCount} idle servers take a few turns for each PING, and count no pauses`, () => {
    const drill = idleDrill(voterCount);
    for (const { sid, machine } of drill.ensemble.servers) {
      const sleeps = sleepsOf(drill, sid, 40 * PING_MS);
      assert.ok(sleeps.length >= 40 && sleeps.length <= 40 * 4, `${sleeps.length} turns`);
      assert.ok(Math.max(...sleeps) <= 1.5 * PING_MS);
      assert.equal(machine?.metrics().find(({ key }) => key === 'pause')?.value, 0);
    }
  });
}

it('every member stays awake for a while after a write', () => {
  const drill = idleDrill();
  for (const sid of [1, 2, 3]) {
    drill.run(2000);
    assert.ok(drill.write(drill.leader(), 1, `/for-${sid}`));
    assert.ok(isAwake(sleepsOf(drill, sid, 300)));
  }
});

it('a follower is awake before it would suspect a silent leader', () => {
  const drill = idleDrill();
  const leader = drill.leader();
  drill.server(leader).pause(1_400_000);
  drill.run(1.5 * PING_MS + 5);
  assert.ok(isAwake(sleepsOf(drill, (leader % 3) + 1, 900)));
});

it('a leader is awake before its lease is too old for replies', () => {
  const drill = idleDrill();
  const leader = drill.leader();
  for (const sid of [1, 2, 3]) if (sid !== leader) drill.server(sid).pause(2_000_000);
  drill.run(3 * PING_MS + 5);
  assert.ok(isAwake(sleepsOf(drill, leader, 900)));
});
