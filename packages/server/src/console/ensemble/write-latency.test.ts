/** Tests to which stage the leader's wait for a quorum is attributed. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import type { MemberState } from '../../remote/member-state.ts';
import { latencyOf } from './write-latency.ts';

type Follower = readonly [syncMs: number, tripMs: number];

function statesOf(waitMs: number, followers: readonly Follower[]): MemberState[] {
  const roundTripMs = Object.fromEntries(followers.map(([, tripMs], at) => [at + 2, tripMs]));
  return [2, ...followers.map(([syncMs]) => syncMs)].map((sync, index) => ({
    endpoint: { sid: index + 1, host: 'zk', port: index + 1 },
    presence: 'serving',
    version: null,
    role: index === 0 ? 'leader' : 'follower',
    zxid: 1,
    clientCount: 0,
    watchCount: 0,
    dataBytes: 0,
    diskFreeBytes: null,
    digests: new Map(),
    integrity: null,
    limits: null,
    room: null,
    reason: '',
    timing: {
      stageMs: { queue: 1, sync, quorum: waitMs, apply: 1 },
      delayMs: { sync },
      loadRatio: {},
      size: null,
      roundTripMs: index === 0 ? roundTripMs : {},
    },
  }));
}

const SLOW: Follower = [70, 1];
const FAR: Follower = [2, 70];
const FAST: Follower = [1, 1];
const ROWS: readonly (readonly [name: string, followers: Follower[], syncMs: number])[] = [
  ['both followers have slow disks', [SLOW, SLOW], 69],
  ['both followers are far away', [FAR, FAR], 0],
  ['the only follower has a slow disk', [SLOW], 69],
  ['the quorum does not need the slow disk', [SLOW, FAST], 2],
  ['the quorum of five needs one slow disk', [SLOW, FAST, SLOW, SLOW], 69],
];

for (const [name, followers, syncMs] of ROWS) {
  it(`attributes ${syncMs} of 70 ms to the followers' sync if ${name}`, () => {
    const states = statesOf(70, followers);
    const latency = latencyOf(states[0] as MemberState, states);
    assert.deepEqual(
      [latency?.followerSyncMs, latency?.quorumMs, latency?.totalMs],
      [syncMs, 70 - syncMs, 74],
    );
  });
}
