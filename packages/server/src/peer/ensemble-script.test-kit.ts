/**
 * Simulates the other two members of a three-member ensemble for the server under test
 * (`MemberFixture`). A simulated member acts either as that server's leader or as its learner.
 */

import assert from 'node:assert/strict';
import {
  ErrorCode,
  JuteWriter,
  makeZxid,
  OPEN_ACL_UNSAFE,
  OpCode,
  PacketType,
  writeAckEpochData,
  writeAclVector,
  writeLearnerInfo,
} from '@zabra/protocol';
import type { GeneralCode } from '../ops/base/general-refusals.ts';
import { ReplicatedState } from '../ops/replicated-state.ts';
import { stateOptions } from './api/options.ts';
import { configOf, HASHES, WALL_START_MS } from './fixture-config.test-kit.ts';
import type { FixtureLink } from './fixture-link.test-kit.ts';
import { AGREE, ledBy2, MemberFixture } from './member-fixture.test-kit.ts';

const SESSION_HI = 0x01000000;

export function written(write: (w: JuteWriter) => void): Uint8Array {
  const w = new JuteWriter();
  write(w);
  return w.toBytes();
}

/** A simulated leader's history: the transactions of one session that creates znodes. */
export class History {
  readonly state: ReplicatedState;
  readonly #epoch: number;
  #counter = 0;

  constructor(epoch: number) {
    this.state = new ReplicatedState(stateOptions(configOf(), 1), HASHES);
    this.#epoch = epoch;
  }

  get zxid(): number {
    return makeZxid(this.#epoch, this.#counter);
  }

  /** Creates and applies the next transaction, for session 1 of server 1. */
  next(opcode: number, body: Uint8Array): Uint8Array {
    return this.nextOf(SESSION_HI, 1, this.#counter + 1, opcode, body);
  }

  /** If `sessionError` is not OK, the request fails with that error, whatever its content. */
  nextOf(
    sessionHi: number,
    sessionLo: number,
    cxid: number,
    opcode: number,
    body: Uint8Array,
    sessionError: GeneralCode = ErrorCode.OK,
  ): Uint8Array {
    this.#counter++;
    const range = { buffer: body, start: 0, end: body.length };
    const request = { sessionHi, sessionLo, cxid, opcode, ...range, identities: [] };
    const entry = new JuteWriter();
    this.state.prepare(request, sessionError, this.zxid, WALL_START_MS, entry);
    const bytes = entry.toBytes();
    this.state.apply(bytes, 0, bytes.length);
    return bytes;
  }

  create(path: string): Uint8Array {
    return this.next(OpCode.create, createBody(path));
  }

  /** The body of SNAP, with its signature. */
  snapshot(): Uint8Array {
    const stream = this.state.openStream();
    const bytes = written((w) => {
      while (stream.next(w, 1 << 20));
      w.string('BenWasHere');
    });
    stream.close();
    return bytes;
  }
}

export function createBody(path: string, flags = 0): Uint8Array {
  return written((w) => {
    w.string(path);
    w.bytes(new Uint8Array(10));
    writeAclVector(w, OPEN_ACL_UNSAFE);
    w.int(flags);
  });
}

/** The LEADERINFO payload of an Apache leader. */
const LEADER_INFO = written((w) => w.int(0x10000));

/** Makes the member follow server 2 and accept `epoch`. */
export function follow(
  fixture: MemberFixture,
  epoch: number,
  leaderInfo = LEADER_INFO,
): FixtureLink {
  fixture.voter = ledBy2(epoch);
  fixture.until(() => fixture.quorum.some(({ closed }) => closed === ''));
  fixture.run();
  const { link } = fixture;
  link.say(PacketType.LEADERINFO, makeZxid(epoch, 0), leaderInfo);
  fixture.run();
  return link;
}

/** Completes synchronization by sending NEWLEADER and UPTODATE. */
export function finish(fixture: MemberFixture, link: FixtureLink, epoch: number): void {
  link.say(PacketType.NEWLEADER, makeZxid(epoch, 0), new Uint8Array(0));
  fixture.run();
  link.say(PacketType.UPTODATE, -1);
  fixture.run();
  assert.equal(fixture.peer.status().serving, true);
}

/** A member with znodes /0, /1, ... as transactions 1:1, 1:2, ..., learnt from server 2. */
export function memberWith(count: number, fixture = new MemberFixture()): History {
  const history = new History(1);
  const link = follow(fixture, 1);
  link.say(PacketType.DIFF, makeZxid(1, count));
  for (let index = 0; index < count; index++) {
    link.say(PacketType.PROPOSAL, makeZxid(1, index + 1), history.create(`/${index}`));
    link.say(PacketType.COMMIT, makeZxid(1, index + 1));
  }
  finish(fixture, link, 1);
  return history;
}

export function hello(fixture: MemberFixture, sid: number, acceptedEpoch: number): FixtureLink {
  const link = fixture.join(sid);
  const info = { sid, protocolVersion: 0x10000, configVersion: 0 };
  link.say(
    PacketType.FOLLOWERINFO,
    makeZxid(acceptedEpoch, 0),
    written((w) => writeLearnerInfo(w, info)),
  );
  fixture.run();
  return link;
}

/** Makes the member lead with server 1 as its follower. Returns server 1's end of the link. */
export function lead(
  fixture: MemberFixture,
  learnerZxid: number,
  currentEpoch: number,
): FixtureLink {
  fixture.voter = AGREE;
  fixture.until(() => fixture.peer.status().role === 'leader');
  const link = hello(fixture, 1, currentEpoch);
  link.say(
    PacketType.ACKEPOCH,
    learnerZxid,
    written((w) => writeAckEpochData(w, currentEpoch)),
  );
  fixture.run();
  link.say(PacketType.ACK, makeZxid(currentEpoch + 1, 0));
  fixture.run();
  assert.equal(fixture.peer.status().serving, true);
  return link;
}

/** Joins another learner, with an empty history, to the established leader of epoch 1. */
export function joinLate(fixture: MemberFixture, sid: number): FixtureLink {
  const link = hello(fixture, sid, 0);
  link.say(
    PacketType.ACKEPOCH,
    0,
    written((w) => writeAckEpochData(w, 0)),
  );
  fixture.run();
  link.say(PacketType.ACK, makeZxid(1, 0));
  fixture.run();
  return link;
}

/** Forwards a request as a learner. Session 0 belongs to no client and never expires. */
export function forward(
  link: FixtureLink,
  sessionHi: number,
  sessionLo: number,
  opcode: number,
  body: Uint8Array,
): void {
  link.say(
    PacketType.REQUEST,
    -1,
    written((w) => {
      w.long(sessionHi, sessionLo);
      w.int(1);
      w.int(opcode);
      w.raw(body, 0, body.length);
    }),
  );
}

export function forwardCreate(link: FixtureLink, path: string): void {
  forward(link, 0, 0, OpCode.create, createBody(path));
}

/** Asserts that the member's vote matches the state that a restart would load (I13, I14). */
export function assertVotesAsDisk(fixture: MemberFixture, zxid: number): void {
  fixture.voter = () => null;
  fixture.until(() => fixture.peer.status().phase === 'election');
  const status = fixture.peer.status();
  assert.equal(status.lastProcessedZxid, zxid);
  assert.equal(status.lastLoggedZxid, zxid);
  const other = new MemberFixture({}, fixture.disk.copy());
  other.run();
  const restarted = other.peer.status();
  assert.equal(restarted.lastLoggedZxid, zxid);
  assert.equal(restarted.digest, status.digest);
  assert.equal(restarted.currentEpoch, status.currentEpoch);
}
