/**
 * Tests the scenarios of quorum-protocol.md 22 that concern this module. Those about the disk (S9,
 * S11, S12), the server between roles (S3, S16, S17), reconfiguration (S22), dumps (S23) and SASL
 * (S24) are tested in the responsible modules.
 */

import assert from 'node:assert/strict';
import test from 'node:test';
import { makeZxid, PacketType, Prng, ServerState } from '@zabra/protocol';
import { ElectionMesh } from './election/election-mesh.ts';
import { FastLeaderElection } from './election/fast-leader-election.ts';
import { LeaderFixture } from './leader/leader-fixture.test-kit.ts';
import { LearnerFixture } from './learner/learner-fixture.test-kit.ts';
import { makeVerifier } from './quorum-verifier.ts';
import { bytesOf, configOf, ScriptLink, THREE_TEXT } from './script-host.test-kit.ts';
import type { Vote } from './vote.ts';

const z = makeZxid;
const { PROPOSAL, COMMIT, NEWLEADER, UPTODATE, DIFF, TRUNC, SNAP } = PacketType;

test('S1: the leader compares learners with the end of its log, committed or not', () => {
  const rig = new LeaderFixture();
  rig.host.holds([z(1, 1), z(1, 2)], 1);
  const behind = rig.hello(2, 1);
  rig.stored();
  rig.ackEpoch(behind, 1, z(1, 2));
  assert.equal(behind.closedFor, null);
  // What is in the log, and was never committed, is history that every follower gets.
  rig.stored();
  rig.stored();
  const other = rig.join(3, z(1, 1));
  assert.deepEqual(other.take().slice(1, 4), [
    'DIFF 100000002 x',
    'PROPOSAL 100000002 x',
    'COMMIT 100000002',
  ]);
});

test('S2: a learner that is not known to drop dirty snapshots gets SNAP in place of TRUNC', () => {
  const rig = new LeaderFixture();
  rig.host.holds([z(1, 1), z(1, 2)], 1);
  rig.establish();
  const java = rig.javaHello(3);
  rig.ackEpoch(java, -1, z(1, 5));
  java.rawBytes = 18;
  assert.equal(java.take()[1], 'SNAP 200000000');
  const zabra = rig.hello(3);
  rig.ackEpoch(zabra, -1, z(1, 5));
  assert.equal(zabra.take()[1], 'TRUNC 100000002 x');
});

test('S3: after SNAP or TRUNC, no packet is processed until the disk matches memory', () => {
  const rig = new LearnerFixture();
  rig.discover();
  rig.hear(SNAP, z(1, 9));
  rig.learner.onSnapshotReceived(null);
  assert.equal(rig.link.isPaused, true);
  rig.hear(PROPOSAL, z(1, 10), 'x');
  assert.match(rig.host.takeDeeds().join(), /leave: it sent PROPOSAL in step "installing"/);
  assert.deepEqual(rig.host.storage.takeAsked(), ['acceptedEpoch 2', 'sync']);
});

test('S4, S10: for crash safety, the history is stored, then currentEpoch, before the ACK', () => {
  const rig = new LearnerFixture();
  rig.discover();
  rig.hear(DIFF, z(1, 1));
  rig.hear(PROPOSAL, z(1, 1), 'x');
  rig.hear(COMMIT, z(1, 1));
  rig.link.take();
  rig.host.storage.takeAsked();
  rig.hear(NEWLEADER, z(2, 0), 'cfg');
  assert.deepEqual([rig.link.take(), rig.host.storage.takeAsked()], [[], ['sync']]);
  rig.learner.onStored(rig.host.storage.lastToken - 1);
  assert.deepEqual([rig.link.take(), rig.host.storage.takeAsked()], [[], []], 'an older store');
  rig.stored();
  assert.deepEqual([rig.link.take(), rig.host.storage.takeAsked()], [[], ['currentEpoch 2']]);
  rig.stored();
  assert.deepEqual(rig.link.take(), ['ACK 200000000']);
});

test('S5: NEWLEADER follows the complete sync data, which reflects one point in time', () => {
  const rig = new LeaderFixture();
  rig.host.limits.queueBytesMax = 1 << 22;
  rig.host.holds([z(1, 5)], 1);
  const two = rig.establish();
  const link = rig.hello(3);
  link.take();
  link.unsentBytes = 1 << 20;
  rig.ackEpoch(link, 0, 0);
  const zxid = rig.propose('while it streams');
  rig.leader.broadcast?.onSynced(zxid);
  rig.ack(two, zxid);
  link.unsentBytes = 0;
  rig.after(1);
  link.rawBytes = 18;
  const names = link.take().map((line) => line.split(' ').slice(0, 2).join(' '));
  assert.deepEqual(names, [
    'SNAP 200000000',
    'body 736e61700000000a42656e57617348657265',
    'NEWLEADER 200000000',
    'PING 200000001',
  ]);
  rig.ack(link, z(2, 0));
  assert.deepEqual(link.take(), [
    'UPTODATE ffffffffffffffff',
    'PROPOSAL 200000001 while it streams',
    'COMMIT 200000001',
  ]);
});

test('S6, leader: an early ACK is not mistaken for that of NEWLEADER, and counts after it', () => {
  const rig = new LeaderFixture();
  rig.establish();
  const zxid = rig.propose();
  const early = rig.join(3, z(1, 0));
  early.take();
  rig.ack(early, zxid);
  assert.deepEqual(early.take(), []);
  rig.leader.broadcast?.onSynced(zxid);
  assert.deepEqual(rig.host.takeDeeds(), [], 'its history may not be on its disk');
  rig.ack(early, z(1, 0));
  assert.deepEqual(rig.host.takeDeeds(), ['commit 100000001']);
  assert.deepEqual(early.take(), ['UPTODATE ffffffffffffffff', 'COMMIT 100000001']);
});

test('S6, learner: NEWLEADER is acknowledged first, even if a proposal is on disk earlier', () => {
  const rig = new LearnerFixture();
  rig.discover();
  rig.hear(DIFF, 0);
  rig.hear(PROPOSAL, z(2, 1), 'x');
  rig.hear(NEWLEADER, z(2, 0), 'cfg');
  rig.learner.onSynced(z(2, 1));
  rig.stored();
  rig.learner.onSynced(z(2, 1));
  rig.stored();
  assert.deepEqual(rig.link.take().slice(2), ['ACK 200000000']);
  rig.learner.onSynced(z(2, 1));
  assert.deepEqual(rig.link.take(), ['ACK 200000001']);
});

test('S7, leader: no proposals or commits are sent between NEWLEADER and UPTODATE', () => {
  const rig = new LeaderFixture();
  const two = rig.establish();
  const before = rig.propose('before');
  const link = rig.join(3, z(1, 0));
  assert.deepEqual(link.take().slice(2), ['PROPOSAL 100000001 before', 'NEWLEADER 100000000 cfg']);
  const after = rig.propose('after');
  rig.leader.broadcast?.onSynced(after);
  rig.ack(two, before);
  rig.ack(two, after);
  assert.deepEqual(link.take(), []);
  rig.ack(link, z(1, 0));
  assert.deepEqual(link.take(), [
    'UPTODATE ffffffffffffffff',
    'PROPOSAL 100000002 after',
    'COMMIT 100000001',
    'COMMIT 100000002',
  ]);
});

test('S7, learner: a COMMIT between NEWLEADER and UPTODATE is matched to its proposal', () => {
  const rig = new LearnerFixture();
  rig.discover();
  rig.hear(DIFF, 0);
  rig.hear(PROPOSAL, z(2, 1), 'x');
  rig.newLeader();
  rig.hear(COMMIT, z(2, 1));
  rig.hear(PROPOSAL, z(2, 2), 'x');
  rig.hear(UPTODATE, -1);
  rig.hear(COMMIT, z(2, 2));
  const deeds = rig.host.takeDeeds();
  assert.deepEqual(deeds, ['ensemble cfg', 'commit 200000001', 'serving 2', 'commit 200000002']);
});

test('S8: a stopped role logs nothing, sends nothing, and ignores late disk completions', () => {
  const rig = new LearnerFixture();
  rig.serve();
  rig.hear(PROPOSAL, z(2, 1), 'x');
  rig.host.storage.takeAsked();
  rig.learner.onLinkClosed(rig.link, 'reset');
  rig.host.takeDeeds();
  rig.learner.onSynced(z(2, 1));
  rig.hear(PROPOSAL, z(2, 2), 'x');
  rig.hear(COMMIT, z(2, 1));
  assert.deepEqual(rig.link.take(), []);
  assert.deepEqual([rig.host.storage.takeAsked(), rig.host.takeDeeds()], [[], []]);
});

test('S13: synchronised transactions are applied before NEWLEADER is acknowledged', () => {
  const rig = new LearnerFixture();
  rig.discover();
  rig.hear(DIFF, z(1, 2));
  for (const counter of [1, 2]) {
    rig.hear(PROPOSAL, z(1, counter), 'x');
    rig.hear(COMMIT, z(1, counter));
  }
  rig.hear(NEWLEADER, z(2, 0), 'cfg');
  rig.link.take();
  assert.equal(rig.host.lastProcessedZxid, z(1, 2));
  rig.stored();
  rig.stored();
  assert.deepEqual(rig.link.take(), ['ACK 200000000']);
});

test('S14: a learner adds synchronised transactions to its committed log without gaps', () => {
  const rig = new LearnerFixture();
  rig.host.holds([z(1, 1)], 1);
  rig.discover();
  rig.hear(DIFF, z(1, 3));
  for (const counter of [2, 3]) {
    rig.hear(PROPOSAL, z(1, counter), 'x');
    rig.hear(COMMIT, z(1, counter));
  }
  rig.newLeader();
  rig.hear(UPTODATE, -1);
  rig.hear(PROPOSAL, z(2, 1), 'x');
  rig.hear(COMMIT, z(2, 1));
  const { committedLog } = rig.host;
  const zxids = Array.from({ length: committedLog.length }, (_, i) => committedLog.at(i).zxid);
  assert.deepEqual(zxids, [z(1, 1), z(1, 2), z(1, 3), z(2, 1)]);
});

test('S15: no transaction is lost between the sync decision and learner registration', () => {
  const rig = new LeaderFixture();
  const two = rig.establish();
  const zxids = [1, 2, 3].map(() => rig.propose());
  rig.leader.broadcast?.onSynced(zxids[0] as number);
  rig.ack(two, zxids[0] as number);
  rig.host.lastProcessedZxid = z(1, 1);
  const link = rig.hello(3);
  rig.ackEpoch(link, 0, 0);
  link.rawBytes = 18;
  const first = link.take();
  assert.deepEqual(first.filter((line) => !line.startsWith('body')).slice(1), [
    'SNAP 100000001',
    'PROPOSAL 100000002 x',
    'PROPOSAL 100000003 x',
    'NEWLEADER 100000000 cfg',
  ]);
  rig.leader.broadcast?.onSynced(zxids[2] as number);
  rig.ack(two, zxids[2] as number);
  rig.propose();
  rig.ack(link, z(1, 0));
  assert.deepEqual(link.take(), [
    'UPTODATE ffffffffffffffff',
    'COMMIT 100000002',
    'COMMIT 100000003',
    'PROPOSAL 100000004 x',
  ]);
});

function meshOf(sid: number, dials: ScriptLink[], heard: number[]): ElectionMesh {
  return new ElectionMesh(
    {
      sid,
      electionAddresses: [{ host: 'own', port: 1 }],
      ensembleText: 'cfg',
      pendingText: '',
      gapZxid: 0,
      ownHistory: { id: 0, since: 0 },
      nowMs: () => 0,
      log: () => {},
      dial: () => {
        const link = new ScriptLink();
        dials.push(link);
        return link;
      },
      onNotification: (from) => heard.push(from),
      onConnected: () => {},
    },
    configOf(THREE_TEXT).members,
    { multiAddress: false, connectTimeoutMs: 5000, helloTimeoutMs: 5000, authenticates: false },
    new Prng(1),
  );
}

const LOOKING: Vote = {
  state: ServerState.LOOKING,
  leader: 3,
  zxid: 0,
  electionEpoch: 1,
  peerEpoch: 0,
};

test('S18: an unresponsive member does not delay votes to the others', () => {
  const dials: ScriptLink[] = [];
  const mesh = meshOf(3, dials, []);
  mesh.send(1, LOOKING);
  mesh.send(2, LOOKING);
  assert.equal(dials.length, 2, 'dialled side by side');
  const second = dials[1] as ScriptLink;
  mesh.onDialed(second);
  assert.ok(second.takeHex().length > 120, 'INIT and the vote, while the other dial hangs');
});

test('S19: established members agree, whichever round they learned of their leader in', () => {
  const decided: Vote[] = [];
  const election = new FastLeaderElection({
    sid: 1,
    isObserver: false,
    verifiers: [makeVerifier(configOf(THREE_TEXT))],
    memberSids: [],
    pollMaxMs: 1000,
    emptyNeedsAllVoters: false,
    awaitsData: false,
    nowMs: () => 0,
    log: () => {},
    sendVote: () => {},
    connectAll: () => {},
    isConnected: () => true,
    onDecided: (vote) => void decided.push(vote),
  });
  election.start(z(1, 7), 1);
  const base = { leader: 3, peerEpoch: 2 };
  const { FOLLOWING, LEADING } = ServerState;
  election.onNotification(2, { ...base, state: FOLLOWING, zxid: z(1, 3), electionEpoch: 9 });
  election.onNotification(3, { ...base, state: LEADING, zxid: z(1, 5), electionEpoch: 4 });
  assert.equal(decided[0]?.leader, 3);
});

test('S20: truncated and malformed votes are dropped, and the mesh keeps running', () => {
  const heard: number[] = [];
  const mesh = meshOf(1, [], heard);
  const link = new ScriptLink();
  mesh.onAccepted(link);
  const init = 'ffffffffffff0000 0000000000000003 00000003 613a31';
  const vote =
    '00000000 0000000000000003 0000000000000000 0000000000000001 0000000000000000 00000002';
  const frames = [
    '00000004 00000000',
    '0000001b 00000000 0000000000000003 0000000000000000 00000000000000',
    `0000002c ${vote} ffffffff`,
    `0000002c ${vote} 00000001`,
    `0000002c ${vote} 7fffffff`,
    '0000001c 00000009 0000000000000003 0000000000000000 0000000000000001',
    `0000002c ${vote} 00000000`,
  ];
  const bytes = bytesOf(init + frames.join(''));
  mesh.onBytes(link, bytes, 0, bytes.length);
  assert.deepEqual(heard, [3]);
  assert.equal(link.closedFor, null);
});

test('a proposal that a follower acknowledged is never truncated while the ACK may count', () => {
  // Released leaders answer this follower with TRUNC, though its ACK may commit the proposal.
  const rig = new LeaderFixture();
  const two = rig.establish();
  const zxid = rig.propose();
  rig.ack(two, zxid);
  rig.leader.onLearnerClosed(two);
  const again = rig.join(2, zxid);
  assert.equal(again.take()[1], 'DIFF 100000001');
  rig.host.takeDeeds();
  rig.leader.broadcast?.onSynced(zxid);
  assert.deepEqual(rig.host.takeDeeds(), ['commit 100000001']);
  assert.equal(again.closedFor, null);
});

test('S11: a TRUNC that fails on disk is never treated as successful', () => {
  const rig = new LearnerFixture();
  rig.host.holds([z(1, 5)], 1);
  rig.discover();
  rig.hear(TRUNC, z(1, 2));
  assert.throws(() => rig.learner.onTruncated(true), /TRUNC ended at another zxid/);
});
