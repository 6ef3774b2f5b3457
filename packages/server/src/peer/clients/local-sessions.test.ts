/**
 * Local sessions on a follower and on a leader: what they cost, what they cannot do, how they
 * become global and how they end (quorum-protocol.md 11.4).
 */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  type ConnectResponse,
  CreateMode,
  ErrorCode,
  errorName,
  JuteReader,
  type MultiOp,
  makeZxid,
  OPEN_ACL_UNSAFE,
  OpCode,
  PacketType,
  writeMultiRequest,
} from '@zabra/protocol';
import { createBody, finish, follow, forward, lead } from '../ensemble-script.test-kit.ts';
import type { FixtureClient } from '../fixture-client.test-kit.ts';
import type { FixtureLink } from '../fixture-link.test-kit.ts';
import { FollowerFixture } from '../follower-fixture.test-kit.ts';
import { MemberFixture } from '../member-fixture.test-kit.ts';

const LOCAL = { localSessionsEnabled: true };
const UPGRADING = { ...LOCAL, localSessionsUpgradingEnabled: true };

/** Connects a client with a local session to the follower. */
function join(
  { fixture }: FollowerFixture,
  timeoutMs = 10_000,
): { client: FixtureClient; session: ConnectResponse } {
  const client = fixture.connect();
  const session = client.handshake({ timeoutMs });
  assert.ok(session !== null);
  return { client, session };
}

function multi(client: FixtureClient, xid: number, flags: number): void {
  const create = (path: string, mode: number): MultiOp => ({
    type: OpCode.create,
    request: { path, data: null, acl: OPEN_ACL_UNSAFE, flags: mode },
  });
  const ops = [create('/m', CreateMode.PERSISTENT), create('/n', flags)];
  client.request(xid, OpCode.multi, (w) => writeMultiRequest(w, ops));
}

function codesOf(client: FixtureClient): [number, string][] {
  return client.replies().map(({ xid, err }) => [xid, err]);
}

/** Acknowledges the leader's proposals as server 1 and returns them as text. */
function proposed(fixture: MemberFixture, link: FixtureLink): string[] {
  fixture.run();
  const found: string[] = [];
  for (const { type, zxid, data } of link.packets()) {
    if (type !== PacketType.PROPOSAL || data === null) continue;
    link.say(PacketType.ACK, zxid);
    const r = new JuteReader().reset(data, 28, data.length);
    const opcode = r.int();
    found.push(opcode === OpCode.error ? errorName(r.int()) : String(opcode));
  }
  fixture.run();
  return found;
}

describe('a local session of a follower', () => {
  it('sends nothing to the leader except its writes', () => {
    const fixture = new FollowerFixture(UPGRADING);
    const { client, session } = join(fixture);
    assert.equal(session.sessionHi >>> 24, 3);
    client.getData(1, '/');
    client.request(-2, OpCode.ping);
    assert.deepEqual(fixture.heard(), []);
    assert.deepEqual(fixture.touches(), []);
    client.create(2, '/a');
    assert.deepEqual(fixture.heard(), ['REQUEST create']);
    const { localSessionCount, sessionCount } = fixture.fixture.peer.status();
    assert.deepEqual([localSessionCount, sessionCount], [1, 0]);
  });

  it('becomes global, with the same id, before its first ephemeral create', () => {
    const attempts: ((client: FixtureClient) => void)[] = [
      (client) => client.create(1, '/e', null, CreateMode.EPHEMERAL),
      (client) => client.create(1, '/e-', null, CreateMode.EPHEMERAL_SEQUENTIAL),
      (client) => client.create(1, 'no path', null, CreateMode.EPHEMERAL),
      (client) => multi(client, 1, CreateMode.EPHEMERAL),
    ];
    for (const attempt of attempts) {
      const fixture = new FollowerFixture(UPGRADING);
      const { client, session } = join(fixture);
      attempt(client);
      const [first, second, ...rest] = fixture.heard();
      assert.deepEqual([first, rest], ['REQUEST createSession', []]);
      assert.notEqual(second, undefined);
      fixture.order();
      assert.equal(client.replies().length, 1);
      assert.equal(fixture.fixture.peer.status().localSessionCount, 0);
      assert.equal(
        fixture.history.state.database.sessions.has(session.sessionHi, session.sessionLo),
        true,
      );
      client.create(2, '/f', null, CreateMode.EPHEMERAL);
      assert.deepEqual(fixture.heard(), ['REQUEST create'], 'once is enough');
      fixture.order();
      client.request(3, OpCode.closeSession);
      assert.deepEqual(fixture.heard(), ['REQUEST closeSession']);
    }
  });

  it('stays local when it creates other kinds of znodes', () => {
    const fixture = new FollowerFixture(UPGRADING);
    const { client } = join(fixture);
    client.create(1, '/a');
    client.create(2, '/b-', null, CreateMode.PERSISTENT_SEQUENTIAL);
    client.create(3, '/c', null, 99);
    multi(client, 4, CreateMode.PERSISTENT);
    assert.equal(fixture.heard().length, 4);
    assert.equal(fixture.fixture.peer.status().localSessionCount, 1);
  });

  it('gets an error for an ephemeral create if upgrading is disabled', () => {
    const fixture = new FollowerFixture(LOCAL);
    const { client, session } = join(fixture);
    client.create(1, '/e', null, CreateMode.EPHEMERAL);
    client.create(2, '/a');
    assert.deepEqual(fixture.heard(), ['REQUEST create', 'REQUEST create']);
    const { sessionHi, sessionLo } = session;
    for (const [xid, code] of [
      [1, ErrorCode.SESSIONEXPIRED],
      [2, ErrorCode.OK],
    ] as const) {
      const body = createBody(`/${xid}`);
      const txn = fixture.history.nextOf(sessionHi, sessionLo, xid, OpCode.create, body, code);
      fixture.link.say(PacketType.PROPOSAL, fixture.history.zxid, txn);
      fixture.link.say(PacketType.COMMIT, fixture.history.zxid);
    }
    fixture.fixture.run();
    assert.deepEqual(codesOf(client), [
      [1, 'EPHEMERALONLOCALSESSION'],
      [2, 'OK'],
    ]);
  });

  it('is closed locally, after its earlier requests', () => {
    const fixture = new FollowerFixture(UPGRADING);
    const { client, session } = join(fixture);
    client.create(1, '/a');
    client.request(2, OpCode.closeSession);
    assert.deepEqual(fixture.heard(), ['REQUEST create']);
    assert.deepEqual([client.xids(), client.closed], [[], '']);
    fixture.order();
    assert.deepEqual(codesOf(client), [
      [1, 'OK'],
      [2, 'OK'],
    ]);
    assert.equal(client.closed, 'gently');
    fixture.fixture.connect().greet({ session });
    assert.deepEqual(fixture.heard(), ['REVALIDATE'], 'it is not ours any more');
  });

  it('expires locally when it is silent, and stays alive while it is active', () => {
    const fixture = new FollowerFixture(UPGRADING);
    const [silent, alive] = [join(fixture, 5000), join(fixture, 5000)];
    for (let count = 0; count < 10; count++) {
      alive.client.request(-2, OpCode.ping);
      fixture.fixture.pass(1000);
      fixture.link.say(PacketType.PING, makeZxid(1, 0));
    }
    assert.equal(silent.client.closed, 'cut');
    assert.equal(alive.client.closed, '');
    assert.equal(fixture.fixture.peer.status().localSessionCount, 1);
    assert.equal(fixture.heard().includes('REQUEST closeSession'), false);
  });

  it('is resumed locally with its password, without asking the leader', () => {
    const fixture = new FollowerFixture(UPGRADING);
    const { client, session } = join(fixture);
    const second = fixture.fixture.connect();
    assert.deepEqual(second.handshake({ session }), session);
    assert.equal(client.closed, 'cut');
    const third = fixture.fixture.connect();
    assert.equal(third.handshake({ session, password: new Uint8Array(16) })?.timeoutMs, 0);
    assert.deepEqual(fixture.heard(), []);
  });

  it('becomes global with its latest timeout', () => {
    const fixture = new FollowerFixture(UPGRADING);
    const { session } = join(fixture, 5000);
    const client = fixture.fixture.connect();
    client.handshake({ session, timeoutMs: 30_000 });
    client.create(1, '/e', null, CreateMode.EPHEMERAL);
    fixture.order();
    const { sessions } = fixture.history.state.database;
    assert.equal(sessions.timeoutMs(session.sessionHi, session.sessionLo), 30_000);
  });

  it('expires after its latest timeout', () => {
    const fixture = new FollowerFixture(UPGRADING);
    const { session } = join(fixture, 40_000);
    const client = fixture.fixture.connect();
    client.handshake({ session, timeoutMs: 5000 });
    for (let count = 0; count < 8; count++) {
      fixture.fixture.pass(1000);
      fixture.link.say(PacketType.PING, makeZxid(1, 0));
    }
    assert.equal(client.closed, 'cut');
  });

  it('outlives the role of its server', () => {
    const fixture = new FollowerFixture(UPGRADING);
    const { client, session } = join(fixture);
    fixture.fixture.hangUp(fixture.link);
    fixture.fixture.run();
    assert.equal(client.closed, 'cut');
    const link = follow(fixture.fixture, 2);
    link.say(PacketType.DIFF, 0);
    finish(fixture.fixture, link, 2);
    assert.deepEqual(fixture.fixture.connect().handshake({ session }), session);
  });

  it('does not exist on a standalone server', () => {
    const fixture = new MemberFixture({ ...UPGRADING, ensemble: null });
    fixture.until(() => fixture.peer.status().serving);
    const client = fixture.connect();
    assert.equal(client.handshake()?.timeoutMs, 10_000);
    const { localSessionCount, sessionCount } = fixture.peer.status();
    assert.deepEqual([localSessionCount, sessionCount], [0, 1]);
  });
});

describe('a local session of the leader', () => {
  it('is created, used and closed as on a follower', () => {
    const fixture = new MemberFixture(UPGRADING);
    const link = lead(fixture, 0, 0);
    const client = fixture.connect();
    assert.notEqual(client.handshake(), null);
    client.create(1, '/a');
    assert.deepEqual(proposed(fixture, link), [String(OpCode.create)]);
    client.request(2, OpCode.closeSession);
    assert.deepEqual(proposed(fixture, link), []);
    assert.deepEqual(codesOf(client), [
      [1, 'OK'],
      [2, 'OK'],
    ]);
    assert.equal(fixture.peer.status().localSessionCount, 0);
  });

  it('becomes global for an ephemeral create, or gets an error', () => {
    for (const [changes, wanted, code] of [
      [UPGRADING, [String(OpCode.createSession), String(OpCode.create)], 'OK'],
      [LOCAL, ['EPHEMERALONLOCALSESSION'], 'EPHEMERALONLOCALSESSION'],
    ] as const) {
      const fixture = new MemberFixture(changes);
      const link = lead(fixture, 0, 0);
      const client = fixture.connect();
      client.handshake();
      client.create(1, '/e', null, CreateMode.EPHEMERAL);
      assert.deepEqual(proposed(fixture, link), wanted);
      assert.deepEqual(codesOf(client), [[1, code]]);
    }
  });
});

describe('a leader', () => {
  const outcome = (changes: object, sessionHi: number, flags: number): string[] => {
    const fixture = new MemberFixture(changes);
    const link = lead(fixture, 0, 0);
    forward(link, sessionHi, 1, OpCode.create, createBody('/a', flags));
    return proposed(fixture, link);
  };

  it('accepts writes of sessions known only to learners, if local sessions are enabled', () => {
    const create = [String(OpCode.create)];
    const expired = ['SESSIONEXPIRED'];
    assert.deepEqual(outcome(LOCAL, 0x01000000, CreateMode.PERSISTENT), create);
    assert.deepEqual(outcome(LOCAL, 0x01000000, CreateMode.EPHEMERAL), expired);
    assert.deepEqual(outcome(LOCAL, 0x03000000, CreateMode.PERSISTENT), expired, 'it was our own');
    assert.deepEqual(outcome({}, 0x01000000, CreateMode.PERSISTENT), expired);
  });

  it('refuses writes of a session that has ended', () => {
    const fixture = new MemberFixture(LOCAL);
    const link = lead(fixture, 0, 0);
    const HI = 0x01000000;
    forward(link, HI, 1, OpCode.createSession, new Uint8Array([0, 0, 0x20, 0]));
    assert.deepEqual(proposed(fixture, link), [String(OpCode.createSession)]);
    forward(link, HI, 1, OpCode.closeSession, new Uint8Array(0));
    forward(link, HI, 1, OpCode.create, createBody('/a'));
    assert.deepEqual(proposed(fixture, link), [String(OpCode.closeSession), 'SESSIONEXPIRED']);
    // A delayed request arrives after closeSession is committed (seed 1081751274682).
    forward(link, HI, 1, OpCode.create, createBody('/a'));
    assert.deepEqual(proposed(fixture, link), ['SESSIONEXPIRED']);
  });
});
