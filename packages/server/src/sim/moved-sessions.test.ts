/**
 * A client leaves a server unnoticed, the leadership moves, and the client's delayed requests then
 * reach the old server. They must not take effect after the client's later requests. The checker of
 * per-session write order verifies this.
 */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ErrorCode, errorName } from '@zabra/protocol';
import { createRequest, Drill } from './drill.test-kit.ts';
import { sendWord } from './operator.ts';
import { CLIENT_PORT } from './world/member-config.ts';
import type { Plan } from './world/plan.ts';

/** The first client of a drill. */
const CLIENT_HOST = '10.0.1.1';
/** Time for all members to take their new roles after a leadership transfer. */
const SETTLED_MS = 300;

interface Move {
  readonly name: string;
  readonly plan: Partial<Plan>;
  /** The servers that the client moves between, given the leader after the transfer. */
  readonly way: (leader: number) => readonly [from: number, to: number];
}

const AT_FOLLOWERS: Partial<Plan> = { voterCount: 2, observerCount: 2, hasObserverMasters: true };

const MOVES: readonly Move[] = [
  { name: 'one follower to another', plan: {}, way: () => [1, 3] },
  {
    name: 'one observer of a follower to another of them',
    plan: AT_FOLLOWERS,
    way: () => [3, 4],
  },
  { name: 'an observer to its follower', plan: AT_FOLLOWERS, way: (leader) => [3, 3 - leader] },
  { name: 'an observer to the leader', plan: AT_FOLLOWERS, way: (leader) => [3, leader] },
  { name: 'a follower to its observer', plan: AT_FOLLOWERS, way: (leader) => [3 - leader, 3] },
];

function handOver(drill: Drill): void {
  const leader = drill.leader();
  sendWord(drill.net, drill.server(leader).host, CLIENT_PORT, 'ydld');
  drill.waitFor('another leader', () => ![-1, leader].includes(drill.leader()));
  drill.run(SETTLED_MS);
  drill.settle();
}

describe('a session that has moved during a leadership transfer', () => {
  for (const { name, plan, way } of MOVES) {
    it(`from ${name} is no longer served by the first server`, () => {
      const drill = new Drill(plan);
      drill.start();
      drill.settle();
      drill.run(SETTLED_MS);
      const { voterCount = 3 } = plan;
      // The largest sid that does not lead.
      const next = drill.leader() === voterCount ? voterCount - 1 : voterCount;
      const [from, to] = way(next);
      const [left, taken] = [drill.server(from).host, drill.server(to).host];
      const answers: string[] = [];
      drill.net.block(CLIENT_HOST, taken);
      const client = drill.client([from, to], ({ path, code }) => {
        answers.push(`${path} ${errorName(code)}`);
      });
      client.submit(createRequest('/first', 'x'));
      drill.waitFor('the first write', () => answers.length === 1);
      handOver(drill);
      assert.equal(drill.leader(), next);
      // From here on, the client's requests to its old server are delayed.
      drill.net.unblock(CLIENT_HOST, taken);
      drill.net.block(CLIENT_HOST, left);
      client.submit(createRequest('/late', 'x'));
      drill.waitFor('the loss of the connection', () => answers.length === 2);
      client.submit(createRequest('/since', 'x'));
      drill.waitFor('the write elsewhere', () => answers.length === 3);
      handOver(drill);
      drill.net.unblock(CLIENT_HOST, left);
      drill.run(SETTLED_MS);
      drill.settle();
      assert.deepEqual(answers, [
        `/first ${errorName(ErrorCode.OK)}`,
        `/late ${errorName(ErrorCode.CONNECTIONLOSS)}`,
        `/since ${errorName(ErrorCode.OK)}`,
      ]);
      assert.equal(drill.read(to, '/late'), null);
      assert.equal(drill.read(to, '/since'), 'x');
    });
  }
});
