/**
 * Holds the leader's state for one learner, and sends packets to that learner in the right order
 * (quorum-protocol.md 6.2; ZooKeeper's `LearnerHandler`). The leader first sends DIFF, TRUNC or
 * SNAP, followed by the data that the learner lacks. It then sends the outstanding proposals,
 * NEWLEADER and finally UPTODATE.
 *
 * While a snapshot or a long DIFF is being sent, later packets are queued. Proposals and commits
 * are also queued between NEWLEADER and UPTODATE. The reason is that Apache learners lose a COMMIT
 * that arrives in that interval (quorum-protocol.md 22).
 */

import { assert, type Id, JuteWriter, PacketType, ZXID_NONE } from '@zabra/protocol';
import { Since } from '../declaration.ts';
import { Hearing } from '../hearing.ts';
import { OwnPacket, type Slack } from '../own-packets.ts';
import { encodeTestimony, hasDigest, type Testimony, type TreeWitness } from '../testimony.ts';
import type {
  HistoryStream,
  LearnerOwner,
  PacketLink,
  SnapshotStream,
  ZabLimits,
} from '../zab-host.ts';
import { type LearnerBody, SnapshotBody } from './learner-body.ts';
import { RoundTrips } from './round-trips.ts';
import { WaitingPackets } from './waiting-packets.ts';

/** The factor by which the queue limit is raised while a learner synchronizes. */
const JOINING_FACTOR = 16;
/** This much memory is always available, so ordinary writes skip the check. */
const AFFORDABLE_BYTES = 1 << 20;

export type HandlerState =
  | 'hello' // waiting for FOLLOWERINFO or OBSERVERINFO
  | 'contested' // another connection has its sid, and may be alive
  | 'epoch' // it waits until the new epoch is fixed and stored
  | 'ack-epoch' // LEADERINFO sent, ACKEPOCH awaited
  | 'synced-wait' // it waits until the leader is ready to synchronise
  | 'sync' // history and NEWLEADER queued, ACK(e:0) awaited
  | 'acked' // ACK(e:0) received; it waits until the leader is established
  | 'broadcast'; // UPTODATE sent

/** Traffic statistics for one learner's connection. */
class LearnerTraffic {
  readonly sinceMs: number;
  received = 0;
  sent = 0;
  /** The number of client requests that the learner has forwarded. */
  requests = 0;

  constructor(sinceMs: number) {
    this.sinceMs = sinceMs;
  }

  reset(): void {
    this.received = 0;
    this.sent = 0;
    this.requests = 0;
  }
}

type Headroom = Slack & { readonly refusals: number; atCost: number | null };

export class LearnerHandler implements LearnerOwner {
  readonly link: PacketLink;
  state: HandlerState = 'hello';
  sid = -1;
  isObserver = false;
  /** The version that the learner declared; 0 for an Apache member. */
  zabraVersion = 0;
  /** Whether both ends support leases, and so add fields to their PINGs. */
  hasLease = false;
  acceptedEpoch = 0;
  /** Last zxid the learner reported in ACKEPOCH. */
  lastZxid = 0;
  /** The learner's last zxid if a DIFF preserves its whole history; otherwise -1. */
  keptZxid = -1;
  /** Highest proposal it has acknowledged; acknowledgements arrive in zxid order. */
  ackedZxid = -1;
  /** The highest ACK received before ACK(e:0), as old Java learners send them (S6). */
  earlyAckZxid = -1;
  /** Highest proposal queued for it. */
  lastSentZxid = -1;
  /** The zxid of the last LEADER_SYNCED. */
  reportedZxid = -1;
  /** When bytes last arrived from it. */
  heardMs: number;
  /** When the first PING since then was sent; -1 if none was. */
  unansweredSinceMs = -1;
  /** When we sent the last PING that it has answered. */
  pingedMs: number = Number.NEGATIVE_INFINITY;
  /** The start of the last lease that it was sent, on its own clock. */
  grantedMs: number = Number.NEGATIVE_INFINITY;
  readonly traffic: LearnerTraffic;
  readonly hearing = new Hearing();
  readonly roundTrips = new RoundTrips();
  /** The deadline for the learner's current step. */
  deadlineMs: number;
  /** Until this time, the learner counts as live even if it is not in sync. */
  readonly graceUntilMs: number;
  /** Since when a proposal has been waiting for an ACK without progress; -1 if none is waiting. */
  unackedSinceMs = -1;
  /** The last time at which that proposal may still have been on its way. */
  inTransitMs = 0;
  /** When it was sent UPTODATE. */
  upToDateMs = 0;
  /** The number of its syncs that have not been answered. */
  syncsWaiting = 0;
  /** The search of the log files for its missing history; null until the search starts. */
  search: HistoryStream | null = null;
  /** The deadline of the search. */
  searchUntilMs = 0;
  /** Its reply to the last DIGEST; null until it arrives. */
  testimony: Testimony | null = null;
  /** Its last HEADROOM; the host sets `atCost` when it has seen the report. */
  headroom: Headroom = { refusals: 0, slackBytes: Infinity, logSlackBytes: Infinity, atCost: 0 };
  #toldRefusals = 0;
  #body: LearnerBody | null = null;
  /**
   * Packets queued until the body is sent: the proposals outstanding at its start, and NEWLEADER.
   */
  readonly #afterBody = new WaitingPackets();
  readonly #untilUpToDate = new WaitingPackets();

  constructor(link: PacketLink, nowMs: number, deadlineMs: number, graceUntilMs: number) {
    this.link = link;
    this.heardMs = nowMs;
    this.traffic = new LearnerTraffic(nowMs);
    this.deadlineMs = deadlineMs;
    this.graceUntilMs = graceUntilMs;
  }

  /**
   * Whether every proposal and commit is queued for the learner, which starts at the sync decision.
   */
  get isForwarded(): boolean {
    return this.state === 'sync' || this.state === 'acked' || this.state === 'broadcast';
  }

  /** Whether the learner is a Zabra member of version `since` or later (see `Since`). */
  has(since: number): boolean {
    return this.zabraVersion >= since;
  }

  get isStreaming(): boolean {
    return this.#body !== null;
  }

  get isStreamingSnapshot(): boolean {
    return this.#body?.isSnapshot ?? false;
  }

  /** Whether synchronization is waiting for the search of the log files. */
  get isSearching(): boolean {
    return this.state === 'synced-wait' && this.search !== null;
  }

  /** The total number of bytes queued for the learner. */
  get queuedBytes(): number {
    return this.link.unsentBytes + this.#afterBody.bytes + this.#untilUpToDate.bytes;
  }

  /**
   * Whether its queue exceeds the limit because it is not reading (T35). Outstanding proposals are
   * queued for every learner and do not count.
   */
  isOverfull(limits: ZabLimits, outstandingBytes: number): boolean {
    const behindBytes = this.queuedBytes - outstandingBytes;
    if (behindBytes <= Math.min(limits.queueBytesMax, AFFORDABLE_BYTES)) return false;
    // Writes accumulate while a large tree is transferred and stored.
    const isJoining = this.state !== 'broadcast' || this.#untilUpToDate.bytes > 0;
    const bytesMax = Math.min(
      limits.queueBytesMax * (isJoining ? JOINING_FACTOR : 1),
      limits.queueRoomBytes() * (isJoining ? 2 : 1),
    );
    return behindBytes > bytesMax;
  }

  get overfullReason(): string {
    const limit = 'The maximum queue size is reduced when memory is low (see zabra.memoryLimit)';
    return `it lags too far behind: ${this.queuedBytes} bytes are queued for it. ${limit}`;
  }

  send(type: number, zxid: number, data: Uint8Array | null = null): void {
    this.traffic.sent++;
    const waiting = this.#waitingRoom();
    if (waiting === null) this.link.send(type, zxid, data);
    else waiting.add(type, zxid, data);
  }

  sendRange(type: number, zxid: number, buffer: Uint8Array, start: number, end: number): void {
    this.traffic.sent++;
    const waiting = this.#waitingRoom();
    if (waiting === null) this.link.sendRange(type, zxid, buffer, start, end);
    else waiting.addRange(type, zxid, buffer, start, end);
  }

  /** Called for each commit, in order. Sends nothing if the follower commits it on its own. */
  sendCommit(zxid: number): void {
    if (zxid <= this.reportedZxid && zxid <= this.ackedZxid) return;
    if (this.has(Since.RANGES) && this.#waitingRoom() === null) {
      this.traffic.sent++;
      this.link.mergeCommit(zxid);
    } else this.send(PacketType.COMMIT, zxid);
  }

  /** A PING may overtake the packets held until UPTODATE. Never call this while a body is sent. */
  ping(zxid: number, data: Uint8Array | null, stamp: readonly Id[]): void {
    this.traffic.sent++;
    this.link.send(PacketType.PING, zxid, data, stamp);
  }

  startSnapshot(stream: SnapshotStream, witness: TreeWitness): void {
    const data =
      this.has(Since.DIGEST_CHECK) && hasDigest(witness) ? encodeTestimony(witness) : null;
    this.link.send(PacketType.SNAP, stream.zxid, data);
    this.#body = new SnapshotBody(stream);
  }

  /** `zxid` is the DIFF's zxid. The body closes its source. */
  startHistory(zxid: number, matchPoint: Uint8Array | null, body: LearnerBody): void {
    this.link.send(PacketType.DIFF, zxid, matchPoint);
    this.#body = body;
    this.search = null;
  }

  /**
   * Sends as much bulk data as the network accepts. Returns whether there was progress, or why the
   * learner must be dropped.
   */
  stream(): boolean | string {
    const body = this.#body;
    if (body === null) return this.state === 'broadcast' && this.#untilUpToDate.leave(this.link);
    const step = body.advance(this.link);
    if (step === 'failed') return body.failure;
    if (step === 'done') {
      body.close();
      this.#body = null;
      this.#afterBody.leave(this.link, true);
    }
    return step !== 'waits';
  }

  sendNewLeader(zxid: number, ensembleText: Uint8Array): void {
    this.send(PacketType.NEWLEADER, zxid, ensembleText);
    this.state = 'sync';
  }

  /** Sends UPTODATE, then the packets held for it; see `stream`. */
  sendUpToDate(nowMs: number): void {
    assert(this.#body === null, 'Cannot send UPTODATE while a snapshot or DIFF is being sent');
    this.link.send(PacketType.UPTODATE, ZXID_NONE, null);
    this.state = 'broadcast';
    this.upToDateMs = nowMs;
    // The learner may have been silent while it waited for us, so restart its timeout.
    this.onHeard(nowMs);
    if (this.lastSentZxid > this.ackedZxid) this.unackedSinceMs = nowMs;
    this.#untilUpToDate.leave(this.link);
  }

  /** Called when bytes arrive from the learner, even if they complete no packet. */
  onHeard(nowMs: number): void {
    this.heardMs = nowMs;
    this.unansweredSinceMs = -1;
  }

  /** The learner has answered the PING that we sent at `pingedMs`. */
  onAnswered(pingedMs: number, nowMs: number): void {
    if (this.pingedMs <= this.unackedSinceMs && this.hasLease) this.inTransitMs = nowMs;
    if (pingedMs > this.pingedMs) this.roundTrips.add(nowMs - pingedMs);
    this.pingedMs = Math.max(this.pingedMs, pingedMs);
  }

  onProposalQueued(zxid: number, nowMs: number): void {
    this.lastSentZxid = zxid;
    if (this.state === 'broadcast' && this.unackedSinceMs < 0) this.unackedSinceMs = nowMs;
  }

  /**
   * Announces the successor, after the last transaction of this term. Apache members are not
   * notified and look for the next leader themselves.
   */
  handOver(successorSid: number, zxid: number): void {
    if (!this.has(Since.HAND_OVER)) return;
    const w = new JuteWriter(8);
    w.number(successorSid);
    this.sendRange(OwnPacket.HAND_OVER, zxid, w.buffer, 0, w.position);
  }

  /** Sends REFUSALS if the value has changed. */
  tellRefusals(refusals: number): void {
    if (refusals === this.#toldRefusals) return;
    if (!this.has(Since.HEADROOM) || this.state !== 'broadcast') return;
    this.#toldRefusals = refusals;
    const w = new JuteWriter(4);
    w.int(refusals);
    this.sendRange(OwnPacket.REFUSALS, ZXID_NONE, w.buffer, 0, w.position);
  }

  /** Notifies the learner that a session has moved, so that the next leader sees only one owner. */
  onSessionMoved(sessionHi: number, sessionLo: number): void {
    if (!this.has(Since.HAND_OVER) || this.state !== 'broadcast') return;
    const w = new JuteWriter(8);
    w.long(sessionHi, sessionLo);
    this.sendRange(OwnPacket.SESSION_MOVED, ZXID_NONE, w.buffer, 0, w.position);
  }

  onAcked(zxid: number, nowMs: number): void {
    this.ackedZxid = zxid;
    this.unackedSinceMs = zxid >= this.lastSentZxid ? -1 : nowMs;
  }

  close(reason: string): void {
    this.#body?.close();
    this.#body = null;
    this.endSearch();
    this.link.close(reason);
  }

  /** Closes the connection after everything queued has been sent. */
  finish(reason: string): void {
    this.#untilUpToDate.leave(this.link, true);
    this.link.finish(reason);
  }

  /** Ends the search of the log files. */
  endSearch(): void {
    this.search?.close();
    this.search = null;
  }

  #waitingRoom(): WaitingPackets | null {
    const isUpToDate = this.state !== 'sync' && this.state !== 'acked';
    if (!isUpToDate || this.#untilUpToDate.bytes > 0) return this.#untilUpToDate;
    return this.#body === null ? null : this.#afterBody;
  }
}
