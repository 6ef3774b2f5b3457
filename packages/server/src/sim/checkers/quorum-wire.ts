/**
 * Checks quorum packets as they are sent: they must be in protocol order, and the state that each
 * packet reports must already be on disk. The checker parses the raw bytes, so it does not have to
 * trust the servers.
 *
 * This covers invariants I10, I12, I13, I23 and I24 of quorum-protocol.md 21, and the table in
 * section 8.2 of that document.
 */

import {
  counterOf,
  epochOf,
  JuteReader,
  makeZxid,
  PacketType,
  packetName,
  QuorumPacketReader,
  readAckEpochData,
  ZXID_NONE,
  zxidToHex,
} from '@zabra/protocol';
import { decodeLeaderInfo, decodeLearnerInfo } from '../../zab/learner-info.ts';
import { isOwnPacket, OwnPacket } from '../../zab/own-packets.ts';
import type { Packet } from '../../zab/packet.ts';
import type { Endpoint } from '../world/sim-net.ts';
import type { Durability } from './durability.ts';
import type { Ledger } from './ledger.ts';
import { SnapSkipper } from './snap-skipper.ts';
import { expectThat } from './violation.ts';

const SPEAK = 'No packet is sent before the state that it reports is on disk';
const ORDER = 'Packets of one connection are in order';
const BOUND = 'A damaged member never claims less history than it had logged before the damage';
const OWN = 'Members that appear to be Apache servers receive no Zabra protocol extensions';

/** The designated leader's sid, which precedes the transaction in an INFORMANDACTIVATE. */
const SID_BYTES = 8;
const DATA_BYTES_MAX = 4 * 1024 * 1024;

/** One quorum connection as seen from outside. */
class Conversation {
  readonly learnerSid: number;
  readonly leaderSid: number;
  /** Whether each end has declared itself as Zabra. */
  isLearnerOurs = false;
  isObserver = false;
  isLeaderOurs = false;
  /** The epoch in LEADERINFO; -1 before it. */
  epoch = -1;
  /** The last zxid that the learner had when it connected, unless the leader truncated it. */
  heldZxid = 0;
  lastProposed = 0;
  lastCommitted = 0;
  /** The zxid that the learner must have on disk before it acknowledges NEWLEADER. */
  baseZxid = 0;
  newLeaderSaid = false;
  newLeaderAcked = false;
  upToDateSaid = false;
  lastAcked = 0;

  constructor(learnerSid: number, leaderSid: number) {
    this.learnerSid = learnerSid;
    this.leaderSid = leaderSid;
  }
}

/** One direction of a quorum connection. */
class Ear {
  readonly #reader: QuorumPacketReader;
  #snap: SnapSkipper | null = null;

  constructor(onPacket: (packet: Packet) => void) {
    this.#reader = new QuorumPacketReader(DATA_BYTES_MAX, {
      onPacket: (type, zxid, buffer, start, end, auth) => {
        onPacket({ type, zxid, buffer, start, end, auth });
        if (type !== PacketType.SNAP) return;
        this.#snap = new SnapSkipper();
        this.#reader.enterRaw();
      },
      onRaw: (buffer, start, end) => this.#onRaw(buffer, start, end),
      onPacketError: (reason, found) => {
        expectThat(false, ORDER, `a packet cannot be read: ${reason} ${found}`);
      },
    });
  }

  push(bytes: Uint8Array): void {
    this.#reader.push(bytes, 0, bytes.length);
  }

  #onRaw(buffer: Uint8Array, start: number, end: number): number {
    const snap = this.#snap as SnapSkipper;
    const consumed = snap.push(buffer, start, end);
    if (snap.isEnded && consumed === end - start) this.#reader.leaveRaw();
    return consumed;
  }
}

export class QuorumWire {
  readonly #ledger: Ledger;
  readonly #durability: Durability;
  readonly #ears = new Map<Endpoint, Ear>();

  constructor(ledger: Ledger, durability: Durability) {
    this.#ledger = ledger;
    this.#durability = durability;
  }

  /** Called for bytes sent on a quorum connection. */
  onSent(from: Endpoint, sidOf: (host: string) => number, bytes: Uint8Array): void {
    let ear = this.#ears.get(from);
    if (ear === undefined) {
      const { dialler, acceptor } = from.connection;
      const conversation = new Conversation(sidOf(dialler.host), sidOf(acceptor.host));
      this.#ears.set(dialler, new Ear((packet) => this.#onLearnerPacket(conversation, packet)));
      this.#ears.set(acceptor, new Ear((packet) => this.#onLeaderPacket(conversation, packet)));
      ear = this.#ears.get(from) as Ear;
    }
    ear.push(bytes);
  }

  #onLearnerPacket(c: Conversation, packet: Packet): void {
    const { type, zxid, buffer, start, end } = packet;
    const history = this.#durability.history(c.learnerSid);
    const where = () => `server ${c.learnerSid} sends ${packetName(type)} ${zxidToHex(zxid)}`;
    const wasDamaged = this.#durability.wasDamaged(c.learnerSid);
    expectThat(c.isLeaderOurs || !isOwnPacket(type), OWN, where);
    switch (type) {
      case PacketType.FOLLOWERINFO:
      case PacketType.OBSERVERINFO: {
        c.isLearnerOurs = decodeLearnerInfo(packet).zabraVersion > 0;
        c.isObserver = type === PacketType.OBSERVERINFO;
        const { acceptedEpoch } = history;
        expectThat(
          wasDamaged ? epochOf(zxid) >= acceptedEpoch : epochOf(zxid) === acceptedEpoch,
          SPEAK,
          () => `${where()}, on disk ${acceptedEpoch}`,
        );
        break;
      }
      case PacketType.ACKEPOCH: {
        c.heldZxid = zxid;
        const epoch = readAckEpochData(new JuteReader().reset(buffer, start, end));
        if (wasDamaged) {
          // An ACKEPOCH with epoch -1 does not count toward the leader's quorum.
          const isEnough = epoch === -1 || c.isObserver || zxid >= history.lastLoggedZxid;
          expectThat(
            isEnough,
            BOUND,
            () => `${where()}, it had ${zxidToHex(history.lastLoggedZxid)}`,
          );
          break;
        }
        expectThat(history.acceptedEpoch >= c.epoch, SPEAK, () => `${where()} to epoch ${c.epoch}`);
        const { lastZxid } = history;
        const held = () => `${where()}, its disk ends at ${zxidToHex(lastZxid)}`;
        // Zxid -1 asks a leader at zxid 0 for SNAP, and must not count toward its quorum.
        const claimsNothing = zxid === 0 || (zxid === ZXID_NONE && epoch === -1);
        expectThat(claimsNothing || this.#ledger.isEndOf(zxid, lastZxid), SPEAK, held);
        const isGivenUp = epoch === 0 && this.#mayGiveUp(c, Math.max(lastZxid, 0));
        const isTrue = epoch === -1 || epoch === history.currentEpoch || isGivenUp;
        expectThat(
          isTrue,
          SPEAK,
          () => `${where()} of epoch ${epoch}, on disk ${history.currentEpoch}`,
        );
        break;
      }
      case PacketType.ACK:
        this.#onAck(c, zxid, where);
        break;
    }
  }

  /**
   * A learner may discard its history in favor of a member that has data, if no quorum depends on
   * it. A removed voter must still keep the znodes of clients (ADR 25).
   */
  #mayGiveUp(c: Conversation, endZxid: number): boolean {
    const ledger = this.#ledger;
    if (c.isObserver || ledger.committedUpTo(endZxid) === 0) return true;
    return ledger.isBareAt(endZxid) && ledger.configurations.isRetiredAfter(c.learnerSid, endZxid);
  }

  #onAck(c: Conversation, zxid: number, where: () => string): void {
    const history = this.#durability.history(c.learnerSid);
    if (zxid === makeZxid(c.epoch, 0)) {
      const { currentEpoch } = history;
      expectThat(c.newLeaderSaid, ORDER, () => `${where()} before NEWLEADER`);
      expectThat(
        currentEpoch >= c.epoch,
        SPEAK,
        () => `${where()}, currentEpoch on disk ${currentEpoch}`,
      );
      const base = () => `${where()}, but ${zxidToHex(c.baseZxid)} is not on its disk`;
      expectThat(history.has(c.baseZxid), SPEAK, base);
      c.newLeaderAcked = true;
      return;
    }
    expectThat(c.newLeaderAcked, ORDER, () => `${where()} before its ACK of NEWLEADER`);
    expectThat(zxid > c.lastAcked, ORDER, () => `${where()} after ${zxidToHex(c.lastAcked)}`);
    expectThat(history.has(zxid), SPEAK, () => `${where()}, but it is not on its disk`);
    c.lastAcked = zxid;
  }

  #onLeaderPacket(c: Conversation, packet: Packet): void {
    const { type, zxid, start, end } = packet;
    const where = () => `leader ${c.leaderSid} sends ${packetName(type)} ${zxidToHex(zxid)}`;
    expectThat(c.isLearnerOurs || !isOwnPacket(type), OWN, where);
    switch (type) {
      case PacketType.PING:
        // Between Zabra members, a PING carries a lease.
        expectThat(c.isLearnerOurs || end <= start, OWN, () => `${where()} with data`);
        break;
      case PacketType.LEADERINFO:
        c.isLeaderOurs = decodeLeaderInfo(packet).version > 0;
        c.epoch = epochOf(zxid);
        break;
      case PacketType.PROPOSAL:
      case PacketType.INFORM:
        this.#onProposal(c, packet, start, where);
        if (type === PacketType.INFORM) this.#onCommit(c, zxid, where);
        break;
      case PacketType.COMMIT:
      case OwnPacket.COMMIT_RANGE:
      case PacketType.COMMITANDACTIVATE:
        this.#onCommit(c, zxid, where);
        break;
      case OwnPacket.LEADER_SYNCED: {
        const isSynced = this.#durability.history(c.leaderSid).has(zxid);
        expectThat(isSynced, SPEAK, () => `${where()}, but it is not on its disk`);
        this.#expectUpToDate(c, where);
        break;
      }
      case PacketType.INFORMANDACTIVATE:
        this.#onProposal(c, packet, start + SID_BYTES, where);
        this.#onCommit(c, zxid, where);
        break;
      case PacketType.TRUNC:
      case PacketType.SNAP:
        // An epoch's start zxid is not a transaction: truncating to it keeps what precedes it.
        c.baseZxid = counterOf(zxid) === 0 && type === PacketType.TRUNC ? 0 : zxid;
        c.heldZxid = zxid;
        break;
      case PacketType.NEWLEADER: {
        const { acceptedEpoch } = this.#durability.history(c.leaderSid);
        expectThat(acceptedEpoch >= c.epoch, SPEAK, () => `${where()}, on disk ${acceptedEpoch}`);
        c.newLeaderSaid = true;
        break;
      }
      case PacketType.UPTODATE:
        expectThat(c.newLeaderAcked, ORDER, () => `${where()} before its ACK of NEWLEADER`);
        c.upToDateSaid = true;
        break;
    }
  }

  /** `start` is the offset of the transaction in the packet's buffer. */
  #onProposal(c: Conversation, packet: Packet, start: number, where: () => string): void {
    const { zxid, buffer, end } = packet;
    this.#ledger.onSeen(buffer, start, end);
    this.#expectUpToDate(c, where);
    const last = () => `${where()} after ${zxidToHex(c.lastProposed)}`;
    expectThat(zxid > c.lastProposed, ORDER, last);
    c.lastProposed = zxid;
  }

  /** Released Apache learners fail on a transaction between NEWLEADER and UPTODATE (S7). */
  #expectUpToDate(c: Conversation, where: () => string): void {
    expectThat(!c.newLeaderSaid || c.upToDateSaid, ORDER, () => `${where()} before UPTODATE`);
  }

  #onCommit(c: Conversation, zxid: number, where: () => string): void {
    this.#expectUpToDate(c, where);
    const isKnown = zxid <= Math.max(c.lastProposed, c.heldZxid);
    expectThat(isKnown, ORDER, () => `${where()} before its PROPOSAL`);
    expectThat(
      zxid > c.lastCommitted,
      ORDER,
      () => `${where()} after ${zxidToHex(c.lastCommitted)}`,
    );
    c.lastCommitted = zxid;
    if (!c.newLeaderSaid) c.baseZxid = zxid;
    // During synchronization, a leader may send COMMIT for inherited history before a quorum has
    // it. Nothing is served based on those commits.
    if (epochOf(zxid) === c.epoch) this.#durability.onCommitted(zxid);
  }
}
