/** Tests which principals are members. The admission table repeats this over real connections. */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { memberRefusal } from './member-principals.ts';

const PRINCIPALS = {
  services: [
    { primary: 'zk', host: 'zk1', realm: 'A' },
    { primary: 'learner', host: 'zk1', realm: 'C' },
  ],
  listed: ['shared@A', 'other/far@B'],
};
const HOSTS = ['zk1', 'ZK2'];

describe('memberRefusal', () => {
  for (const name of ['zk/zk1@A', 'zk/zk2@A', 'zk/ZK2@A', 'learner/zk2@C', ...PRINCIPALS.listed]) {
    it(`admits ${name}`, () => assert.equal(memberRefusal(name, PRINCIPALS, HOSTS), null));
  }

  for (const [names, reason] of [
    [['alice@A', 'zk@A', 'zk1@A', 'zk@zk1', 'zk/zk1', 'zk/zk1/x@A', 'a@zk1@A', ''], /the form/],
    [['zk/zk3@A', 'zk/ZK1@A', 'zk/zk1.@A', 'zk/@A', 'other/far@A'], /host of a member/],
    [['HTTP/zk1@A', 'zk/zk1@B', 'zk/zk1@a', 'learner/zk1@A'], /service and realm/],
  ] as const) {
    for (const name of names) {
      it(`refuses "${name}"`, () => {
        assert.match(memberRefusal(name, PRINCIPALS, HOSTS) ?? '', reason);
      });
    }
  }
});
