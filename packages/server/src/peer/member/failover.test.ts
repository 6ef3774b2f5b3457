/**
 * One member during failover: learners and clients that connect early wait for the next role, for a
 * limited time.
 */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { makeZxid, PacketType } from '@zabra/protocol';
import { finish, follow, hello, lead, memberWith } from '../ensemble-script.test-kit.ts';
import { AGREE, ledBy2, MemberFixture } from '../member-fixture.test-kit.ts';

/** A member that has just lost the leader that it followed, and has no new one. */
function orphan(): MemberFixture {
  const fixture = new MemberFixture();
  memberWith(2, fixture);
  fixture.voter = () => null;
  fixture.hangUp(fixture.link);
  fixture.run();
  assert.equal(fixture.peer.status().role, 'looking');
  return fixture;
}

describe('the quorum port', () => {
  it('is open while the member is looking or leading, and closed while it follows', () => {
    const fixture = new MemberFixture();
    fixture.run();
    assert.ok(fixture.ports.has('quorum:2888'));
    memberWith(2, fixture);
    assert.ok(!fixture.ports.has('quorum:2888'));
    const { link } = fixture;
    assert.equal(fixture.join(1).output.destroy, true);
    fixture.voter = () => null;
    fixture.hangUp(link);
    lead(fixture, makeZxid(1, 2), 1);
    assert.ok(fixture.ports.has('quorum:2888'));
  });

  it('queues a learner that learns the election result before the leader does', () => {
    const fixture = orphan();
    const early = hello(fixture, 1, 1);
    assert.deepEqual([early.closed, early.heard()], ['', []]);
    fixture.voter = AGREE;
    fixture.until(() => fixture.peer.status().role === 'leader');
    assert.deepEqual(early.heard(), ['LEADERINFO 200000000']);
  });

  it('closes waiting learners if another member leads, and the oldest if too many wait', () => {
    const fixture = orphan();
    const links = Array.from({ length: 65 }, (_, index) => fixture.join(index % 2 === 0 ? 1 : 2));
    fixture.run();
    assert.deepEqual(
      links.map(({ closed }) => closed !== '').filter((isClosed) => isClosed).length,
      1,
    );
    assert.notEqual(links[0]?.closed, '');
    fixture.voter = ledBy2(2);
    fixture.until(() => fixture.peer.status().role === 'follower');
    assert.ok(links.every(({ closed }) => closed !== ''));
  });

  it('closes waiting learners after a second if this member does not become leader', () => {
    const fixture = orphan();
    const early = hello(fixture, 1, 1);
    fixture.pass(900);
    assert.equal(early.closed, '');
    fixture.pass(200);
    assert.equal(early.closed, 'by us', 'its vote is wanted');
  });

  it('that cannot be opened ends the leader role before it starts', () => {
    const fixture = orphan();
    fixture.peer.onListenFailed('quorum', 'h3', 2888, 'EADDRINUSE');
    fixture.voter = AGREE;
    fixture.until(() => fixture.says().some((line) => /^Leaving LEADING: .*EADDRINUSE/.test(line)));
    fixture.until(() => fixture.peer.status().role === 'leader');
  });
});

describe('a client that connects while there is no leader', () => {
  it('waits for the next role when the last one has just ended', () => {
    const fixture = orphan();
    const client = fixture.connect();
    client.greet({});
    fixture.pass(100);
    assert.deepEqual([client.closed, client.raw().length], ['', 0]);
    const link = follow(fixture, 2);
    link.say(PacketType.DIFF, makeZxid(1, 2));
    finish(fixture, link, 2);
    assert.equal(client.closed, '');
    assert.ok(link.heard().includes('REQUEST ffffffffffffffff'), 'its createSession is forwarded');
  });

  it('waits at most a second, and never for the first role', () => {
    const fixture = orphan();
    fixture.pass(800);
    const client = fixture.connect();
    client.greet({});
    fixture.pass(180);
    assert.equal(client.closed, '');
    fixture.pass(40);
    assert.equal(client.closed, 'cut');
    const late = fixture.connect();
    late.greet({});
    fixture.run();
    assert.equal(late.closed, 'cut');
    const fresh = new MemberFixture();
    fresh.voter = ledBy2(1);
    const first = fresh.connect();
    first.greet({});
    fresh.run();
    assert.equal(first.closed, 'cut');
  });

  it('may disconnect, and is then forgotten', () => {
    const fixture = orphan();
    const client = fixture.connect();
    client.greet({});
    fixture.run();
    client.hangUp();
    const link = follow(fixture, 2);
    link.say(PacketType.DIFF, makeZxid(1, 2));
    finish(fixture, link, 2);
    assert.ok(!link.heard().includes('REQUEST ffffffffffffffff'));
  });
});
