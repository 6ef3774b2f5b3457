/** Tests which server an observer connects to (quorum-protocol.md 13). */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { Prng } from '@zabra/protocol';
import type { EnsembleConfig } from '../../zab/ensemble-config.ts';
import { parseEnsembleText } from '../../zab/ensemble-text.ts';
import { LearnerMasters } from './learner-masters.ts';
import { Membership } from './membership.ts';

const LINES = [1, 2, 3, 4, 5].map((sid) => `server.${sid}=h${sid}:2888:3888:participant`);

function configOf(lines: readonly string[], version = 0): EnsembleConfig {
  const { config } = parseEnsembleText([...lines, `version=${version}`].join('\n'));
  assert.ok(config !== null);
  return config;
}

const WITH_OBSERVER = [...LINES, 'server.9=h9:2888:3888:observer'];

function mastersOf(membership: Membership, port: number, seed = 1): LearnerMasters {
  return new LearnerMasters(membership, port, new Prng(seed));
}

/** Returns the fields of the next master that the tests compare. */
function nextOf(masters: LearnerMasters, leaderSid: number) {
  const { sid, addresses } = masters.next(leaderSid);
  return { sid, addresses };
}

describe('the master of a learner', () => {
  it('is the leader for a follower, or if there is no observer master port', () => {
    const config = configOf(WITH_OBSERVER);
    for (const [sid, port] of [
      [9, 0],
      [1, 2191],
    ] as const) {
      const masters = mastersOf(new Membership(sid, config, null), port);
      assert.deepEqual(nextOf(masters, 3), { sid: 3, addresses: [{ host: 'h3', port: 2888 }] });
    }
  });

  it('is each voter except the leader in turn, in random order', () => {
    const orders = new Set<string>();
    for (let seed = 1; seed <= 20; seed++) {
      const masters = mastersOf(new Membership(9, configOf(WITH_OBSERVER), null), 2191, seed);
      const drawn = Array.from({ length: 8 }, () => masters.next(3));
      const sids = drawn.map(({ sid }) => sid);
      assert.deepEqual(sids.slice(4), sids.slice(0, 4));
      assert.deepEqual(sids.slice(0, 4).sort(), [1, 2, 4, 5]);
      for (const { sid, addresses } of drawn) {
        assert.deepEqual(addresses, [{ host: `h${sid}`, port: 2191 }]);
      }
      orders.add(sids.slice(0, 4).join());
    }
    assert.ok(orders.size > 5, `${orders.size} orders`);
  });

  it('is the previous master again, unless that server is now the leader', () => {
    const masters = mastersOf(new Membership(9, configOf(WITH_OBSERVER), null), 2191);
    const first = masters.next(3);
    first.onServing();
    assert.equal(masters.next(3).sid, first.sid);
    const second = masters.next(3);
    assert.notEqual(second.sid, first.sid);
    second.onServing();
    assert.notEqual(masters.next(second.sid).sid, second.sid);
  });

  it('is the leader if there is no other voter', () => {
    const config = configOf([...LINES.slice(2, 3), 'server.9=h9:2888:3888:observer']);
    const masters = mastersOf(new Membership(9, config, null), 2191);
    assert.equal(masters.next(3).sid, 3);
    assert.deepEqual(masters.next(3).addresses, [{ host: 'h3', port: 2888 }]);
  });

  it('is a member of the current configuration', () => {
    const membership = new Membership(9, configOf(WITH_OBSERVER), null);
    const masters = mastersOf(membership, 2191);
    masters.next(3);
    membership.commit(configOf([...LINES.slice(1, 3), 'server.9=h9:2888:3888:observer'], 7));
    assert.deepEqual([masters.next(3).sid, masters.next(3).sid], [2, 2]);
  });
});
