/** Tests how a leader handles each packet from its learners (quorum-protocol.md 6, 9 and 19). */

import assert from 'node:assert/strict';
import test from 'node:test';
import { EPOCH_MAX, JuteWriter, makeZxid, OpCode, PacketType, ServerState } from '@zabra/protocol';
import { encodeLearnerInfo } from '../learner-info.ts';
import { makeVerifier } from '../quorum-verifier.ts';
import { configOf, packetOf, type ScriptLink } from '../script-host.test-kit.ts';
import type { Vote } from '../vote.ts';
import { LeaderFixture } from './leader-fixture.test-kit.ts';

const z = makeZxid;
const VOTE: Vote = {
  state: ServerState.LOOKING,
  leader: 3,
  zxid: 0,
  electionEpoch: 1,
  peerEpoch: 0,
};

/** The declaration that follows what Apache's members read. */
const ZABR = '5a414252000000070000000000000000';

function requestOf(opcode: number, body: string): Uint8Array {
  const w = new JuteWriter();
  w.long(5, 1);
  w.int(77);
  w.int(opcode);
  for (const char of body) w.byte(char.charCodeAt(0));
  return w.toBytes();
}

test('the first leader of three sends each message only after its state is on disk', () => {
  const rig = new LeaderFixture();
  const { host } = rig;
  rig.leader.onLearnerClosed(rig.connect());
  assert.deepEqual(host.takeDeeds(), ['gone -1']);
  assert.equal(rig.leader.epoch, -1);
  const link = rig.hello(2);
  assert.equal(rig.leader.epoch, 1);
  assert.deepEqual(host.storage.takeAsked(), ['acceptedEpoch 1']);
  assert.deepEqual(link.take(), [], 'LEADERINFO waits for acceptedEpoch');
  rig.stored();
  assert.deepEqual(link.take(), [`LEADERINFO 100000000 00010000${ZABR}`]);
  rig.ackEpoch(link, 0, 0);
  assert.deepEqual(host.storage.takeAsked(), ['sync'], 'the log before the epoch');
  rig.stored();
  assert.deepEqual(host.storage.takeAsked(), ['currentEpoch 1']);
  assert.deepEqual(link.take(), []);
  assert.equal(rig.leader.phase, 'discovery');
  rig.stored();
  assert.equal(rig.leader.phase, 'synchronization');
  assert.deepEqual(link.take(), ['DIFF 0', 'NEWLEADER 100000000 cfg']);
  assert.deepEqual(host.takeDeeds(), []);
  rig.ack(link, z(1, 0));
  assert.deepEqual(host.takeDeeds(), ['established 1']);
  assert.deepEqual(link.take(), ['UPTODATE ffffffffffffffff']);
  assert.equal(rig.leader.phase, 'broadcast');
});

test('a lone voter is its own quorum', () => {
  const rig = new LeaderFixture();
  rig.host.ensemble = configOf('server.1=a:1:2');
  rig.host.verifiers = [makeVerifier(rig.host.ensemble)];
  assert.equal(rig.leader.epoch, 1);
  for (let step = 0; step < 3; step++) rig.stored();
  assert.equal(rig.leader.established, true);
  const zxid = rig.propose();
  rig.host.takeDeeds();
  rig.leader.broadcast?.onSynced(zxid);
  assert.deepEqual(rig.host.takeDeeds(), ['commit 100000001']);
});

test('the new epoch is one more than the highest accepted epoch reported by a member', () => {
  const rig = new LeaderFixture();
  rig.hello(4, 9, PacketType.OBSERVERINFO);
  rig.hello(9, 50);
  assert.equal(rig.leader.epoch, -1, 'neither an observer nor a stranger makes a quorum');
  rig.hello(3, 7);
  assert.equal(rig.leader.epoch, 10, 'a member that observes raises it, a stranger does not');
});

test('the first packet of a learner decides whether it is admitted', () => {
  const rows: [string, (rig: LeaderFixture) => ScriptLink, RegExp | null][] = [
    ['a Zabra follower', (rig) => rig.hello(3), null],
    ['an Apache follower', (rig) => rig.javaHello(3), null],
    ['a server outside the configuration', (rig) => rig.javaHello(77), null],
    ['our own sid', (rig) => rig.hello(1), /it has the same sid as this server/],
    ['an old protocol', (rig) => rig.javaHello(3, 1), /predates ZooKeeper 3\.4/],
    ['a newer configuration', (rig) => rig.javaHello(3, 0x10000, z(1, 1)), /newer than ours/],
    ['an epoch far beyond', (rig) => rig.hello(3, 65537), /accepted epoch 65537 is far beyond/],
    ['the last epoch', (rig) => rig.hello(3, EPOCH_MAX), /accepted epoch is 2097151 or more/],
  ];
  for (const [name, hello, wanted] of rows) {
    const link = hello(new LeaderFixture());
    if (wanted === null) assert.equal(link.closedFor, null, name);
    else assert.match(String(link.closedFor), wanted, name);
  }
  const rig = new LeaderFixture();
  const link = rig.connect();
  rig.packet(link, PacketType.ACK, 0);
  assert.match(String(link.closedFor), /its first packet is ACK/);
});

test('a leader does not start if no epoch number is left', () => {
  const rig = new LeaderFixture();
  rig.host.storage.acceptedEpoch = EPOCH_MAX;
  assert.equal(rig.leader.phase, 'over');
  assert.match(rig.host.takeDeeds().join(), /leave: the epoch has reached its maximum/);
});

test('a learner that is ahead is refused until there is a quorum, and accepted afterwards', () => {
  const rows: [number, number, RegExp | null][] = [
    [3, z(3, 4), null],
    [2, z(9, 9), null],
    [3, z(3, 5), /ahead of ours/],
    [4, z(1, 1), /ahead of ours/],
    [-1, z(9, 9), null],
  ];
  for (const [epoch, zxid, wanted] of rows) {
    const rig = new LeaderFixture();
    rig.host.holds([z(3, 3), z(3, 4)], 3);
    const link = rig.hello(2, 3);
    rig.stored();
    rig.ackEpoch(link, epoch, zxid);
    if (wanted !== null) assert.match(String(link.closedFor), wanted);
    else assert.equal(link.closedFor, null);
    const counts = wanted === null && epoch >= 0;
    assert.equal(rig.host.storage.takeAsked().includes('sync'), counts);
  }
  const rig = new LeaderFixture();
  rig.host.holds([z(3, 3), z(3, 4)], 3);
  rig.establish(rig.hello(2, 3));
  const late = rig.hello(3, 3);
  rig.ackEpoch(late, 3, z(3, 9));
  assert.equal(late.take()[1], 'TRUNC 300000004 x');
});

test('a leader steps down immediately if too many members are ahead of it', () => {
  const rig = new LeaderFixture();
  const [two, three] = [rig.hello(2, 3), rig.hello(3, 3)];
  rig.stored();
  rig.host.takeDeeds();
  rig.ackEpoch(two, 3, z(3, 4));
  assert.equal(rig.leader.isOver, false, 'another may be less far');
  rig.ackEpoch(three, 3, z(3, 4));
  assert.match(rig.host.takeDeeds().join(), /leave: too many members are ahead of this server/);
});

test('requests, sessions and touches from learners reach the server intact', () => {
  const rig = new LeaderFixture();
  const two = rig.establish();
  const auth = [{ scheme: 'ip', id: '127.0.0.1' }];
  const request = requestOf(OpCode.create, 'body');
  rig.leader.onPacket(two, packetOf(PacketType.REQUEST, -1, request, auth));
  const w = new JuteWriter();
  for (const lo of [1, 2]) {
    w.reset();
    w.long(5, lo);
    w.int(4000);
    rig.packet(two, PacketType.REVALIDATE, -1, w.toBytes());
  }
  w.reset();
  for (const lo of [1, 2]) {
    w.long(5, lo);
    w.int(4000);
  }
  rig.packet(two, PacketType.PING, z(1, 0), w.toBytes());
  rig.packet(two, 99, 0, null);
  assert.deepEqual(rig.host.takeDeeds(), [
    'request of 2: 5.1 77 1 body ip:127.0.0.1',
    'revalidate of 2: 5.1',
    'revalidate of 2: 5.2',
    'touch 5.1 4000',
    'touch 5.2 4000',
  ]);
  assert.deepEqual(two.take(), [
    'REVALIDATE ffffffffffffffff 000000050000000101',
    'REVALIDATE ffffffffffffffff 000000050000000200',
  ]);
  assert.equal(two.closedFor, null, 'an unknown packet is passed over');
});

test('a malformed packet closes the connection of the learner', () => {
  const short = new Uint8Array(11);
  const rows: [number, Uint8Array | null, RegExp][] = [
    [PacketType.PING, null, /session list/],
    [PacketType.PING, short, /session list/],
    [PacketType.REQUEST, short, /REQUEST is too short/],
    [PacketType.REQUEST, null, /REQUEST is too short/],
    [PacketType.REVALIDATE, short, /REVALIDATE is too short/],
  ];
  for (const [type, data, wanted] of rows) {
    const rig = new LeaderFixture();
    const link = rig.establish();
    rig.packet(link, type, 0, data);
    assert.match(String(link.closedFor), wanted);
  }
  const rig = new LeaderFixture();
  const link = rig.hello(2);
  rig.ackEpoch(link, 0, 0);
  assert.match(String(link.closedFor), /too early/);
  const other = rig.hello(3);
  rig.stored();
  rig.packet(other, PacketType.ACKEPOCH, 0, new Uint8Array(3));
  assert.match(String(other.closedFor), /expected a complete ACKEPOCH/);
});

test('pings are sent every half tick, and the quorum is checked every tick', () => {
  const rig = new LeaderFixture();
  const two = rig.establish();
  rig.propose();
  two.take();
  for (let ms = 0; ms < 300; ms += 10) {
    if (ms % 100 === 0) rig.packet(two, PacketType.PING, 0, new Uint8Array(0));
    rig.after(10);
  }
  assert.equal(two.take().filter((line) => line.startsWith('PING 100000001')).length, 6);
  rig.leader.onLearnerClosed(two);
  rig.host.takeDeeds();
  rig.after(50);
  rig.after(50);
  assert.deepEqual(rig.host.takeDeeds(), ['leave: a quorum of followers no longer answers']);
  assert.equal(rig.leader.phase, 'over');
});

test('a voter that joined as an observer does not count toward the quorum of the leader', () => {
  const rig = new LeaderFixture();
  const two = rig.establish();
  const three = rig.join(3, z(1, 0), PacketType.OBSERVERINFO);
  rig.ack(three, z(1, 0));
  rig.leader.onLearnerClosed(two);
  rig.host.takeDeeds();
  rig.after(50);
  rig.after(50);
  assert.deepEqual(rig.host.takeDeeds(), ['leave: a quorum of followers no longer answers']);
});

test('a follower that is being synchronised counts as live for initLimit and syncLimit', () => {
  const rig = new LeaderFixture();
  const two = rig.establish();
  rig.leader.onLearnerClosed(two);
  const again = rig.hello(2);
  rig.host.limits.initLimitTicks = 100;
  rig.host.takeDeeds();
  rig.after(1400);
  rig.after(100);
  assert.deepEqual(rig.host.takeDeeds(), [
    'gone 2',
    'leave: a quorum of followers no longer answers',
  ]);
  assert.match(String(again.closedFor), /it did not respond/);
});

test('learners that are late are closed', () => {
  const rig = new LeaderFixture();
  const two = rig.establish();
  const three = rig.join(3, z(1, 0));
  rig.ack(three, z(1, 0));
  const mute = rig.connect();
  const half = rig.join(9, z(1, 0));
  rig.propose();
  const answer = (): void => {
    for (const link of [two, three]) rig.packet(link, PacketType.PING, 0, new Uint8Array(0));
  };
  for (let ms = 0; ms < 500; ms += 50) {
    answer();
    rig.after(50);
  }
  rig.ack(two, z(1, 1));
  answer();
  rig.after(50);
  assert.match(String(three.closedFor), /did not acknowledge a proposal/);
  assert.equal(two.closedFor, null);
  for (let ms = 0; ms < 500; ms += 50) {
    answer();
    rig.after(50);
  }
  assert.match(String(mute.closedFor), /it did not respond in state "hello"/);
  assert.match(String(half.closedFor), /it did not respond in state "sync"/);
  for (let ms = 0; ms < 550; ms += 50) rig.after(50);
  assert.match(String(two.closedFor), /it was silent for 550 ms/);
  assert.equal(rig.leader.phase, 'over');
});

test('each phase before broadcast times out after initLimit, and the leader steps down', () => {
  const steps: [RegExp, (rig: LeaderFixture) => void][] = [
    [/too few followers sent FOLLOWERINFO/, () => {}],
    [/our disk is too slow/, (rig) => void rig.hello(2)],
    [
      /too few followers sent ACKEPOCH/,
      (rig) => {
        rig.hello(2);
        rig.stored();
      },
    ],
    [
      /too few followers acknowledged NEWLEADER/,
      (rig) => {
        const link = rig.hello(2);
        rig.stored();
        rig.ackEpoch(link, 0, 0);
        rig.stored();
        rig.stored();
      },
    ],
  ];
  for (const [wanted, step] of steps) {
    const rig = new LeaderFixture();
    assert.equal(rig.leader.phase, 'discovery');
    rig.after(900);
    step(rig);
    rig.after(rig.leader.epoch < 0 ? 100 : 1000);
    assert.equal(rig.leader.isOver, false);
    rig.host.takeDeeds();
    rig.after(1);
    assert.match(rig.host.takeDeeds().join(), wanted);
  }
});

test('stop closes every learner, and later inputs do nothing', () => {
  const rig = new LeaderFixture();
  const two = rig.establish();
  rig.leader.stop('this server is stopping');
  assert.equal(two.closedFor, 'this server is stopping');
  rig.ack(two, z(1, 1));
  rig.leader.broadcast?.onSynced(z(1, 1));
  rig.stored();
  rig.after(100_000);
  assert.deepEqual(rig.host.takeDeeds(), []);
  assert.equal(rig.connect().closedFor, 'the leader is stepping down');
});

test('an anonymous learner is assigned a unique sid', () => {
  const rig = new LeaderFixture();
  rig.establish();
  const silent = rig.connect();
  const link = rig.connect();
  rig.packet(link, PacketType.OBSERVERINFO, 0, encodeLearnerInfo(-2, 0));
  assert.deepEqual([silent.closedFor, link.closedFor], [null, null]);
  assert.deepEqual(
    [...rig.leader.handlers.values()].map(({ sid }) => sid),
    [2, -1, -2],
  );
  const old = rig.connect();
  rig.packet(old, PacketType.OBSERVERINFO, 0, null);
  assert.match(String(old.closedFor), /predates ZooKeeper 3\.4/);
});

test('a leader waits for a member that accepted a later epoch, then transfers leadership', () => {
  const rig = new LeaderFixture();
  const two = rig.establish();
  const outgrown = (sid: number): void => {
    const link = rig.hello(sid, 2);
    assert.equal(link.take().length, 1, 'LEADERINFO tells it our epoch');
    rig.leader.onLearnerClosed(link);
  };
  // What it voted with is of an epoch that was established before.
  rig.host.claimedEpochs.onVote(3, { ...VOTE, leader: 3, peerEpoch: 1 });
  for (let ms = 0; ms <= 1000; ms += 100) {
    outgrown(3);
    outgrown(9);
    rig.packet(two, PacketType.PING, 0, new Uint8Array(0));
    assert.equal(rig.leader.isOver, false);
    rig.after(100);
  }
  outgrown(9);
  assert.equal(rig.leader.isOver, false, 'a stranger never ends a reign');
  rig.hello(3, 2);
  rig.after(400);
  assert.match(rig.host.takeDeeds().join(), /outgrown by 2,.*hand over to 1 /);
});

test('a history from a later epoch is treated as foreign, and the leader keeps leading', () => {
  const rig = new LeaderFixture();
  const two = rig.establish();
  rig.host.claimedEpochs.onVote(3, { ...VOTE, leader: 2, peerEpoch: 7 });
  assert.equal(rig.host.claimedEpochOf(3), -1, 'a vote for another says nothing of oneself');
  rig.host.claimedEpochs.onVote(3, { ...VOTE, leader: 3, peerEpoch: 5 });
  for (let ms = 0; ms <= 3000; ms += 100) {
    const link = rig.hello(3, 5);
    assert.match(String(link.closedFor), /its history of epoch 5 is from another ensemble/);
    assert.deepEqual(link.take(), []);
    rig.packet(two, PacketType.PING, 0, new Uint8Array(0));
    rig.after(100);
    assert.equal(rig.leader.isOver, false);
  }
  const empty = rig.hello(3, 0);
  rig.ackEpoch(empty, 9, 0);
  assert.match(String(empty.closedFor), /its history of epoch 9 is from another ensemble/);
  // Its disk was emptied: it is a member like any other.
  rig.host.claimedEpochs.onVote(3, { ...VOTE, leader: 3, peerEpoch: 0 });
  assert.equal(rig.hello(3, 0).closedFor, null);
});
