/**
 * Tests fast failure detection between Zabra members on both ends, and that it is invisible to
 * Apache members.
 */

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { bytesToHex, makeZxid, PacketType } from '@zabra/protocol';
import { LeaderFixture } from './leader/leader-fixture.test-kit.ts';
import { LearnerFixture } from './learner/learner-fixture.test-kit.ts';
import { MemberPace } from './member-pace.ts';
import { bytesOf, type ScriptLink } from './script-host.test-kit.ts';

const z = makeZxid;
const DETECTION_MS = 600;
/** The delay between the timeout and the turn that detects it. */
const NOTICE_MS = 40;

/** A leader with one established Zabra learner, at 1000 ms; tick 2 s, syncLimit 5. */
function leaderFixture(detectionMs = DETECTION_MS): { fixture: LeaderFixture; two: ScriptLink } {
  const fixture = new LeaderFixture();
  fixture.host.limits.tickTimeMs = 2000;
  fixture.host.pace = new MemberPace(detectionMs);
  const two = fixture.establish();
  fixture.after(1);
  two.take();
  return { fixture, two };
}

function turn(fixture: LeaderFixture, ms: number): void {
  fixture.host.pace.onTurn(ms, fixture.host.now + ms);
  fixture.after(ms);
}

/** Advances time in turns of 20 ms. */
function pass(fixture: LeaderFixture, ms: number): void {
  for (let passed = 0; passed < ms; passed += 20) turn(fixture, 20);
}

function answer(fixture: LeaderFixture, link: ScriptLink, floorMs = 0): void {
  fixture.packet(link, PacketType.PING, 0, bytesOf(floorMs.toString(16).padStart(8, '0')));
}

describe('a leader with fast failure detection', () => {
  it('pings Zabra learners often with its pause length, and Apache learners as usual', () => {
    const { fixture, two } = leaderFixture();
    const java = fixture.javaHello(3);
    fixture.ackEpoch(java, 0, 0);
    fixture.ack(java, z(1, 0));
    java.takeHex();
    fixture.host.pace.floorMs = 6;
    const heard: number[] = [];
    for (let at = 0; at < 1000; at += 20) {
      turn(fixture, 20);
      answer(fixture, two);
      const pings = two.takeHex();
      if (pings === '') continue;
      heard.push(at);
      assert.match(pings, /^00000005.{16}00000008[0-9a-f]{16}ffffffff$/);
    }
    assert.ok(heard.length >= 9 && heard.length <= 10, heard.join());
    assert.deepEqual(java.take(), ['PING 100000000']);
  });

  it('closes a silent learner that agreed to detection, and steps down without a quorum', () => {
    const { fixture, two } = leaderFixture();
    answer(fixture, two);
    pass(fixture, DETECTION_MS - NOTICE_MS);
    assert.equal(two.closedFor, null);
    pass(fixture, 20);
    assert.match(two.closedFor ?? '', /it sent nothing for 580 ms/);
    assert.match(fixture.host.takeDeeds().at(-1) ?? '', /a quorum of followers no longer answers/);
    assert.equal(fixture.host.pace.silenceCount, 1);
  });

  it('waits for syncLimit when the learner has not agreed, or detection is off', () => {
    const { fixture, two } = leaderFixture();
    fixture.packet(two, PacketType.PING, 0, new Uint8Array(0));
    pass(fixture, 9980);
    assert.equal(two.closedFor, null);
    pass(fixture, 40);
    assert.match(two.closedFor ?? '', /it was silent/);
    const off = leaderFixture(0);
    answer(off.fixture, off.two);
    pass(off.fixture, 9980);
    assert.equal(off.two.closedFor, null);
  });

  it('does not mistake its own pause for silence of the learner', () => {
    const { fixture, two } = leaderFixture();
    answer(fixture, two);
    turn(fixture, 3000);
    assert.equal(two.closedFor, null);
    answer(fixture, two);
    fixture.host.pace.floorMs = 0;
    pass(fixture, 500);
    assert.equal(two.closedFor, null);
  });

  it('extends its timeout to match the pauses of either end', () => {
    const { fixture, two } = leaderFixture();
    answer(fixture, two, 2000);
    pass(fixture, 2000);
    assert.equal(two.closedFor, null);
    pass(fixture, 20);
    assert.notEqual(two.closedFor, null);
    const own = leaderFixture();
    answer(own.fixture, own.two);
    own.fixture.host.pace.onSync(1000);
    pass(own.fixture, 2000);
    assert.equal(own.two.closedFor, null);
    pass(own.fixture, 1500);
    assert.notEqual(own.two.closedFor, null);
  });

  it('reads the touch table at the start of a ping, and refuses an invalid trailer', () => {
    const { fixture, two } = leaderFixture();
    fixture.host.takeDeeds();
    fixture.packet(two, PacketType.PING, 0, bytesOf('00000001000000020000 0fa0 00000000'));
    assert.deepEqual(fixture.host.takeDeeds(), ['touch 1.2 4000']);
    fixture.packet(two, PacketType.PING, 0, bytesOf('0000000100000002'));
    assert.match(two.closedFor ?? '', /malformed/);
  });

  it('refuses a trailer from a learner that is not a Zabra server', () => {
    const { fixture } = leaderFixture();
    const java = fixture.javaHello(3);
    fixture.ackEpoch(java, 0, 0);
    fixture.ack(java, z(1, 0));
    fixture.packet(java, PacketType.PING, 0, bytesOf('00000000'));
    assert.match(java.closedFor ?? '', /malformed/);
  });
});

/** A learner that serves; tick 2 s, syncLimit 5. */
function learnerFixture(detectionMs = DETECTION_MS): LearnerFixture {
  const fixture = new LearnerFixture();
  fixture.host.limits.tickTimeMs = 2000;
  fixture.host.pace = new MemberPace(detectionMs);
  fixture.serve();
  fixture.link.takeHex();
  fixture.host.takeDeeds();
  return fixture;
}

function passLearner(fixture: LearnerFixture, ms: number): void {
  for (let passed = 0; passed < ms; passed += 20) {
    fixture.host.pace.onTurn(20, fixture.host.now + 20);
    fixture.after(20);
  }
}

describe('a learner with fast failure detection', () => {
  it('answers a Zabra leader with its own pause length after the touch table', () => {
    const fixture = learnerFixture();
    fixture.host.touches = bytesOf('0000000100000002 00000fa0');
    fixture.host.pace.floorMs = 12;
    fixture.hear(PacketType.PING, z(1, 5), bytesOf('00000008'));
    const wanted = '00000005 0000000100000005 00000010 0000000100000002 00000fa0 0000000c ffffffff';
    assert.equal(fixture.link.takeHex(), wanted.replaceAll(' ', ''));
    fixture.hear(PacketType.PING, z(1, 5));
    const java = '00000005 0000000100000005 0000000c 0000000100000002 00000fa0 ffffffff';
    assert.equal(fixture.link.takeHex(), java.replaceAll(' ', ''));
    assert.equal(bytesToHex(fixture.host.touches), '000000010000000200000fa0');
  });

  it('disconnects from a silent leader that agreed to detection', () => {
    const fixture = learnerFixture();
    fixture.hear(PacketType.PING, z(1, 0), bytesOf('00000000'));
    passLearner(fixture, DETECTION_MS - NOTICE_MS);
    assert.deepEqual(fixture.host.takeDeeds(), []);
    passLearner(fixture, 20);
    assert.deepEqual(fixture.host.takeDeeds(), [
      'leave: the leader sent nothing for 580 ms (zabra.failureDetectionMs)',
    ]);
  });

  it('waits for syncLimit if the leader is not a Zabra server, or detection is off', () => {
    for (const [detectionMs, data] of [
      [DETECTION_MS, null],
      [0, bytesOf('00000000')],
    ] as const) {
      const fixture = learnerFixture(detectionMs);
      fixture.hear(PacketType.PING, z(1, 0), data);
      passLearner(fixture, 9980);
      assert.deepEqual(fixture.host.takeDeeds(), []);
      passLearner(fixture, 40);
      assert.match(fixture.host.takeDeeds()[0] ?? '', /leave: the leader was silent/);
    }
  });
});
