/** Tests the first line that `zabra status` and the console show during an outage. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import type { Standby } from '../peer/view/standby.ts';
import { standbyText } from './member-standby.ts';
import type { MemberState } from './member-state.ts';
import { outageOf } from './outage.ts';

const ALL = [1, 2, 3];
const ALONE = { connected: [1], hasQuorum: false };

type Member = Partial<Standby> | 'down' | 'unreachable' | 'apache' | 'leader';

function stateOf(member: Member, index: number): MemberState {
  const base = { endpoint: { sid: null, host: `zk${index + 1}`, port: 2181 }, role: null };
  if (typeof member === 'string') {
    const presence = { apache: 'not serving', leader: 'serving' }[member as string] ?? member;
    return {
      ...base,
      presence,
      reason: '',
      role: member === 'leader' ? member : null,
    } as MemberState;
  }
  const facts = { voters: ALL, connected: ALL, hasQuorum: true, isWeighted: false, untrusted: [] };
  const standby: Standby = { cause: 'electing', sid: index + 1, ...facts, ...member };
  const reason = standbyText(standby);
  return { ...base, presence: 'not serving', standby, reason } as MemberState;
}

const CASES: readonly (readonly [string, readonly Member[], RegExp])[] = [
  ['two members are dead', [ALONE, 'down', 'down'], /^No quorum: 1 of 3 .* zk2:2181 or zk3:2181/],
  ['two members hang', [{}, 'unreachable', 'unreachable'], /^No quorum: 1 of 3 members is up/],
  ['one member is named', [ALONE], /^No quorum: 1 of 3 .* server 2 or server 3/],
  ['the survivor is Apache', ['apache', 'down', 'down'], /^No quorum: 1 of 3/],
  ['an observer is up', [ALONE, 'down', 'down', ALONE], /^No quorum: 1 of 3/],
  ['the weights are too low', [{ ...ALONE, isWeighted: true }], /lack the weight/],
  ['the members are cut off', [ALONE, ALONE, ALONE], /cannot reach each other/],
  ['a certificate is wrong', [{ ...ALONE, untrusted: [2] }, ALONE, 'down'], /TLS with server 2/],
  ['a disk is full', [{}, { cause: 'disk' }, 'down'], /zk2:2181 reports: its disk is full/],
  [
    'a member needs a repair',
    [{}, { cause: 'damaged' }, 'down'],
    /zk2:2181 reports: its data is damaged/,
  ],
  ['an election runs', [{}, {}, 'down'], /electing a leader/],
  ['a leader serves', ['leader', {}, 'down'], /^none$/],
];

for (const [name, members, expected] of CASES) {
  it(`names the cause if ${name}`, () => {
    assert.match(outageOf(members.map(stateOf)) ?? 'none', expected);
  });
}
