/**
 * A follower's clients: what is forwarded, how the leader's answers are handled, and what happens
 * when the role ends (quorum-protocol.md 9 to 11).
 */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { int64Hex, makeZxid, OpCode, PacketType, packetName } from '@zabra/protocol';
import { finish, follow } from '../ensemble-script.test-kit.ts';
import { eventsOf } from '../fixture-client.test-kit.ts';
import { FollowerFixture } from '../follower-fixture.test-kit.ts';

describe('a client of a follower', () => {
  it('has a session when the leader has committed it', () => {
    const fixture = new FollowerFixture();
    const client = fixture.fixture.connect();
    client.greet({});
    assert.deepEqual(fixture.heard(), ['REQUEST createSession']);
    assert.equal(client.response(), null);
    fixture.order();
    const session = client.response();
    assert.equal((session?.sessionHi ?? 0) >>> 24, 3);
    assert.deepEqual(fixture.touches(), [
      `${int64Hex(session?.sessionHi ?? 0, session?.sessionLo ?? 0)} 10000`,
    ]);
  });

  it('reads immediately, and gets replies to its writes when they are committed', () => {
    const fixture = new FollowerFixture();
    const { client } = fixture.client();
    client.create(1, '/a');
    client.getData(2, '/a');
    assert.deepEqual(fixture.heard(), ['REQUEST create']);
    assert.deepEqual(client.xids(), []);
    fixture.order();
    assert.deepEqual(
      client.replies().map(({ xid, err }) => [xid, err]),
      [
        [1, 'OK'],
        [2, 'OK'],
      ],
    );
    client.getData(3, '/a', true);
    fixture.fixture.run();
    assert.deepEqual(client.xids(), [3]);
    // Another client makes a change.
    const entry = fixture.history.create('/a/b');
    fixture.link.say(PacketType.PROPOSAL, fixture.history.zxid, entry);
    fixture.link.say(PacketType.COMMIT, fixture.history.zxid);
    fixture.fixture.run();
    assert.deepEqual(client.replies(), []);
    client.setData(4, '/a', Uint8Array.of(1));
    fixture.order();
    const replies = client.replies();
    assert.deepEqual(eventsOf(replies), ['3 /a']);
    assert.deepEqual(
      replies.map(({ xid }) => xid),
      [-1, 4],
    );
  });

  it('gets the reply to a sync after all earlier commits', () => {
    const fixture = new FollowerFixture();
    const { client } = fixture.client();
    client.request(1, OpCode.sync, (w) => w.string('/'));
    client.getData(2, '/late');
    assert.deepEqual(fixture.heard(), ['REQUEST sync']);
    const entry = fixture.history.create('/late');
    fixture.link.say(PacketType.PROPOSAL, fixture.history.zxid, entry);
    fixture.link.say(PacketType.COMMIT, fixture.history.zxid);
    fixture.link.say(PacketType.SYNC, 0);
    fixture.fixture.run();
    assert.deepEqual(
      client.replies().map(({ xid, err }) => [xid, err]),
      [
        [1, 'OK'],
        [2, 'OK'],
      ],
    );
  });

  it('resumes its session when the leader confirms that it is valid', () => {
    const fixture = new FollowerFixture();
    const { client, session } = fixture.client();
    const second = fixture.fixture.connect();
    second.greet({ session });
    assert.deepEqual(fixture.heard(), ['REVALIDATE']);
    assert.equal(client.closed, 'cut');
    assert.equal(second.response(), null);
    fixture.revalidate(session, true);
    assert.deepEqual(second.response(), session);
    const third = fixture.fixture.connect();
    third.greet({ session });
    fixture.heard();
    fixture.revalidate(session, false);
    assert.equal(third.response()?.timeoutMs, 0);
    assert.equal(third.closed, 'gently');
  });

  it('may have seen a lost zxid or the start of this epoch, but no later zxid', () => {
    const fixture = new FollowerFixture();
    const { session } = fixture.client();
    fixture.fixture.hangUp(fixture.link);
    const link = follow(fixture.fixture, 2);
    link.say(PacketType.DIFF, makeZxid(1, 1));
    finish(fixture.fixture, link, 2);
    for (const [lastZxidSeen, isTaken] of [
      [makeZxid(2, 0), true],
      // The client saw this zxid on a read-only server, as in seed 722598.
      [makeZxid(1, 9), true],
      [makeZxid(2, 1), false],
      [makeZxid(3, 0), false],
    ] as const) {
      const client = fixture.fixture.connect();
      client.greet({ session, lastZxidSeen });
      fixture.fixture.run();
      const asked = link.packets().map(({ type }) => packetName(type));
      assert.equal(asked.includes('REVALIDATE'), isTaken);
      assert.equal(client.closed, isTaken ? '' : 'cut');
    }
  });

  it('is not revalidated with the leader if its password is wrong', () => {
    const fixture = new FollowerFixture();
    const { session } = fixture.client();
    const other = fixture.fixture.connect();
    other.greet({ session, password: new Uint8Array(16) });
    assert.deepEqual(fixture.heard(), []);
    assert.equal(other.response()?.timeoutMs, 0);
  });

  it('is closed without a frame when the leader closes its session', () => {
    const fixture = new FollowerFixture();
    const { client, session } = fixture.client();
    const { sessionHi, sessionLo } = session;
    const none = new Uint8Array(0);
    const entry = fixture.history.nextOf(sessionHi, sessionLo, 0, OpCode.closeSession, none);
    fixture.link.say(PacketType.PROPOSAL, fixture.history.zxid, entry);
    fixture.link.say(PacketType.COMMIT, fixture.history.zxid);
    fixture.fixture.run();
    assert.equal(client.closed, 'cut');
    assert.equal(client.raw().length, 0);
  });

  it('is reported to the leader once between two PINGs, whatever it sends', () => {
    const fixture = new FollowerFixture();
    const { client, session } = fixture.client();
    const name = `${int64Hex(session.sessionHi, session.sessionLo)} 10000`;
    fixture.touches();
    assert.deepEqual(fixture.touches(), []);
    for (let xid = 1; xid < 5; xid++) client.getData(xid, '/');
    fixture.fixture.run();
    assert.deepEqual(fixture.touches(), [name]);
    assert.deepEqual(fixture.touches(), []);
  });

  it('is served while the leader is silent, which counts as out of sync after two ticks', () => {
    const { fixture, link, history } = new FollowerFixture();
    // The defaults of `configOf`.
    const [tickTimeMs, syncLimitTicks] = [2000, 5];
    const states = (): boolean[] => [fixture.peer.status().serving, fixture.peer.status().isInSync];
    fixture.pass(2 * tickTimeMs);
    assert.deepEqual(states(), [true, true]);
    fixture.pass(20);
    assert.deepEqual(states(), [true, false]);
    link.say(PacketType.PING, history.zxid);
    fixture.run();
    assert.deepEqual(states(), [true, true]);
    fixture.pass(syncLimitTicks * tickTimeMs + 300);
    assert.deepEqual(states(), [false, false]);
  });

  it('is closed when the leader is lost, and resumes its session under the next one', () => {
    const fixture = new FollowerFixture();
    const { client, session } = fixture.client();
    client.create(1, '/a');
    fixture.heard();
    fixture.fixture.hangUp(fixture.link);
    fixture.fixture.run();
    assert.equal(client.closed, 'cut');
    assert.deepEqual(client.replies(), []);
    assert.equal(fixture.fixture.peer.status().outstandingRequestCount, 0);
    fixture.fixture.voter = () => null;
    fixture.fixture.pass(1000);
    const early = fixture.fixture.connect();
    assert.equal(early.handshake({ session }), null);
    assert.equal(early.closed, 'cut');
    const link = follow(fixture.fixture, 2);
    link.say(PacketType.DIFF, makeZxid(1, 1));
    finish(fixture.fixture, link, 2);
    link.packets();
    const late = fixture.fixture.connect();
    late.greet({ session });
    fixture.fixture.run();
    assert.deepEqual(
      link.packets().map(({ type }) => packetName(type)),
      ['REVALIDATE'],
    );
  });
});
