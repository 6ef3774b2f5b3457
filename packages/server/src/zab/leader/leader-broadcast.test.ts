/**
 * Tests what a leader sends to learners and when it commits (quorum-protocol.md 6.2, 6.3, 7 and 9).
 */

import assert from 'node:assert/strict';
import test from 'node:test';
import { JuteWriter, makeZxid, OpCode, PacketType } from '@zabra/protocol';
import { makeVerifier } from '../quorum-verifier.ts';
import { configOf, type ScriptLink } from '../script-host.test-kit.ts';
import { LeaderFixture } from './leader-fixture.test-kit.ts';

const z = makeZxid;

function requestOf(opcode: number, body: string): Uint8Array {
  const w = new JuteWriter();
  w.long(5, 1);
  w.int(77);
  w.int(opcode);
  for (const char of body) w.byte(char.charCodeAt(0));
  return w.toBytes();
}

test('history is sent as PROPOSAL and COMMIT, followed by NEWLEADER', () => {
  const fixture = new LeaderFixture();
  fixture.host.holds([z(1, 1), z(1, 2), z(1, 3)], 1);
  fixture.establish();
  const link = fixture.join(3, z(1, 1));
  assert.deepEqual(link.take().slice(1), [
    'DIFF 100000003 x',
    'PROPOSAL 100000002 x',
    'COMMIT 100000002',
    'PROPOSAL 100000003 x',
    'COMMIT 100000003',
    'NEWLEADER 200000000 cfg',
  ]);
  const cut = fixture.join(3, z(1, 9));
  assert.deepEqual(cut.take().slice(1), ['TRUNC 100000003 x', 'NEWLEADER 200000000 cfg']);
});

test('the SNAP body is sent at the speed of the network, before all other packets', () => {
  const fixture = new LeaderFixture();
  fixture.host.limits.queueBytesMax = 1 << 22;
  fixture.host.holds([z(1, 5)], 1);
  fixture.establish();
  const link = fixture.hello(3);
  link.take();
  link.unsentBytes = 1 << 20;
  fixture.ackEpoch(link, 0, z(1, 1));
  fixture.propose();
  link.rawBytes = 18;
  assert.deepEqual(link.take(), ['SNAP 200000000']);
  link.unsentBytes = 0;
  fixture.after(1);
  const hex = link.takeHex();
  const body = `${'736e6170'}${'0000000a42656e576173486572 65'.replace(' ', '')}`;
  assert.equal(hex.slice(0, body.length), body);
  assert.equal(hex.slice(body.length, body.length + 8), '0000000a', 'NEWLEADER follows the body');
  fixture.ack(link, fixture.epochStart);
  assert.deepEqual(link.take(), ['UPTODATE ffffffffffffffff', 'PROPOSAL 200000001 x']);
});

test('a learner that acknowledges an unsent snapshot is closed, and the leader continues', () => {
  const fixture = new LeaderFixture();
  fixture.host.holds([z(1, 5)], 1);
  fixture.establish();
  const link = fixture.hello(3);
  link.unsentBytes = 1 << 20;
  fixture.ackEpoch(link, 0, z(1, 1));
  fixture.ack(link, fixture.epochStart);
  assert.equal(link.closedFor, 'it acknowledged a history that has not been sent yet');
  assert.equal(fixture.leader.established, true);
});

test('an aborted snapshot closes the connection of the learner', () => {
  const fixture = new LeaderFixture();
  fixture.host.holds([z(1, 5)], 1);
  fixture.establish();
  fixture.host.snapshotFails = true;
  const link = fixture.join(3, 0);
  assert.equal(link.closedFor, 'its snapshot was aborted');
  assert.deepEqual(fixture.host.takeCalls(), ['snapshot closed', 'gone 3']);
});

test('a proposal is committed by a quorum, in order, whatever order the ACKs come in', () => {
  const fixture = new LeaderFixture();
  const two = fixture.establish();
  const three = fixture.join(3, z(1, 0));
  fixture.ack(three, z(1, 0));
  three.take();
  const zxids = [fixture.propose('a'), fixture.propose('b'), fixture.propose('c')];
  assert.deepEqual(two.take(), [
    'PROPOSAL 100000001 a',
    'PROPOSAL 100000002 b',
    'PROPOSAL 100000003 c',
  ]);
  fixture.ack(two, zxids[0] as number);
  assert.deepEqual(fixture.host.takeCalls(), [], 'our own disk has not said so');
  fixture.ack(two, zxids[1] as number);
  fixture.leader.broadcast?.onSynced(zxids[1] as number);
  assert.deepEqual(fixture.host.takeCalls(), ['commit 100000001', 'commit 100000002']);
  assert.deepEqual(two.take(), ['COMMIT 100000001', 'COMMIT 100000002']);
  fixture.ack(two, zxids[2] as number);
  fixture.ack(three, zxids[2] as number);
  assert.deepEqual(
    fixture.host.takeCalls(),
    ['commit 100000003'],
    'two followers are a quorum too',
  );
  assert.equal(fixture.host.committedLog.maxZxid, z(1, 3));
});

test('ACKs from observers or non-members, of e:0 or of committed zxids are not counted', () => {
  const fixture = new LeaderFixture();
  const two = fixture.establish();
  const observer = fixture.join(4, z(1, 0), PacketType.OBSERVERINFO);
  const stranger = fixture.join(9, z(1, 0));
  for (const link of [observer, stranger]) fixture.ack(link, z(1, 0));
  assert.deepEqual(observer.take().slice(-1), ['UPTODATE ffffffffffffffff']);
  stranger.take();
  const zxid = fixture.propose('a');
  for (const link of [observer, stranger]) {
    fixture.ack(link, z(1, 0));
    fixture.ack(link, zxid);
    assert.equal(link.closedFor, null);
  }
  assert.deepEqual(stranger.take(), ['PROPOSAL 100000001 a'], 'it is led like a follower');
  assert.deepEqual(observer.take(), []);
  fixture.leader.broadcast?.onSynced(zxid);
  assert.deepEqual(fixture.host.takeCalls(), []);
  fixture.ack(two, zxid);
  assert.deepEqual(fixture.host.takeCalls(), ['commit 100000001']);
  assert.deepEqual(observer.take(), ['INFORM 100000001 a']);
  fixture.ack(two, zxid);
  assert.deepEqual(fixture.host.takeCalls(), []);
  fixture.ack(two, zxid + 1);
  assert.match(String(two.closedFor), /never sent/);
});

test('S6: a learner may acknowledge current-epoch transactions that it received by DIFF', () => {
  const fixture = new LeaderFixture();
  const two = fixture.establish();
  const zxid = fixture.propose('a');
  fixture.leader.broadcast?.onSynced(zxid);
  fixture.ack(two, zxid);
  assert.deepEqual(fixture.host.takeCalls(), ['commit 100000001']);
  const three = fixture.javaHello(3);
  fixture.ackEpoch(three, 0, 0);
  fixture.ack(three, zxid);
  fixture.ack(three, z(1, 0));
  fixture.ack(three, zxid);
  assert.equal(three.closedFor, null);
  fixture.ack(three, zxid + 1);
  assert.match(String(three.closedFor), /never sent/);
});

test('a proposal needs a quorum of the committed and of the proposed configuration', () => {
  const fixture = new LeaderFixture();
  const two = fixture.establish();
  const five = ['server.1=a:1:2', 'server.5=e:1:2', 'server.6=f:1:2'].join('\n');
  fixture.host.verifiers = [...fixture.host.verifiers, makeVerifier(configOf(five))];
  const zxid = fixture.propose();
  fixture.leader.broadcast?.onSynced(zxid);
  fixture.ack(two, zxid);
  assert.deepEqual(fixture.host.takeCalls(), []);
  const joiner = fixture.join(5, z(1, 0));
  fixture.ack(joiner, z(1, 0));
  fixture.ack(joiner, zxid);
  assert.deepEqual(fixture.host.takeCalls(), ['commit 100000001']);
});

test('a follower that rejoins with an outstanding proposal keeps it, and its ACK counts', () => {
  const fixture = new LeaderFixture();
  const two = fixture.establish();
  const zxids = [fixture.propose('a'), fixture.propose('b')];
  two.take();
  fixture.leader.onLearnerClosed(two);
  const again = fixture.join(2, zxids[0] as number);
  assert.deepEqual(again.take().slice(1), [
    'DIFF 100000001',
    'PROPOSAL 100000002 b',
    'NEWLEADER 100000000 cfg',
  ]);
  fixture.ack(again, z(1, 0));
  assert.deepEqual(again.take(), [], 'its clients must not see what is not committed');
  fixture.host.takeCalls();
  fixture.leader.broadcast?.onSynced(zxids[1] as number);
  assert.deepEqual(fixture.host.takeCalls(), ['commit 100000001']);
  assert.deepEqual(again.take().slice(0, 2), ['UPTODATE ffffffffffffffff', 'COMMIT 100000001']);
});

test('the ACK of a follower that loses a proposal when it rejoins no longer counts', () => {
  const fixture = new LeaderFixture();
  fixture.establish();
  const three = fixture.javaHello(3);
  fixture.ackEpoch(three, 0, 0);
  fixture.ack(three, z(1, 0));
  const zxid = fixture.propose('a');
  fixture.ack(three, zxid);
  const again = fixture.javaHello(3);
  fixture.leader.onLearnerClosed(three);
  fixture.after(0);
  fixture.ackEpoch(again, 0, zxid);
  again.rawBytes = 18;
  const packets = again.take().map((line) => line.split(' ')[0]);
  assert.deepEqual(packets, ['LEADERINFO', 'SNAP', 'body', 'PROPOSAL', 'NEWLEADER']);
  fixture.host.takeCalls();
  fixture.leader.broadcast?.onSynced(zxid);
  assert.deepEqual(
    fixture.host.takeCalls(),
    [],
    'its first ACK is of a disk that it no longer has',
  );
  fixture.ack(again, z(1, 0));
  fixture.ack(again, zxid);
  assert.deepEqual(fixture.host.takeCalls(), ['commit 100000001']);
});

test('the ACKs of a follower count only up to the zxid with which it rejoins', () => {
  const fixture = new LeaderFixture();
  const two = fixture.establish();
  const first = fixture.propose('a');
  const second = fixture.propose('b');
  fixture.ack(two, second);
  fixture.leader.onLearnerClosed(two);
  // The follower's disk was rolled back, for example to a backup.
  const again = fixture.join(2, first);
  fixture.host.takeCalls();
  fixture.leader.broadcast?.onSynced(second);
  assert.deepEqual(fixture.host.takeCalls(), ['commit 100000001']);
  fixture.ack(again, z(1, 0));
  fixture.ack(again, second);
  assert.deepEqual(fixture.host.takeCalls(), ['commit 100000002']);
});

test('a second server with the same id is refused while the first is synced and responds', () => {
  const fixture = new LeaderFixture();
  const two = fixture.establish();
  const { tickTimeMs } = fixture.host.limits;
  const second = fixture.hello(2);
  fixture.answer(two);
  fixture.after(0);
  assert.deepEqual([two.closedFor, second.closedFor], [null, null], 'it may have said that before');
  assert.deepEqual(second.take(), []);
  fixture.host.now += tickTimeMs;
  fixture.answer(two);
  fixture.after(0);
  assert.equal(two.closedFor, null);
  assert.match(String(second.closedFor), /^\S+ also has the id 2 and is in sync/);
});

test('a silently broken connection is replaced by the next one from the same server', () => {
  const fixture = new LeaderFixture();
  const two = fixture.establish();
  const second = fixture.hello(2);
  fixture.after(fixture.host.limits.tickTimeMs);
  assert.equal(two.closedFor, null);
  fixture.after(fixture.host.limits.tickTimeMs);
  assert.match(String(two.closedFor), /it reconnected/);
  assert.deepEqual(
    second.take().map((line) => line.split(' ')[0]),
    ['LEADERINFO'],
  );
});

test('syncs are answered in order, after all earlier proposals', () => {
  const fixture = new LeaderFixture();
  const two = fixture.establish();
  fixture.packet(two, PacketType.REQUEST, -1, requestOf(OpCode.sync, ''));
  assert.deepEqual(two.take(), ['SYNC 0'], 'nothing is outstanding');
  const first = fixture.propose('a');
  fixture.packet(two, PacketType.REQUEST, -1, requestOf(OpCode.sync, ''));
  const second = fixture.propose('b');
  let own = 0;
  fixture.leader.onSync({ sid: 2 }, () => {
    own += 1;
  });
  fixture.leader.broadcast?.onSynced(second);
  fixture.ack(two, first);
  assert.deepEqual(two.take().slice(2), ['COMMIT 100000001', 'SYNC 0']);
  assert.equal(own, 0);
  fixture.ack(two, second);
  assert.equal(own, 1);
});

test('commits wait while the backlog of the local disk exceeds the memory limit', () => {
  const fixture = new LeaderFixture();
  const two = fixture.establish();
  fixture.host.limits.queueRoomBytes = () => 1000;
  const zxid = fixture.propose();
  fixture.leader.broadcast?.onSynced(zxid);
  fixture.host.storage.unsyncedBytes = 1001;
  const next = fixture.propose();
  fixture.ack(two, zxid);
  const outstanding = (): number[] =>
    Array.from(fixture.leader.broadcast?.outstanding() ?? [], (proposal) => proposal.zxid);
  assert.deepEqual(outstanding(), [zxid, next]);
  fixture.host.storage.unsyncedBytes = 0;
  fixture.leader.broadcast?.onSynced(next);
  assert.deepEqual(outstanding(), [next]);
});

test('a history larger than half the queue is sent as a snapshot', () => {
  const fixture = new LeaderFixture();
  fixture.establish();
  const two = [...fixture.leader.handlers.values()][0];
  for (let count = 0; count < 4; count++) {
    const zxid = fixture.propose('y'.repeat(700));
    fixture.leader.broadcast?.onSynced(zxid);
    fixture.ack(two?.link as ScriptLink, zxid);
  }
  fixture.host.lastProcessedZxid = z(1, 4);
  const link = fixture.join(3, z(1, 1));
  link.rawBytes = 18;
  assert.equal(link.take()[1], 'SNAP 100000004');
  const small = fixture.join(3, z(1, 2));
  assert.equal(small.take()[1], `DIFF 100000004 ${'y'.repeat(32)}`);
});

test('above ten concurrent snapshots, observers are refused but voters are not', () => {
  const fixture = new LeaderFixture();
  fixture.host.holds([z(1, 5)], 1);
  fixture.establish();
  const slow = (link: ScriptLink): ScriptLink => {
    link.unsentBytes = 1 << 20;
    fixture.ackEpoch(link, 0, 0);
    return link;
  };
  for (let sid = 20; sid < 30; sid++) slow(fixture.hello(sid, 0, PacketType.OBSERVERINFO));
  assert.match(
    String(slow(fixture.hello(30, 0, PacketType.OBSERVERINFO)).closedFor),
    /10 snapshots are already being sent/,
  );
  assert.equal(slow(fixture.hello(3)).closedFor, null);
});
