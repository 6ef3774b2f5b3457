/** Tests when a leader reports its synced log to a follower, and what it then refuses (ADR 50). */

import assert from 'node:assert/strict';
import test from 'node:test';
import { packetName, zxidToHex } from '@zabra/protocol';
import { OwnPacket } from '../own-packets.ts';
import type { ScriptLink } from '../script-host.test-kit.ts';
import { LeaderFixture } from './leader-fixture.test-kit.ts';

const reportOf = (zxid: number): string =>
  `${packetName(OwnPacket.LEADER_SYNCED)} ${zxidToHex(zxid)}`;

/** Proposes and syncs one write, ends the turn, and returns its zxid. */
function write(fixture: LeaderFixture): number {
  const zxid = fixture.propose();
  fixture.leader.broadcast?.onSynced(zxid);
  fixture.after(0);
  return zxid;
}

function decisions(link: ScriptLink): string[] {
  return link.take().filter((line) => !/^(PING|PROPOSAL)/.test(line));
}

test('a follower that was told and has acknowledged needs no COMMIT', () => {
  const fixture = new LeaderFixture();
  const link = fixture.establish();
  const zxid = write(fixture);
  fixture.after(0);
  assert.deepEqual(decisions(link), [reportOf(zxid)]);
  fixture.ack(link, zxid);
  assert.ok(fixture.leader.isDrained);
  assert.deepEqual(decisions(link), []);
});

test('with zabra.followerCommit=false, a follower waits for the COMMIT', () => {
  const fixture = new LeaderFixture();
  fixture.host.limits.followersCommit = false;
  const link = fixture.establish();
  const zxid = write(fixture);
  assert.deepEqual(decisions(link), []);
  fixture.ack(link, zxid);
  fixture.after(0);
  assert.deepEqual(decisions(link), [`COMMIT ${zxidToHex(zxid)}`]);
});

test('no report overtakes an answer that the leader owes the follower', () => {
  const fixture = new LeaderFixture();
  const link = fixture.establish();
  const first = fixture.propose();
  let isAnswered = false;
  fixture.leader.onSync({ sid: 2 }, () => {
    isAnswered = true;
  });
  const second = write(fixture);
  assert.deepEqual(decisions(link), []);
  fixture.ack(link, first);
  fixture.after(0);
  assert.ok(isAnswered);
  assert.deepEqual(decisions(link), [`COMMIT ${zxidToHex(first)}`, reportOf(second)]);
});

test('a follower gets no snapshot that lacks what it may have committed', () => {
  const fixture = new LeaderFixture();
  fixture.establish().take();
  const third = fixture.join(3, 0);
  fixture.ack(third, fixture.epochStart);
  const zxid = write(fixture);
  for (const handler of fixture.leader.handlers.values()) {
    if (handler.sid === 2) fixture.leader.drop(handler, 'the test');
  }
  assert.notEqual(fixture.join(2, 0).closedFor, null);
  fixture.ack(third, zxid);
  assert.equal(fixture.join(2, 0).closedFor, null);
});
