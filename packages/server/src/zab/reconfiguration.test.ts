/**
 * Tests reconfiguration in leaders and learners (quorum-protocol.md 15.5): both quorums,
 * activation, the choice of the next leader, and how a replaced leader steps down.
 */

import assert from 'node:assert/strict';
import test from 'node:test';
import { bytesToHex, JuteWriter, makeZxid, PacketType, utf8Encode } from '@zabra/protocol';
import { designateLeader } from './leader/designated-leader.ts';
import { LeaderFixture } from './leader/leader-fixture.test-kit.ts';
import { LearnerFixture } from './learner/learner-fixture.test-kit.ts';
import { makeVerifier } from './quorum-verifier.ts';
import { configOf, type ScriptLink } from './script-host.test-kit.ts';

const z = makeZxid;
const HELD = z(1, 1);
const START = z(2, 0);
const [A, B, C, D] = ['a', 'b', 'c', 'd'].map((host, index) => `server.${index + 1}=${host}:1:2`);

/** Establishes server 1 as the leader of three. Servers 2, 3 and `others` follow it. */
function established(...others: readonly number[]): [LeaderFixture, Map<number, ScriptLink>] {
  const fixture = new LeaderFixture();
  fixture.host.holds([HELD], 1);
  const links = new Map([[2, fixture.establish()]]);
  for (const sid of [3, ...others]) {
    const link = fixture.join(sid, HELD);
    fixture.ack(link, START);
    link.take();
    links.set(sid, link);
  }
  return [fixture, links];
}

/** Joins the lines and encodes them as hex, which is how the fixture prints multi-line data. */
function hexOf(...lines: readonly (string | undefined)[]): string {
  return bytesToHex(utf8Encode(lines.join('\n')));
}

/** Proposes a configuration. Commits then need a quorum of both it and the committed one. */
function reconfigure(fixture: LeaderFixture, ...lines: readonly (string | undefined)[]): number {
  const text = lines.join('\n');
  const { host } = fixture;
  const zxid = fixture.propose(text);
  host.verifiers = [makeVerifier(host.ensemble), makeVerifier(configOf(text))];
  host.takeCalls();
  return zxid;
}

test('a reconfiguration needs a quorum of both the old and the new configuration', () => {
  const [fixture, links] = established(4, 5);
  const zxid = reconfigure(fixture, D, 'server.5=e:1:2', A);
  assert.equal(fixture.host.reconfig.lastSeen.members.length, 3);
  fixture.leader.broadcast?.onSynced(zxid);
  fixture.ack(links.get(2) as ScriptLink, zxid);
  assert.deepEqual(fixture.host.takeCalls(), [], 'one of the new voters is none');
  fixture.ack(links.get(4) as ScriptLink, zxid);
  const calls = fixture.host.takeCalls();
  assert.deepEqual(calls, ['commit 200000001', 'activate 200000001 1']);
  for (const sid of [2, 3, 4, 5]) {
    const found = links.get(sid)?.take().at(-1);
    assert.equal(found, 'COMMITANDACTIVATE 200000001 0000000000000001');
  }
});

test('earlier proposals are committed before a reconfiguration', () => {
  const [fixture, links] = established();
  const first = fixture.propose();
  const zxid = reconfigure(fixture, A, B);
  fixture.leader.broadcast?.onSynced(zxid);
  fixture.ack(links.get(3) as ScriptLink, zxid);
  assert.deepEqual(fixture.host.takeCalls(), []);
  fixture.ack(links.get(2) as ScriptLink, zxid);
  const [one, ...others] = fixture.host.takeCalls();
  assert.equal(one, `commit ${first.toString(16)}`);
  assert.deepEqual(others, ['commit 200000002', 'activate 200000002 1']);
});

test('an observer receives the transaction and its activation in one packet', () => {
  const [fixture, links] = established();
  const observer = fixture.join(4, HELD, PacketType.OBSERVERINFO);
  fixture.ack(observer, START);
  observer.take();
  const zxid = reconfigure(fixture, A, B, C);
  fixture.leader.broadcast?.onSynced(zxid);
  fixture.ack(links.get(2) as ScriptLink, zxid);
  const head = 'INFORMANDACTIVATE 200000001 0000000000000001';
  assert.deepEqual(observer.take(), [`${head}${hexOf(A, B, C)}`]);
});

test('a replaced leader commits nothing more, and leaves after its learners', () => {
  const [fixture, links] = established();
  const zxid = reconfigure(fixture, B, C);
  fixture.host.reconfig.end = 'another leads';
  const late = fixture.propose();
  fixture.leader.broadcast?.onSynced(late);
  for (const sid of [2, 3]) fixture.ack(links.get(sid) as ScriptLink, late);
  const wanted = ['commit 200000001', 'activate 200000001 3', 'retiring'];
  assert.deepEqual(fixture.host.takeCalls(), wanted, 'the later proposal is for the next epoch');
  assert.equal(zxid + 1, late);
  fixture.after(1);
  assert.equal(fixture.leader.isOver, false);
  const stranger = fixture.connect();
  assert.equal(stranger.closedFor, 'the leader is stepping down');
  for (const sid of [2, 3]) fixture.leader.onLearnerClosed(links.get(sid) as ScriptLink);
  fixture.after(1);
  assert.equal(fixture.host.takeCalls().at(-1), 'leave: another leads');
});

test('a replaced leader does not wait forever', () => {
  const [fixture, links] = established();
  const zxid = reconfigure(fixture, B, C);
  fixture.host.reconfig.end = 'another leads';
  fixture.leader.broadcast?.onSynced(zxid);
  for (const sid of [2, 3]) fixture.ack(links.get(sid) as ScriptLink, zxid);
  fixture.after(fixture.host.limits.tickTimeMs);
  assert.match(fixture.host.takeCalls().at(-1) ?? '', /^leave: /);
});

test('a joining learner receives a pending reconfiguration as a proposal after UPTODATE', () => {
  const [fixture, links] = established();
  const before = fixture.propose();
  reconfigure(fixture, A, B);
  const after = fixture.propose();
  const link = fixture.join(4, HELD);
  assert.deepEqual(link.take().slice(-2), [
    `PROPOSAL ${before.toString(16)} x`,
    'NEWLEADER 200000000 cfg',
  ]);
  fixture.ack(link, START);
  const wanted = ['UPTODATE ffffffffffffffff', `PROPOSAL 200000002 ${hexOf(A, B)}`];
  assert.deepEqual(link.take(), [...wanted, `PROPOSAL ${after.toString(16)} x`]);
  assert.equal(links.size, 2);
});

test('a leader that completes a configuration that excludes it does not serve', () => {
  const fixture = new LeaderFixture();
  fixture.host.reconfig.end = 'no place';
  const link = fixture.hello(2);
  fixture.stored();
  fixture.ackEpoch(link, 0, 0);
  fixture.stored();
  fixture.stored();
  fixture.ack(link, fixture.epochStart);
  assert.deepEqual(fixture.host.takeCalls(), ['retiring']);
  assert.equal(link.take().at(-1), 'UPTODATE ffffffffffffffff', 'its learners are told to go on');
  fixture.leader.onLearnerClosed(link);
  fixture.after(1);
  assert.equal(fixture.host.takeCalls().at(-1), 'leave: no place');
});

test('a member of the proposed configuration counts as a member', () => {
  const [fixture] = established();
  reconfigure(fixture, A, B, D);
  fixture.hello(4, 5);
  fixture.host.now += fixture.host.limits.initLimitTicks * fixture.host.limits.tickTimeMs + 1;
  fixture.hello(4, 5);
  assert.match(fixture.host.takeCalls().at(-1) ?? '', /member 4 has accepted epoch 5/);
});

test('the most up-to-date member leads next, if it is connected', () => {
  const from = configOf([A, B, C].join('\n'));
  const acked = new Map([
    [2, 20],
    [3, 30],
    [4, 40],
  ]);
  const there = new Set([2, 3, 4]);
  const acks = {
    ackedBy: (sid: number) => acked.get(sid) ?? -1,
    follows: (sid: number) => there.has(sid),
  };
  const next = (...lines: readonly (string | undefined)[]): number =>
    designateLeader(1, from, configOf(lines.join('\n')), 10, acks);
  assert.equal(next(A, B, C, D), 1, 'the leader itself, while it stays');
  assert.equal(next('server.1=a:1:99', B), 1, 'its election port does not matter');
  assert.equal(next('server.1=a:9:2', B), 2, 'its quorum port does');
  assert.equal(next('server.1=A.:1:2', B), 1, 'how its host is spelled does not');
  assert.equal(next(`${A}:observer`, B), 2);
  assert.equal(next(B, C, D), 4);
  there.delete(4);
  assert.equal(next(B, C, D), 3);
  acked.set(3, 20);
  assert.equal(next(B, C, D), 3, 'the larger sid of equals');
  assert.equal(next(B, C, 'group.1=2:3', 'weight.3=0'), 2, 'nobody without weight');
  acked.set(2, 9);
  assert.equal(next(B, C), 3, 'nobody who has not acknowledged it');
  assert.equal(next('server.1=a:9:2'), 1, 'alone it goes on at its new address');
});

test('a learner sees a proposed configuration immediately, during sync or broadcast', () => {
  const fixture = new LearnerFixture();
  fixture.discover();
  fixture.hear(PacketType.DIFF, z(1, 1));
  fixture.hear(PacketType.PROPOSAL, z(1, 1), [A, B].join('\n'));
  assert.deepEqual(fixture.host.takeCalls(), ['proposed 1,2']);
  fixture.hear(PacketType.COMMIT, z(1, 1));
  fixture.newLeader();
  fixture.hear(PacketType.UPTODATE, -1);
  fixture.host.takeCalls();
  fixture.hear(PacketType.PROPOSAL, z(2, 1), [A, C].join('\n'));
  fixture.hear(PacketType.PROPOSAL, z(2, 1), [A, D].join('\n'));
  assert.deepEqual(fixture.host.takeCalls(), ['proposed 1,3'], 'once');
});

test('a learner leaves when its role changes, in any phase', () => {
  const sid = new JuteWriter();
  sid.number(2);
  const serving = new LearnerFixture();
  serving.serve();
  serving.hear(PacketType.PROPOSAL, z(2, 1), [A, B].join('\n'));
  serving.host.reconfig.end = 'another role';
  serving.hear(PacketType.COMMITANDACTIVATE, z(2, 1), sid.toBytes());
  assert.deepEqual(serving.host.takeCalls().slice(1), [
    'commit 200000001',
    'activate 200000001 2',
    'leave: another role',
  ]);
  const syncing = new LearnerFixture();
  syncing.discover();
  syncing.hear(PacketType.DIFF, z(1, 1));
  syncing.hear(PacketType.PROPOSAL, z(1, 1), [A, B].join('\n'));
  syncing.host.reconfig.end = 'another role';
  syncing.hear(PacketType.COMMITANDACTIVATE, z(1, 1), sid.toBytes());
  assert.equal(syncing.host.takeCalls().at(-1), 'leave: another role');
  const told = new LearnerFixture();
  told.synchronise();
  told.host.reconfig.end = 'another role';
  told.hear(PacketType.UPTODATE, -1);
  const calls = told.host.takeCalls();
  assert.equal(calls.at(-1), 'leave: another role');
  assert.ok(!calls.includes('serving 2'), 'its clients never see the old role');
});
