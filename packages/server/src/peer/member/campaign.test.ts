/**
 * Elections that involve a voter that has lost its history (ADR 11) or a server of another
 * ensemble.
 */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  JuteWriter,
  makeZxid,
  type Notification,
  PacketType,
  ServerState,
  writeInit,
} from '@zabra/protocol';
import { type SentNotification, say } from '../fixture-voter.test-kit.ts';
import {
  configOf,
  FOUR,
  LINES,
  ON,
  ONE,
  stored,
  THREE,
  TWO,
  textOf,
} from '../ensemble-change.test-kit.ts';
import { follow } from '../ensemble-script.test-kit.ts';
import { MemberFixture, THREE_TEXT } from '../member-fixture.test-kit.ts';

/** Answers a vote with a vote for `leader` in the same round. */
function voteFor(leader: number, counter: number, heard: Notification): Notification | null {
  if (heard.state !== ServerState.LOOKING) return null;
  return { ...heard, leader, zxid: makeZxid(1, counter), peerEpoch: 1, config: THREE_TEXT };
}

describe('a voter that has lost its disk', () => {
  it('votes for no candidate that may lack its data until it has heard from every voter', () => {
    const fixture = new MemberFixture({ emptyNeedsAllVoters: true });
    const votes = new Set<number>();
    // Server 2 is down. It had committed further transactions together with this server.
    fixture.voter = (sid, heard) => {
      votes.add(heard.leader);
      return sid === 1 ? voteFor(1, 5, heard) : null;
    };
    fixture.pass(10_000);
    assert.equal(fixture.peer.status().role, 'looking');
    assert.deepEqual([...votes], [3]);
    fixture.voter = (_sid, heard) => voteFor(2, 9, heard);
    fixture.until(() => fixture.peer.status().role === 'follower');
    assert.equal(fixture.peer.status().leaderSid, 2);
  });

  it('also has no vote if it has accepted an epoch but has no history yet', () => {
    const fixture = new MemberFixture({ emptyNeedsAllVoters: true });
    const link = follow(fixture, 2);
    assert.deepEqual(link.heard(), ['FOLLOWERINFO 0', 'ACKEPOCH 0']);
    link.say(PacketType.SNAP, makeZxid(1, 9));
    fixture.voter = (sid, heard) => (sid === 1 ? voteFor(1, 5, heard) : null);
    fixture.hangUp(link);
    fixture.pass(10_000);
    assert.equal(fixture.peer.status().role, 'looking');
  });
});

/** Connects server `sid` to our election port. Server 9 is in none of our configurations. */
function callIn(
  fixture: MemberFixture,
  said: Partial<SentNotification>,
  sid = 9,
  host = `h${sid}`,
): void {
  const vote = { version: 2, leader: sid, zxid: makeZxid(5, 5), electionEpoch: 1, peerEpoch: 5 };
  const w = new JuteWriter();
  writeInit(w, sid, [{ host, port: 3888 }], false);
  say(w, { ...vote, state: ServerState.LOOKING, config: THREE_TEXT, pendingText: '', ...said });
  fixture.until(() => fixture.peer.status().phase === 'election');
  const { id } = fixture.peer.onLinkOpen('election', '10.0.0.9', 40_000);
  fixture.peer.onLinkBytes(id, w.toBytes(), 0, w.position);
  fixture.run();
}

describe('a server of another ensemble at our election port', () => {
  const NINE = 'server.9=h9:2888:3888:participant';
  const elsewhere = THREE.replace('h3', 'k3');
  const version = makeZxid(5, 0);

  it('does not make this server join that ensemble', () => {
    // Most ensembles number their servers from 1.
    const theirs = LINES.map((line) => line.replace('=h', '=k'));
    for (const lines of [[NINE], [NINE, elsewhere], theirs]) {
      const fixture = new MemberFixture(ON);
      callIn(fixture, { config: textOf(version, ...lines) });
      callIn(fixture, { pendingText: textOf(version, ...lines) });
      assert.deepEqual(stored(fixture), []);
    }
  });

  it('is ignored if its configuration is older than the one that removed this server', () => {
    const fixture = new MemberFixture({ ...ON, configVersionMin: version + 1 });
    callIn(fixture, { config: textOf(version, NINE, THREE) });
    assert.deepEqual(stored(fixture), []);
  });

  it('is accepted if its configuration has this server at the correct address', () => {
    const fixture = new MemberFixture(ON);
    callIn(fixture, { config: textOf(version, NINE, THREE) });
    assert.deepEqual(stored(fixture), ['committed 500000000']);
    const other = new MemberFixture(ON);
    callIn(other, { pendingText: textOf(version, NINE, THREE) });
    assert.deepEqual(stored(other), ['proposed 500000000']);
    // A server that announces a wildcard address is recognized by its port only.
    const wildcard = configOf(0, ONE, THREE.replace('h3', '0.0.0.0'));
    const third = new MemberFixture({ ...ON, ensemble: wildcard });
    callIn(third, { config: textOf(version, NINE, THREE) });
    assert.deepEqual(stored(third), ['committed 500000000']);
  });

  it('is not accepted just because of its sid', () => {
    const ensemble = configOf(0, ...LINES, FOUR);
    for (const [host, wanted] of [
      ['k4', []],
      ['h4', ['committed 500000000', 'proposed 500000001']],
    ] as const) {
      const fixture = new MemberFixture({ ...ON, ensemble });
      callIn(fixture, { config: textOf(version, NINE) }, 4, host);
      callIn(fixture, { pendingText: textOf(version + 1, elsewhere) }, 4, host);
      assert.deepEqual(stored(fixture), wanted);
    }
  });
});

describe('a member at a known address', () => {
  const NINE = 'server.9=h9:2888:3888:participant';

  it('is trusted when it reports a configuration with no known member', () => {
    const version = makeZxid(1, 7);
    const fixture = new MemberFixture(ON);
    fixture.voter = (sid, heard) => {
      const vote = voteFor(sid, 9, heard);
      return vote && { ...vote, pendingText: textOf(version, NINE) };
    };
    fixture.until(() => stored(fixture).length > 0);
    assert.deepEqual(stored(fixture), ['proposed 100000007']);
    const other = new MemberFixture(ON);
    other.voter = (sid, heard) => {
      return sid === 1 ? { ...heard, config: textOf(version, NINE) } : null;
    };
    other.until(() => stored(other).length > 0);
    assert.deepEqual(stored(other), ['committed 100000007']);
  });

  it('is still known after another server reports its previous address', () => {
    const moved = TWO.replace('3888', '3889');
    const fixture = new MemberFixture({ ...ON, ensemble: configOf(0, moved, THREE) });
    callIn(fixture, { config: textOf(makeZxid(1, 1), ...LINES) });
    callIn(fixture, { config: textOf(makeZxid(1, 7), moved) });
    assert.deepEqual(stored(fixture), ['committed 100000001', 'committed 100000007']);
  });
});
