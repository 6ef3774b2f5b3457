/** Provides a test fixture in which server 3 follows a simulated leader and serves clients. */

import assert from 'node:assert/strict';
import {
  type ConnectResponse,
  int64Hex,
  JuteReader,
  OpCode,
  opName,
  PacketType,
  packetName,
} from '@zabra/protocol';
import type { PeerConfig } from './api/peer-config.ts';
import { finish, follow, History, written } from './ensemble-script.test-kit.ts';
import type { FixtureClient } from './fixture-client.test-kit.ts';
import type { FixtureLink } from './fixture-link.test-kit.ts';
import { MemberFixture } from './member-fixture.test-kit.ts';

/** A serving follower, and a simulated leader that orders forwarded requests on demand. */
export class FollowerFixture {
  readonly fixture: MemberFixture;
  readonly link: FixtureLink;
  readonly history = new History(1);
  /** Forwarded requests that have not been ordered yet. */
  #requests: Uint8Array[] = [];

  constructor(changes: Partial<PeerConfig> = {}, leaderInfo?: Uint8Array) {
    this.fixture = new MemberFixture(changes);
    this.link = follow(this.fixture, 1, leaderInfo);
    this.link.say(PacketType.DIFF, 0);
    finish(this.fixture, this.link, 1);
    this.heard();
  }

  /** Describes the packets that the leader received, except ACKs. Keeps requests for `order`. */
  heard(): string[] {
    this.fixture.run();
    const packets = this.link.packets().filter(({ type }) => type !== PacketType.ACK);
    return packets.map(({ type, data }) => {
      if (type !== PacketType.REQUEST || data === null) return packetName(type);
      const r = new JuteReader().reset(data, 12, data.length);
      const opcode = r.int();
      if (opcode !== OpCode.sync) this.#requests.push(data);
      return `REQUEST ${opName(opcode)}`;
    });
  }

  /** The leader proposes and commits all that was forwarded. */
  order(): void {
    this.heard();
    for (const data of this.#requests.splice(0)) {
      const r = new JuteReader().reset(data, 0, data.length);
      r.long();
      const { hi, lo } = r;
      const entry = this.history.nextOf(hi, lo, r.int(), r.int(), data.slice(16));
      this.link.say(PacketType.PROPOSAL, this.history.zxid, entry);
      this.link.say(PacketType.COMMIT, this.history.zxid);
    }
    this.fixture.run();
  }

  client(): { readonly client: FixtureClient; readonly session: ConnectResponse } {
    const client = this.fixture.connect();
    client.greet({});
    this.order();
    const session = client.response();
    assert.ok(session !== null && session.timeoutMs === 10_000);
    return { client, session };
  }

  /** The leader's answer to REVALIDATE. */
  revalidate({ sessionHi, sessionLo }: ConnectResponse, valid: boolean): void {
    const data = written((w) => {
      w.long(sessionHi, sessionLo);
      w.bool(valid);
    });
    this.link.say(PacketType.REVALIDATE, -1, data);
    this.fixture.run();
  }

  /** Sends a PING and returns the sessions listed in the reply. */
  touches(): string[] {
    this.link.say(PacketType.PING, this.history.zxid);
    this.fixture.run();
    const data = this.link.packets().find(({ type }) => type === PacketType.PING)?.data;
    assert.ok(data !== null && data !== undefined, 'never null: that kills a Java leader');
    const r = new JuteReader().reset(data, 0, data.length);
    const found: string[] = [];
    while (r.remaining() > 0) {
      r.long();
      found.push(`${int64Hex(r.hi, r.lo)} ${r.int()}`);
    }
    return found;
  }
}
