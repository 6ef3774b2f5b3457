/** A fixture for a learner with a scripted leader, with the setup steps that most tests share. */

import { makeZxid, PacketType, utf8Encode } from '@zabra/protocol';
import { encodeLeaderInfo } from '../learner-info.ts';
import { packetOf, ScriptLearnerHost, type ScriptLink } from '../script-host.test-kit.ts';
import { Learner } from './learner.ts';

export class LearnerFixture {
  readonly host = new ScriptLearnerHost();
  readonly addresses: { host: string; port: number }[] = [{ host: 'leader', port: 2888 }];
  #learner: Learner | null = null;

  /** Created and started on first use, so that a test can set up the host first. */
  get learner(): Learner {
    if (this.#learner === null) {
      this.#learner = new Learner(this.host, 3, () => this.addresses);
      this.#learner.start();
    }
    return this.#learner;
  }

  /** The connection dialled last. */
  get link(): ScriptLink {
    return this.host.dials.at(-1)?.link as ScriptLink;
  }

  stored(): void {
    this.learner.onStored(this.host.storage.lastToken);
  }

  after(ms: number): void {
    this.host.now += ms;
    this.learner.tick();
  }

  hear(type: number, zxid: number, data: Uint8Array | string | null = null): void {
    const bytes = typeof data === 'string' ? utf8Encode(data) : data;
    this.learner.onPacket(this.link, packetOf(type, zxid, bytes));
  }

  /** Runs the handshake until FOLLOWERINFO is sent. */
  connect(): void {
    void this.learner;
    this.learner.onDialed(this.link);
  }

  /** Runs the handshake until ACKEPOCH is sent. */
  discover(epoch = 2): void {
    this.connect();
    this.hear(PacketType.LEADERINFO, makeZxid(epoch, 0), encodeLeaderInfo());
    if (this.learner.phase === 'discovery') this.stored();
  }

  /** Runs the handshake, with an empty DIFF, until ACK(e:0) is sent. */
  synchronise(epoch = 2): void {
    this.discover(epoch);
    this.hear(PacketType.DIFF, this.host.storage.lastLoggedZxid);
    this.newLeader(epoch);
  }

  newLeader(epoch = 2): void {
    this.hear(PacketType.NEWLEADER, makeZxid(epoch, 0), 'cfg');
    this.stored();
    this.stored();
  }

  /** Runs the handshake until UPTODATE is received. */
  serve(epoch = 2): void {
    this.synchronise(epoch);
    this.hear(PacketType.UPTODATE, -1);
    this.link.take();
    this.host.takeCalls();
    this.host.storage.takeAsked();
  }
}
