/**
 * Elections during an uncommitted reconfiguration: members that logged it advertise it, the others
 * use it to vote, and no member leads under a configuration that it was only told about.
 */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { PacketType, ServerState } from '@zabra/protocol';
import type { PeerConfig } from '../api/peer-config.ts';
import type { Answer, Said } from '../booth.test-kit.ts';
import {
  configOf,
  followerOf,
  LINES,
  ON,
  ONE,
  reconfig,
  stored,
  THREE,
  textOf,
  z,
} from '../ensemble-change.test-kit.ts';
import { MemberFixture } from '../member-fixture.test-kit.ts';

const { LOOKING, FOLLOWING } = ServerState;
const COMMITTED = textOf(z(1, 0), ...LINES);
/** A member of no other configuration, to which server 3 dials. */
const ZERO = 'server.0=h0:2888:3888:participant';
/** Needs both of its voters. */
const PENDING = textOf(z(1, 1), ZERO, THREE);

/** Server 3 of three, whose log is empty. */
function lookingBed(changes: Partial<PeerConfig> = {}): MemberFixture {
  return new MemberFixture({ ...ON, ensemble: configOf(z(1, 0), ...LINES), ...changes });
}

/** The others hold the proposal, and want server 0 to lead. */
function telling(said: Partial<Said> = {}): Answer {
  return (_sid, heard) => {
    if (heard.state !== LOOKING) return null;
    const vote = { ...heard, state: LOOKING, leader: 0, zxid: z(1, 2), peerEpoch: 1 };
    return { ...vote, config: COMMITTED, pendingText: PENDING, ...said };
  };
}

describe('a member that holds a proposed configuration', () => {
  it('advertises it once the reachable members are a quorum of it', () => {
    const [bed, link] = followerOf();
    link.say(PacketType.PROPOSAL, z(1, 1), reconfig(z(1, 1), THREE, ZERO));
    bed.run();
    const told: string[] = [];
    let isZeroThere = false;
    bed.voter = (sid, heard, pendingText) => {
      told.push(pendingText);
      const vote = { ...heard, leader: sid, zxid: 0 };
      return sid === 0 && !isZeroThere ? null : { ...vote, pendingText: '' };
    };
    bed.hangUp(link);
    bed.pass(3000);
    assert.deepEqual(new Set(told), new Set(['']), 'server 0 has not spoken');
    isZeroThere = true;
    bed.until(() => told.at(-1) === PENDING);
    isZeroThere = false;
    bed.pass(8000);
    assert.equal(told.at(-1), '', 'server 0 has fallen silent');
  });
});

describe('a member that a proposed configuration moves', () => {
  it('can be followed at both addresses (seed 319889239830)', () => {
    const [bed, link] = followerOf();
    const moved = THREE.replace('2888', '2889');
    link.say(PacketType.PROPOSAL, z(1, 1), reconfig(z(1, 1), ONE, moved));
    bed.run();
    bed.voter = () => null;
    bed.hangUp(link);
    bed.until(() => bed.ports.has('quorum:2888'));
    assert.ok(bed.ports.has('quorum:2889'), 'who knows it from there alone looks for it there');
  });
});

describe('a member that never received a proposed configuration', () => {
  it('votes for and follows a candidate that can lead only under that configuration', () => {
    const others = [4, 5].map((sid) => `server.${sid}=h${sid}:2888:3888:participant`);
    const weights = [1, 2, 3].map((sid) => `group.${sid}=${sid}\nweight.${sid}=${sid > 1 ? 1 : 0}`);
    const rows: readonly (readonly [string, readonly string[], readonly string[], number])[] = [
      ['a new one, which needs us too (seed 721318)', LINES, [ZERO, THREE], 0],
      ['a new one, with half of six voters (seed 351)', LINES, [ZERO, ...LINES, ...others], 0],
      ['one that had no weight (seed 702901)', [...LINES, ...weights], [ONE], 1],
    ];
    for (const [name, committed, pending, leader] of rows) {
      const bed = lookingBed({ ensemble: configOf(z(1, 0), ...committed) });
      const config = textOf(z(1, 0), ...committed);
      const pendingText = textOf(z(1, 1), ...pending);
      bed.voter = telling({ leader, config, pendingText });
      bed.until(() => bed.peer.status().role === 'follower');
      assert.equal(bed.peer.status().leaderSid, leader, name);
      assert.deepEqual(stored(bed), ['proposed 100000001'], name);
      bed.until(() => bed.quorum.length > 0);
    }
  });

  it('ignores members that are not ahead or not looking, and old configurations', () => {
    const rows: readonly (readonly [string, MemberFixture, Partial<Said>])[] = [
      ['as far as we are', lookingBed(), { zxid: 0, peerEpoch: 0, leader: 1 }],
      ['a follower', lookingBed(), { state: FOLLOWING, leader: 2 }],
      ['no text', lookingBed(), { pendingText: 'server.4' }],
      ['older', lookingBed({ ensemble: configOf(z(1, 5), ...LINES) }), {}],
      ['not enabled', lookingBed({ reconfigEnabled: false }), {}],
    ];
    for (const [name, bed, said] of rows) {
      bed.voter = telling(said);
      bed.pass(3000);
      assert.deepEqual(stored(bed), [], name);
      assert.equal(bed.peer.status().role, 'looking', name);
    }
  });

  it('drops it when no member advertises it any more, and votes for itself again', () => {
    const bed = lookingBed();
    const votes: number[] = [];
    let isTold = true;
    bed.voter = (sid, heard, pendingText) => {
      votes.push(heard.leader);
      assert.equal(pendingText, '', 'it does not pass on what it does not hold');
      return isTold && sid === 1 ? telling({ leader: 1 })(sid, heard) : null;
    };
    bed.until(() => votes.includes(1));
    isTold = false;
    bed.pass(8000);
    assert.deepEqual(stored(bed), ['proposed 100000001', 'withdrawn 100000001']);
    assert.equal(votes.at(-1), 3);
  });

  it('does not use it in the next election if the last one failed', () => {
    const bed = lookingBed();
    const votes: number[] = [];
    bed.voter = (sid, heard) => {
      votes.push(heard.leader);
      return telling()(sid, heard);
    };
    bed.until(() => bed.quorum.length > 0);
    bed.hangUp(bed.link);
    bed.until(() => bed.peer.status().role === 'looking');
    votes.length = 0;
    bed.pass(4000);
    assert.deepEqual([...new Set(votes)], [3]);
    bed.until(() => bed.peer.status().role === 'follower');
    assert.equal(bed.peer.status().leaderSid, 0, 'but not for ever');
  });

  it('never leads under it', () => {
    const bed = lookingBed();
    bed.voter = (sid, heard) => {
      // They have lost what they held, and so begin another round.
      const isTold = bed.configs.length > 0;
      const anew = { ...heard, config: COMMITTED, pendingText: '' };
      return isTold ? { ...anew, leader: 3, zxid: 0, peerEpoch: 0 } : telling()(sid, heard);
    };
    bed.until(() => bed.peer.status().role === 'leader', 20_000);
    assert.deepEqual(stored(bed), ['proposed 100000001', 'withdrawn 100000001']);
  });
});
