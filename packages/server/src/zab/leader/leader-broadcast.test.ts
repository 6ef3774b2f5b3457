/**
 * Tests what a leader sends to learners and when it commits (quorum-protocol.md 6.2, 6.3, 7 and 9).
 */

import assert from 'node:assert/strict';
import test from 'node:test';
import { JuteWriter, makeZxid, OpCode, PacketType, zxidToHex } from '@zabra/protocol';
import { makeVerifier } from '../quorum-verifier.ts';
import { configOf, ScriptLink } from '../script-host.test-kit.ts';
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
  const rig = new LeaderFixture();
  rig.host.holds([z(1, 1), z(1, 2), z(1, 3)], 1);
  rig.establish();
  const link = rig.join(3, z(1, 1));
  assert.deepEqual(link.take().slice(1), [
    'DIFF 100000003 x',
    'PROPOSAL 100000002 x',
    'COMMIT 100000002',
    'PROPOSAL 100000003 x',
    'COMMIT 100000003',
    'NEWLEADER 200000000 cfg',
  ]);
  const cut = rig.join(3, z(1, 9));
  assert.deepEqual(cut.take().slice(1), ['TRUNC 100000003 x', 'NEWLEADER 200000000 cfg']);
});

test('the SNAP body is sent at the speed of the network, before all other packets', () => {
  const rig = new LeaderFixture();
  rig.host.limits.queueBytesMax = 1 << 22;
  rig.host.holds([z(1, 5)], 1);
  rig.establish();
  const link = rig.hello(3);
  link.take();
  link.unsentBytes = 1 << 20;
  rig.ackEpoch(link, 0, z(1, 1));
  rig.propose();
  link.rawBytes = 18;
  assert.deepEqual(link.take(), ['SNAP 200000000']);
  link.unsentBytes = 0;
  rig.after(1);
  const hex = link.takeHex();
  const body = `${'736e6170'}${'0000000a42656e576173486572 65'.replace(' ', '')}`;
  assert.equal(hex.slice(0, body.length), body);
  assert.equal(hex.slice(body.length, body.length + 8), '0000000a', 'NEWLEADER follows the body');
  rig.ack(link, rig.epochStart);
  assert.deepEqual(link.take(), ['UPTODATE ffffffffffffffff', 'PROPOSAL 200000001 x']);
});

test('a learner that acknowledges an unsent snapshot is closed, and the leader continues', () => {
  const rig = new LeaderFixture();
  rig.host.holds([z(1, 5)], 1);
  rig.establish();
  const link = rig.hello(3);
  link.unsentBytes = 1 << 20;
  rig.ackEpoch(link, 0, z(1, 1));
  rig.ack(link, rig.epochStart);
  assert.equal(link.closedFor, 'it acknowledged a history that has not been sent yet');
  assert.equal(rig.leader.established, true);
});

test('an aborted snapshot closes the connection of the learner', () => {
  const rig = new LeaderFixture();
  rig.host.holds([z(1, 5)], 1);
  rig.establish();
  rig.host.snapshotFails = true;
  const link = rig.join(3, 0);
  assert.equal(link.closedFor, 'its snapshot was aborted');
  assert.deepEqual(rig.host.takeDeeds(), ['snapshot closed', 'gone 3']);
});

test('a proposal is committed by a quorum, in order, whatever order the ACKs come in', () => {
  const rig = new LeaderFixture();
  const two = rig.establish();
  const three = rig.join(3, z(1, 0));
  rig.ack(three, z(1, 0));
  three.take();
  const zxids = [rig.propose('a'), rig.propose('b'), rig.propose('c')];
  assert.deepEqual(two.take(), [
    'PROPOSAL 100000001 a',
    'PROPOSAL 100000002 b',
    'PROPOSAL 100000003 c',
  ]);
  rig.ack(two, zxids[0] as number);
  assert.deepEqual(rig.host.takeDeeds(), [], 'our own disk has not said so');
  rig.ack(two, zxids[1] as number);
  rig.leader.broadcast?.onSynced(zxids[1] as number);
  assert.deepEqual(rig.host.takeDeeds(), ['commit 100000001', 'commit 100000002']);
  assert.deepEqual(two.take(), ['COMMIT 100000001', 'COMMIT 100000002']);
  rig.ack(two, zxids[2] as number);
  rig.ack(three, zxids[2] as number);
  assert.deepEqual(rig.host.takeDeeds(), ['commit 100000003'], 'two followers are a quorum too');
  assert.equal(rig.host.committedLog.maxZxid, z(1, 3));
});

test('ACKs from observers or non-members, of e:0 or of committed zxids are not counted', () => {
  const rig = new LeaderFixture();
  const two = rig.establish();
  const observer = rig.join(4, z(1, 0), PacketType.OBSERVERINFO);
  const stranger = rig.join(9, z(1, 0));
  for (const link of [observer, stranger]) rig.ack(link, z(1, 0));
  assert.deepEqual(observer.take().slice(-1), ['UPTODATE ffffffffffffffff']);
  stranger.take();
  const zxid = rig.propose('a');
  for (const link of [observer, stranger]) {
    rig.ack(link, z(1, 0));
    rig.ack(link, zxid);
    assert.equal(link.closedFor, null);
  }
  assert.deepEqual(stranger.take(), ['PROPOSAL 100000001 a'], 'it is led like a follower');
  assert.deepEqual(observer.take(), []);
  rig.leader.broadcast?.onSynced(zxid);
  assert.deepEqual(rig.host.takeDeeds(), []);
  rig.ack(two, zxid);
  assert.deepEqual(rig.host.takeDeeds(), ['commit 100000001']);
  assert.deepEqual(observer.take(), ['INFORM 100000001 a']);
  rig.ack(two, zxid);
  assert.deepEqual(rig.host.takeDeeds(), []);
  rig.ack(two, zxid + 1);
  assert.match(String(two.closedFor), /never sent/);
});

test('S6: a learner may acknowledge current-epoch transactions that it received by DIFF', () => {
  const rig = new LeaderFixture();
  const two = rig.establish();
  const zxid = rig.propose('a');
  rig.leader.broadcast?.onSynced(zxid);
  rig.ack(two, zxid);
  assert.deepEqual(rig.host.takeDeeds(), ['commit 100000001']);
  const three = rig.javaHello(3);
  rig.ackEpoch(three, 0, 0);
  rig.ack(three, zxid);
  rig.ack(three, z(1, 0));
  rig.ack(three, zxid);
  assert.equal(three.closedFor, null);
  rig.ack(three, zxid + 1);
  assert.match(String(three.closedFor), /never sent/);
});

test('a proposal needs a quorum of the committed and of the proposed configuration', () => {
  const rig = new LeaderFixture();
  const two = rig.establish();
  const five = ['server.1=a:1:2', 'server.5=e:1:2', 'server.6=f:1:2'].join('\n');
  rig.host.verifiers = [...rig.host.verifiers, makeVerifier(configOf(five))];
  const zxid = rig.propose();
  rig.leader.broadcast?.onSynced(zxid);
  rig.ack(two, zxid);
  assert.deepEqual(rig.host.takeDeeds(), []);
  const joiner = rig.join(5, z(1, 0));
  rig.ack(joiner, z(1, 0));
  rig.ack(joiner, zxid);
  assert.deepEqual(rig.host.takeDeeds(), ['commit 100000001']);
});

test('a follower that rejoins with an outstanding proposal keeps it, and its ACK counts', () => {
  const rig = new LeaderFixture();
  const two = rig.establish();
  const zxids = [rig.propose('a'), rig.propose('b')];
  two.take();
  rig.leader.onLearnerClosed(two);
  const again = rig.join(2, zxids[0] as number);
  assert.deepEqual(again.take().slice(1), [
    'DIFF 100000001',
    'PROPOSAL 100000002 b',
    'NEWLEADER 100000000 cfg',
  ]);
  rig.ack(again, z(1, 0));
  assert.deepEqual(again.take(), [], 'its clients must not see what is not committed');
  rig.host.takeDeeds();
  rig.leader.broadcast?.onSynced(zxids[1] as number);
  assert.deepEqual(rig.host.takeDeeds(), ['commit 100000001']);
  assert.deepEqual(again.take(), ['UPTODATE ffffffffffffffff', 'COMMIT 100000001']);
});

test('the ACK of a follower that loses a proposal when it rejoins no longer counts', () => {
  const rig = new LeaderFixture();
  rig.establish();
  const three = rig.javaHello(3);
  rig.ackEpoch(three, 0, 0);
  rig.ack(three, z(1, 0));
  const zxid = rig.propose('a');
  rig.ack(three, zxid);
  const again = rig.javaHello(3);
  rig.leader.onLearnerClosed(three);
  rig.after(0);
  rig.ackEpoch(again, 0, zxid);
  again.rawBytes = 18;
  const packets = again.take().map((line) => line.split(' ')[0]);
  assert.deepEqual(packets, ['LEADERINFO', 'SNAP', 'body', 'PROPOSAL', 'NEWLEADER']);
  rig.host.takeDeeds();
  rig.leader.broadcast?.onSynced(zxid);
  assert.deepEqual(rig.host.takeDeeds(), [], 'its first ACK is of a disk that it no longer has');
  rig.ack(again, z(1, 0));
  rig.ack(again, zxid);
  assert.deepEqual(rig.host.takeDeeds(), ['commit 100000001']);
});

test('the ACKs of a follower count only up to the zxid with which it rejoins', () => {
  const rig = new LeaderFixture();
  const two = rig.establish();
  const first = rig.propose('a');
  const second = rig.propose('b');
  rig.ack(two, second);
  rig.leader.onLearnerClosed(two);
  // Its disk was set back, to a copy perhaps.
  const again = rig.join(2, first);
  rig.host.takeDeeds();
  rig.leader.broadcast?.onSynced(second);
  assert.deepEqual(rig.host.takeDeeds(), ['commit 100000001']);
  rig.ack(again, z(1, 0));
  rig.ack(again, second);
  assert.deepEqual(rig.host.takeDeeds(), ['commit 100000002']);
});

test('a second server with the same id is refused while the first is synced and responds', () => {
  const rig = new LeaderFixture();
  const two = rig.establish();
  const { tickTimeMs } = rig.host.limits;
  const second = rig.hello(2);
  rig.packet(two, PacketType.PING, -1, new Uint8Array(0));
  rig.after(0);
  assert.deepEqual([two.closedFor, second.closedFor], [null, null], 'it may have said that before');
  assert.deepEqual(second.take(), []);
  rig.host.now += tickTimeMs;
  rig.packet(two, PacketType.PING, -1, new Uint8Array(0));
  rig.after(0);
  assert.equal(two.closedFor, null);
  assert.match(String(second.closedFor), /^\S+ also has the id 2 and is in sync/);
});

test('a silently broken connection is replaced by the next one from the same server', () => {
  const rig = new LeaderFixture();
  const two = rig.establish();
  const second = rig.hello(2);
  rig.after(rig.host.limits.tickTimeMs);
  assert.equal(two.closedFor, null);
  rig.after(rig.host.limits.tickTimeMs);
  assert.match(String(two.closedFor), /it reconnected/);
  assert.deepEqual(
    second.take().map((line) => line.split(' ')[0]),
    ['LEADERINFO'],
  );
});

test('syncs are answered in order, after all earlier proposals', () => {
  const rig = new LeaderFixture();
  const two = rig.establish();
  rig.packet(two, PacketType.REQUEST, -1, requestOf(OpCode.sync, ''));
  assert.deepEqual(two.take(), ['SYNC 0'], 'nothing is outstanding');
  const first = rig.propose('a');
  rig.packet(two, PacketType.REQUEST, -1, requestOf(OpCode.sync, ''));
  const second = rig.propose('b');
  let own = 0;
  rig.leader.sync(() => {
    own += 1;
  });
  rig.leader.broadcast?.onSynced(second);
  rig.ack(two, first);
  assert.deepEqual(two.take().slice(2), ['COMMIT 100000001', 'SYNC 0']);
  assert.equal(own, 0);
  rig.ack(two, second);
  assert.equal(own, 1);
});

test('a learner that does not read its packets is closed (T35)', () => {
  const rig = new LeaderFixture();
  const two = rig.establish();
  const three = rig.join(3, z(1, 0));
  rig.ack(three, z(1, 0));
  three.unsentBytes = 5000;
  rig.propose();
  assert.match(String(three.closedFor), /5000 bytes are queued for it/);
  assert.equal(two.closedFor, null);
});

test('commits wait while the backlog of the local disk exceeds the memory limit', () => {
  const rig = new LeaderFixture();
  const two = rig.establish();
  rig.host.limits.queueRoomBytes = () => 1000;
  const zxid = rig.propose();
  rig.leader.broadcast?.onSynced(zxid);
  rig.host.storage.unsyncedBytes = 1001;
  const next = rig.propose();
  rig.ack(two, zxid);
  assert.ok(!two.take().some((packet) => packet.startsWith('COMMIT')));
  rig.host.storage.unsyncedBytes = 0;
  rig.leader.broadcast?.onSynced(next);
  assert.deepEqual(two.take(), [`COMMIT ${zxidToHex(zxid)}`]);
});

test('a learner storing a large state may have a longer queue, which is sent in pieces', () => {
  const rig = new LeaderFixture();
  const two = rig.establish();
  const commit = (text: string): void => {
    const zxid = rig.propose(text);
    rig.leader.broadcast?.onSynced(zxid);
    rig.ack(two, zxid);
  };
  const joiner = rig.join(3, z(1, 0));
  const greedy = rig.join(4, z(1, 0));
  joiner.take();
  rig.host.limits.queueBytesMax = 1 << 18;
  const text = 'y'.repeat(1 << 16);
  for (let count = 0; count < 48; count++) commit(text);
  assert.equal(joiner.closedFor, null);
  // As the network: it holds what it was given.
  joiner.write = (buffer, start, end) => {
    ScriptLink.prototype.write.call(joiner, buffer, start, end);
    joiner.unsentBytes += end - start;
  };
  rig.ack(joiner, z(1, 0));
  commit('last');
  const zxids: (string | undefined)[] = [];
  const takeProposals = (): void => {
    const proposals = joiner.take().filter((packet) => packet.startsWith('PROPOSAL'));
    zxids.push(...proposals.map((packet) => packet.split(' ')[1]));
  };
  takeProposals();
  assert.ok(zxids.length > 0 && zxids.length <= 20, `${zxids.length} proposals at once`);
  for (let count = 0; count < 5; count++) {
    joiner.unsentBytes = 0;
    rig.leader.tick();
    takeProposals();
  }
  const wanted = Array.from({ length: 49 }, (_, index) => zxidToHex(z(1, index + 1)));
  assert.deepEqual(zxids, wanted);
  for (let count = 0; count < 20; count++) commit(text);
  assert.match(String(greedy.closedFor), /bytes are queued for it/);
});

test('uncommitted proposals stay queued for all learners, and close none of them', () => {
  const rig = new LeaderFixture();
  const two = rig.establish();
  const three = rig.join(3, z(1, 0));
  rig.ack(three, z(1, 0));
  for (let count = 1; count <= 9; count++) {
    for (const link of [two, three]) link.unsentBytes = count * 1000;
    rig.propose('y'.repeat(1000));
  }
  assert.deepEqual([two.closedFor, three.closedFor], [null, null]);
  two.unsentBytes = 0;
  rig.leader.broadcast?.onSynced(z(1, 9));
  rig.ack(two, z(1, 9));
  assert.equal(two.closedFor, null);
  assert.match(
    String(three.closedFor),
    /9000 bytes are queued for it/,
    'the others went on without it',
  );
});

test('a history larger than half the queue is sent as a snapshot', () => {
  const rig = new LeaderFixture();
  rig.establish();
  const two = [...rig.leader.handlers.values()][0];
  for (let count = 0; count < 4; count++) {
    const zxid = rig.propose('y'.repeat(700));
    rig.leader.broadcast?.onSynced(zxid);
    rig.ack(two?.link as ScriptLink, zxid);
  }
  rig.host.lastProcessedZxid = z(1, 4);
  const link = rig.join(3, z(1, 1));
  link.rawBytes = 18;
  assert.equal(link.take()[1], 'SNAP 100000004');
  const small = rig.join(3, z(1, 2));
  assert.equal(small.take()[1], `DIFF 100000004 ${'y'.repeat(32)}`);
});

test('above ten concurrent snapshots, observers are refused but voters are not', () => {
  const rig = new LeaderFixture();
  rig.host.holds([z(1, 5)], 1);
  rig.establish();
  const slow = (link: ScriptLink): ScriptLink => {
    link.unsentBytes = 1 << 20;
    rig.ackEpoch(link, 0, 0);
    return link;
  };
  for (let sid = 20; sid < 30; sid++) slow(rig.hello(sid, 0, PacketType.OBSERVERINFO));
  assert.match(
    String(slow(rig.hello(30, 0, PacketType.OBSERVERINFO)).closedFor),
    /10 snapshots are already being sent/,
  );
  assert.equal(slow(rig.hello(3)).closedFor, null);
});
