/** Counts the round trips of a write through a follower, and what waits for the leader (ADR 50). */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorCode } from '@zabra/protocol';
import { createRequest, Drill } from './drill.test-kit.ts';
import { HEALTHY_NET, type Plan } from './world/plan.ts';

const HOP_MS = 20;
/** Allows for syncs and turns, but not for a wait until the next timer. */
const SLACK_US = 8000;

/** Returns the round trips between members that the second write of a follower's client takes. */
function roundTrips(plan: Partial<Plan>, leaderSyncMs = 1): number {
  const latency = { latencyUsMin: HOP_MS * 1000, latencyUsMax: HOP_MS * 1000, splitOneIn: 0 };
  const drill = new Drill({ net: { ...HEALTHY_NET, ...latency }, ...plan });
  drill.start();
  drill.settle();
  const leader = drill.leader();
  drill.setSyncTime(leader, leaderSyncMs);
  const repliedUs: number[] = [];
  const client = drill.client([leader === 1 ? 2 : 1], ({ code }) => {
    assert.equal(code, ErrorCode.OK);
    repliedUs.push(drill.clock.nowUs);
  });
  client.submit(createRequest('/first', ''));
  drill.waitFor('the first write', () => repliedUs.length === 1);
  drill.run(4 * leaderSyncMs);
  const sentUs = drill.clock.nowUs;
  client.submit(createRequest('/second', ''));
  drill.waitFor('the second write', () => repliedUs.length === 2);
  // One round trip is the client's own.
  return Math.ceil(((repliedUs[1] as number) - sentUs - SLACK_US) / (2000 * HOP_MS)) - 1;
}

test('a write through a follower takes one round trip with three voters', () => {
  assert.equal(roundTrips({}), 1);
});

test('it takes two if the follower needs more than the leader for a quorum', () => {
  assert.equal(roundTrips({ voterCount: 5 }), 2);
});

test('it takes two with Apache members', () => {
  assert.equal(roundTrips({ undeclared: [1, 2, 3] }), 2);
});

test('the followers do not wait for a leader with a slow disk', () => {
  assert.equal(roundTrips({}, 10 * HOP_MS), 2);
});
