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
  const bed = new MemberFixture();
  memberWith(2, bed);
  bed.voter = () => null;
  bed.hangUp(bed.link);
  bed.run();
  assert.equal(bed.peer.status().role, 'looking');
  return bed;
}

describe('the quorum port', () => {
  it('is open while the member is looking or leading, and closed while it follows', () => {
    const bed = new MemberFixture();
    bed.run();
    assert.ok(bed.ports.has('quorum:2888'));
    memberWith(2, bed);
    assert.ok(!bed.ports.has('quorum:2888'));
    const { link } = bed;
    assert.equal(bed.join(1).output.destroy, true);
    bed.voter = () => null;
    bed.hangUp(link);
    lead(bed, makeZxid(1, 2), 1);
    assert.ok(bed.ports.has('quorum:2888'));
  });

  it('queues a learner that learns the election result before the leader does', () => {
    const bed = orphan();
    const early = hello(bed, 1, 1);
    assert.deepEqual([early.closed, early.heard()], ['', []]);
    bed.voter = AGREE;
    bed.until(() => bed.peer.status().role === 'leader');
    assert.deepEqual(early.heard(), ['LEADERINFO 200000000']);
  });

  it('closes waiting learners if another member leads, and the oldest if too many wait', () => {
    const bed = orphan();
    const links = Array.from({ length: 65 }, (_, index) => bed.join(index % 2 === 0 ? 1 : 2));
    bed.run();
    assert.deepEqual(
      links.map(({ closed }) => closed !== '').filter((isClosed) => isClosed).length,
      1,
    );
    assert.notEqual(links[0]?.closed, '');
    bed.voter = ledBy2(2);
    bed.until(() => bed.peer.status().role === 'follower');
    assert.ok(links.every(({ closed }) => closed !== ''));
  });

  it('closes waiting learners after a second if this member does not become leader', () => {
    const bed = orphan();
    const early = hello(bed, 1, 1);
    bed.pass(900);
    assert.equal(early.closed, '');
    bed.pass(200);
    assert.equal(early.closed, 'by us', 'its vote is wanted');
  });

  it('that cannot be opened ends the leader role before it starts', () => {
    const bed = orphan();
    bed.peer.onListenFailed('quorum', 'h3', 2888, 'EADDRINUSE');
    bed.voter = AGREE;
    bed.until(() => bed.says().some((line) => /^Leaving LEADING: .*EADDRINUSE/.test(line)));
    bed.until(() => bed.peer.status().role === 'leader');
  });
});

describe('a client that connects while there is no leader', () => {
  it('waits for the next role when the last one has just ended', () => {
    const bed = orphan();
    const client = bed.connect();
    client.greet({});
    bed.pass(100);
    assert.deepEqual([client.closed, client.raw().length], ['', 0]);
    const link = follow(bed, 2);
    link.say(PacketType.DIFF, makeZxid(1, 2));
    finish(bed, link, 2);
    assert.equal(client.closed, '');
    assert.ok(link.heard().includes('REQUEST ffffffffffffffff'), 'its createSession is forwarded');
  });

  it('waits at most half a second, and never for the first role', () => {
    const bed = orphan();
    bed.pass(300);
    const client = bed.connect();
    client.greet({});
    bed.pass(180);
    assert.equal(client.closed, '');
    bed.pass(40);
    assert.equal(client.closed, 'cut');
    const late = bed.connect();
    late.greet({});
    bed.run();
    assert.equal(late.closed, 'cut');
    const fresh = new MemberFixture();
    fresh.voter = ledBy2(1);
    const first = fresh.connect();
    first.greet({});
    fresh.run();
    assert.equal(first.closed, 'cut');
  });

  it('may disconnect, and is then forgotten', () => {
    const bed = orphan();
    const client = bed.connect();
    client.greet({});
    bed.run();
    client.hangUp();
    const link = follow(bed, 2);
    link.say(PacketType.DIFF, makeZxid(1, 2));
    finish(bed, link, 2);
    assert.ok(!link.heard().includes('REQUEST ffffffffffffffff'));
  });
});
