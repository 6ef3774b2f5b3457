/** Tests which members are removed when a StatefulSet shrinks, and when removal is refused. */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { type MemberState, type MemberStates } from '../../../remote/ensemble-view.ts';
import { without } from '../../../remote/membership/config-edits.ts';
import { checkLeaving, hasQuorumAt, highestZxid } from '../../../remote/membership/quorum-check.ts';
import type { EnsembleConfig } from '../../../zab/ensemble-config.ts';
import { parseEnsembleText } from '../../../zab/ensemble-text.ts';
import { leavingMembers } from './leave-plan.ts';

function configOf(voters: readonly number[], observers: readonly number[] = []): EnsembleConfig {
  const line = (role: string) => (sid: number) => `server.${sid}=h${sid}:1:2:${role};3`;
  const lines = [...voters.map(line('participant')), ...observers.map(line('observer'))];
  const { config, error } = parseEnsembleText([...lines, 'version=0'].join('\n'));
  assert.ok(config !== null, String(error));
  return config;
}

function statesOf(zxids: Readonly<Record<number, number>>): MemberStates {
  const state = (zxid: number): MemberState => {
    return zxid < 0
      ? { mode: null, zxid: 0, reason: 'nobody answers' }
      : { mode: 'follower', zxid, reason: '' };
  };
  return new Map(Object.entries(zxids).map(([sid, zxid]) => [Number(sid), state(zxid)]));
}

describe('leavingMembers', () => {
  const rows: readonly (readonly [number, number, number, readonly number[]])[] = [
    [1, 0, 3, [5, 4]],
    [1, 0, 5, []],
    [1, 0, 9, []],
    [1, 0, 0, [5, 4, 3, 2, 1]],
    [1, 1, 3, [5]],
    [1, 1, 2, [5, 4]],
    [101, 0, 1, [102]],
    [101, 0, 0, [102, 101]],
  ];
  for (const [firstId, firstOrdinal, replicas, wanted] of rows) {
    const set = `the set from ${firstId} on, ordinals from ${firstOrdinal}`;
    it(`of ${set}, at ${replicas} pods: ${wanted.join(' ')}`, () => {
      const size = { firstId, firstOrdinal, replicas };
      const found = leavingMembers(configOf([1, 2, 3, 4, 5], [101, 102]), size);
      assert.deepEqual(
        found.map(({ sid }) => sid),
        wanted,
      );
    });
  }

  it('finds pods with ordinals of 100 or more by their names', () => {
    const lines = [99, 100, 101, 102].map((n) => `server.${n + 1}=zk-${n}.zk:2888:3888`);
    const { config } = parseEnsembleText([...lines, 'server.110=other-0.zk:2888:3888'].join('\n'));
    assert.ok(config !== null);
    const sidsAt = (firstOrdinal: number, replicas: number): number[] =>
      leavingMembers(config, { firstId: 1, firstOrdinal, replicas }).map(({ sid }) => sid);
    assert.deepEqual(sidsAt(99, 1), [103, 102, 101]);
    assert.deepEqual(sidsAt(100, 2), [103]);
    assert.deepEqual(sidsAt(0, 100), []);
  });
});

describe('checkLeaving', () => {
  const rows: readonly (readonly [
    string,
    readonly number[],
    Record<number, number>,
    number,
    RegExp | null,
  ])[] = [
    ['all serve', [1, 2, 3, 4, 5], { 1: 9, 2: 9, 3: 9, 4: 9, 5: 9 }, 5, null],
    ['the one that leaves is down', [1, 2, 3], { 1: 9, 2: 9, 3: -1 }, 3, null],
    ['a majority of the rest serves', [1, 2, 3, 4], { 1: 9, 2: 9, 3: -1, 4: 9 }, 4, null],
    [
      'half of the rest serves',
      [1, 2, 3],
      { 1: 9, 2: -1, 3: 9 },
      3,
      /of the 2 remaining voters, 1 can serve clients, .*server 2: nobody answers/,
    ],
    [
      'too few of the rest',
      [1, 2, 3, 4, 5],
      { 1: 9, 2: -1, 3: -1, 4: 9, 5: 9 },
      5,
      /2 can serve clients, which is not a quorum/,
    ],
    ['it is the last one', [1], { 1: 9 }, 1, /no voter would remain/],
  ];
  for (const [name, voters, zxids, sid, wanted] of rows) {
    it(`${wanted === null ? 'lets it go' : 'refuses'}: ${name}`, () => {
      const { refusal } = checkLeaving(configOf(voters), sid, statesOf(zxids));
      if (wanted === null) assert.equal(refusal, null);
      else assert.match(String(refusal), wanted);
    });
  }

  it('does not count observers', () => {
    const config = configOf([1, 2, 3], [4, 5]);
    const states = statesOf({ 1: 9, 2: -1, 3: 9, 4: 9, 5: 9 });
    assert.match(String(checkLeaving(config, 3, states).refusal), /1 can serve/);
    assert.equal(checkLeaving(config, 5, states).refusal, null);
  });
});

describe('hasQuorumAt', () => {
  it('requires a quorum of the remaining members at the highest zxid', () => {
    const config = configOf([1, 2, 3, 4]);
    const behind = statesOf({ 1: 7, 2: 9, 3: 8, 4: 9 });
    assert.equal(highestZxid(behind), 9);
    assert.equal(hasQuorumAt(without(config, 4), behind, 9), false);
    assert.equal(hasQuorumAt(without(config, 4), statesOf({ 1: 7, 2: 9, 3: 9, 4: 9 }), 9), true);
    assert.equal(hasQuorumAt(without(config, 4), statesOf({ 1: -1, 2: 9, 3: -1, 4: 9 }), 9), false);
  });
});
