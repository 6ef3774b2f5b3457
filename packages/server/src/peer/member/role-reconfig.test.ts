/**
 * Tests how a reconfiguration affects the role and ports of a member, and how a leader executes it
 * (quorum-protocol.md 15.5).
 */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  JuteReader,
  OpCode,
  PacketType,
  readGetDataResponse,
  SID_NONE,
  utf8Decode,
} from '@zabra/protocol';
import type { PeerConfig } from '../api/peer-config.ts';
import {
  change,
  followerOf,
  ON,
  ONE,
  reconfig,
  sidBytes,
  stored,
  THREE,
  TWO,
  textOf,
  z,
} from '../ensemble-change.test-kit.ts';
import { forwardCreate, hello, joinLate, lead } from '../ensemble-script.test-kit.ts';
import type { FixtureClient } from '../fixture-client.test-kit.ts';
import type { FixtureLink } from '../fixture-link.test-kit.ts';
import { ledBy2, MemberFixture } from '../member-fixture.test-kit.ts';

const { PROPOSAL, COMMITANDACTIVATE, ACK } = PacketType;

/** A client with a session, which takes the first transaction of the epoch. */
function connected(fixture: MemberFixture, ...links: readonly FixtureLink[]): FixtureClient {
  const client = fixture.connect();
  client.greet({});
  fixture.run();
  for (const link of links) link.say(ACK, z(1, 1));
  fixture.run();
  assert.notEqual(client.response(), null);
  return client;
}

function request(client: FixtureClient, joining: string | null, leaving: string | null): void {
  client.request(1, OpCode.reconfig, (w) => {
    w.string(joining);
    w.string(leaving);
    w.string(null);
    w.number(-1);
  });
}

describe('a change of roles', () => {
  it('makes the designated member lead without an election', () => {
    const [fixture, link] = followerOf();
    fixture.voter = () => null;
    change(fixture, link, 3, ONE, THREE);
    assert.equal(link.closed, 'by us');
    assert.equal(fixture.peer.status().role, 'leader');
    assert.ok(fixture.ports.has('quorum:2888'));
    const follower = hello(fixture, 1, 1);
    assert.equal(follower.heard().at(-1), 'LEADERINFO 200000000');
  });

  it('makes learners wait for the new leader if its disk is slow', () => {
    const [fixture, link] = followerOf();
    fixture.voter = () => null;
    fixture.disk.isLogStuck = true;
    change(fixture, link, 3, ONE, THREE);
    assert.equal(fixture.peer.status().phase, 'settling');
    const follower = hello(fixture, 1, 1);
    fixture.pass(5000);
    assert.equal(follower.closed, '');
    fixture.disk.isLogStuck = false;
    fixture.run();
    assert.equal(follower.heard().at(-1), 'LEADERINFO 200000000');
  });

  it('makes a member follow the designated leader without an election', () => {
    const [fixture, link] = followerOf();
    fixture.voter = () => null;
    change(fixture, link, 1, ONE, THREE);
    assert.equal(link.closed, 'by us');
    assert.deepEqual(
      [fixture.peer.status().role, fixture.peer.status().leaderSid],
      ['follower', 1],
    );
    assert.deepEqual(fixture.link.heard(), ['FOLLOWERINFO 100000000']);
  });

  it('turns a follower into an observer of the same leader', () => {
    const [fixture, link] = followerOf();
    fixture.voter = () => null;
    change(fixture, link, 2, ONE, TWO, THREE.replace('participant', 'observer'));
    assert.equal(fixture.peer.status().role, 'observer');
    assert.deepEqual(fixture.link.heard(), ['OBSERVERINFO 100000000']);
  });

  it('keeps a removed member connected as a non-voting follower', () => {
    const [fixture, link] = followerOf();
    change(fixture, link, 2, ONE, TWO);
    assert.deepEqual([fixture.peer.status().role, link.closed], ['follower', '']);
    link.say(PROPOSAL, z(1, 2), reconfig(z(1, 2), ONE, TWO));
    fixture.run();
    assert.equal(link.heard().at(-1), 'ACK 100000002');
    fixture.voter = () => null;
    fixture.hangUp(link);
    const told: number[] = [];
    fixture.voter = (sid, heard) => {
      told.push(sid);
      return heard.leader === SID_NONE ? ledBy2(1)(sid, heard) : null;
    };
    fixture.until(() => fixture.peer.status().leaderSid === 2);
    assert.ok(!told.includes(3));
  });

  it('starts an election if the designated member does not lead', () => {
    const [fixture, link] = followerOf();
    fixture.voter = () => null;
    change(fixture, link, 1, ONE, THREE);
    fixture.hangUp(fixture.link);
    fixture.until(() => fixture.peer.status().role === 'looking', 30_000);
    assert.equal(fixture.peer.status().configVersion, z(1, 1));
  });
});

describe('a change of ports', () => {
  it('moves the client port and keeps the connections of the old one', () => {
    const [fixture, link] = followerOf();
    assert.ok(fixture.ports.has('client:2181'));
    const client = fixture.connect();
    client.greet({});
    fixture.run();
    change(fixture, link, 2, ONE, TWO, `${THREE};0.0.0.0:2199`);
    assert.deepEqual(
      [fixture.ports.has('client:2181'), fixture.ports.has('client:2199')],
      [false, true],
    );
    assert.equal(client.closed, '');
    fixture.peer.onListenFailed('client', '0.0.0.0', 2199, 'EADDRINUSE');
    fixture.ports.delete('client:2199');
    fixture.run();
    assert.equal(fixture.exit, null, 'a server without that port is still of use');
    fixture.pass(1100);
    assert.ok(fixture.ports.has('client:2199'), 'it is tried again');
  });

  it('moves the election port', () => {
    const [fixture, link] = followerOf();
    change(fixture, link, 2, ONE, TWO, THREE.replace('3888', '3999'));
    const open = ['election:3888', 'election:3999'].map((name) => fixture.ports.has(name));
    assert.deepEqual(open, [false, true]);
    assert.equal(fixture.peer.status().role, 'follower');
  });
});

describe('a leader that is asked to change the ensemble', () => {
  /** Server 3 leads epoch 1, with server 1 as its follower. */
  function leader(changes: Partial<PeerConfig> = {}): [MemberFixture, FixtureLink] {
    const fixture = new MemberFixture({ ...ON, ...changes });
    const link = lead(fixture, 0, 0);
    link.heard();
    return [fixture, link];
  }

  it('derives the version of an unversioned configuration from its epoch', () => {
    const [fixture] = leader();
    assert.deepEqual(stored(fixture), ['proposed 100000000', 'committed 100000000']);
    assert.equal(fixture.peer.status().configVersion, z(1, 0));
  });

  it('replies with the new configuration once both quorums have acknowledged it', () => {
    const [fixture, link] = leader();
    const client = connected(fixture, link);
    request(client, null, '2');
    fixture.run();
    assert.deepEqual(client.replies(), []);
    link.say(ACK, z(1, 2));
    fixture.run();
    const [reply] = client.replies();
    assert.equal(reply?.err, 'OK');
    const body = reply?.body ?? new Uint8Array(0);
    const { data } = readGetDataResponse(new JuteReader().reset(body, 0, body.length));
    const text = utf8Decode(data ?? body, 0, data?.length ?? 0);
    assert.equal(text, textOf(z(1, 2), ONE, THREE));
    assert.equal(fixture.peer.status().configVersion, z(1, 2));
    assert.equal(fixture.peer.status().role, 'leader');
  });

  it('refuses a change that lacks a quorum, or while another is in progress', () => {
    const [fixture, link] = leader();
    const client = connected(fixture, link);
    request(client, 'server.4=h4:1:2:participant;5,server.5=h5:1:2:participant;5', null);
    fixture.run();
    link.say(ACK, z(1, 2));
    fixture.run();
    assert.equal(client.replies()[0]?.err, 'NEWCONFIGNOQUORUM');
    request(client, null, '2');
    request(client, null, '1');
    fixture.run();
    link.say(ACK, z(1, 3));
    link.say(ACK, z(1, 4));
    fixture.run();
    const errs = client.replies().map(({ err }) => err);
    assert.deepEqual(errs, ['OK', 'RECONFIGINPROGRESS']);
    const refusals = fixture.says().filter((line) => line.startsWith('Refusing a '));
    assert.match(refusals[0] ?? '', /new voters \(1, 2, 3, 4, 5\) are connected/);
    assert.match(refusals[1] ?? '', /another reconfiguration is in progress/);
  });

  it('designates a successor if it is removed, replies to the client, and follows', () => {
    const [fixture, link] = leader();
    const second = joinLate(fixture, 2);
    const client = connected(fixture, link, second);
    request(client, null, '3');
    fixture.run();
    for (const one of [link, second]) {
      one.heard();
      one.say(ACK, z(1, 2));
    }
    fixture.run();
    assert.equal(client.replies()[0]?.err, 'OK');
    const { type, data } = link.packets().at(-1) ?? assert.fail('It says nothing');
    assert.equal(type, COMMITANDACTIVATE);
    const named = new JuteReader().reset(data ?? sidBytes(0), 0, 8).number();
    assert.ok(named === 1 || named === 2);
    fixture.voter = () => null;
    for (const one of [link, second]) fixture.hangUp(one);
    fixture.until(() => fixture.peer.status().role === 'follower');
    assert.equal(fixture.peer.status().leaderSid, named);
    assert.deepEqual(fixture.link.heard(), ['FOLLOWERINFO 100000000']);
    assert.ok(!fixture.ports.has('quorum:2888'));
  });

  it('proposes nothing more once it has stepped down', () => {
    const [fixture, link] = leader();
    const second = joinLate(fixture, 2);
    const client = connected(fixture, link, second);
    request(client, null, '3');
    fixture.run();
    for (const one of [link, second]) one.say(ACK, z(1, 2));
    fixture.run();
    link.heard();
    forwardCreate(link, '/late');
    fixture.run();
    assert.deepEqual(link.heard(), []);
    fixture.pass(3000);
    assert.notEqual(fixture.peer.status().role, 'leader');
  });
});
