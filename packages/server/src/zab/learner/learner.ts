/**
 * Implements the Zab protocol for a follower or observer (ZooKeeper's `Learner`, `Follower`,
 * `Observer`; quorum-protocol.md 6, 8 and 9; Zab.tla actions `Follower*`). The server creates a new
 * `Learner` each time it joins a leader. The learner connects, accepts the new epoch, synchronizes,
 * and then follows the leader. `learner-traffic.ts` handles the packets that follow DIFF, TRUNC or
 * SNAP.
 *
 * The learner acknowledges only what is on its disk:
 * - It stores acceptedEpoch before it sends ACKEPOCH.
 * - It stores the leader's data, and then currentEpoch, before it acknowledges NEWLEADER.
 * - It syncs the transaction log before it acknowledges a proposal.
 *
 * While the learner waits for its disk, it pauses the connection, so that no packet is processed
 * before the write completes (see quorum-protocol.md 22, scenario S7).
 */

import {
  assert,
  counterOf,
  epochOf,
  type HostPort,
  makeZxid,
  PacketType,
  packetName,
  utf8Decode,
  ZXID_NONE,
  zxidToHex,
} from '@zabra/protocol';
import { isZabra, objectionToVersion, ZABRA_VERSION } from '../declaration.ts';
import { type Evidence, isForeign, whyForeign } from '../foreign-history.ts';
import { decodeLeaderInfo, encodeEpoch, encodeLearnerInfo } from '../learner-info.ts';
import type { SessionClaim } from '../leader/leader-host.ts';
import type { PacketLink } from '../links.ts';
import { matchPointIn, matchPointOf } from '../match-point.ts';
import { OwnPacket } from '../own-packets.ts';
import type { ForwardedRequest, Packet } from '../packet.ts';
import type { Proposal } from '../proposal.ts';
import type { SessionSecret } from '../session-secret.ts';
import { decodeDigestReport, encodeDigestReport, DigestComparison } from '../digest-report.ts';
import { LeaderDial } from './leader-dial.ts';
import { LeaderTimeout } from './leader-timeout.ts';
import type { LearnerHost } from './learner-host.ts';
import { type LearnerPhase, type LearnerStep, objectionToEpoch, phaseOf } from './learner-step.ts';
import { LearnerTraffic } from './learner-traffic.ts';

const NO_ROOM = 'the disk has no room for more transactions';

export class Learner {
  readonly leaderSid: number;
  readonly #host: LearnerHost;
  readonly #addresses: () => readonly HostPort[];
  #dial: LeaderDial;
  #link: PacketLink | null = null;
  #step: LearnerStep = 'connecting';
  #epoch = -1;
  /** The history id that the leader sent, or 0. */
  #historyId = 0;
  /** The session secret that the leader sent, or null. */
  #secret: SessionSecret | null = null;
  /** The token of the disk write that the step is waiting for, or 0. */
  #token = 0;
  /** Null until disk and memory are at the point from which the leader's history continues. */
  #traffic: LearnerTraffic | null = null;
  #syncKind: '' | 'DIFF' | 'TRUNC' | 'SNAP' = '';
  /** The zxid of the DIFF, TRUNC or SNAP packet. The history that follows must reach it. */
  #opZxid = -1;
  /** Our history cannot be repaired, so we claim to have none and the leader sends SNAP (T31). */
  #wantsSnapshot: boolean;
  readonly watch: LeaderTimeout;

  constructor(host: LearnerHost, leaderSid: number, addresses: () => readonly HostPort[]) {
    this.leaderSid = leaderSid;
    this.#host = host;
    this.#addresses = addresses;
    this.#dial = new LeaderDial(host, addresses);
    // A damaged voter first reports how far its history went, to reject a leader that has less.
    const isDamaged = host.stateCheck.damagedZxidMax !== null;
    this.#wantsSnapshot = host.yieldsHistory || (isDamaged && host.isObserver);
    this.watch = new LeaderTimeout(host);
  }

  get phase(): LearnerPhase {
    return phaseOf[this.#step];
  }

  /** Epoch of the leader; -1 before LEADERINFO. */
  get epoch(): number {
    return this.#epoch;
  }

  /** True after UPTODATE. */
  get serving(): boolean {
    return this.#step === 'serving';
  }

  get step(): LearnerStep {
    return this.#step;
  }

  /** The kind of synchronization; '' until the leader has chosen one. */
  get syncKind(): '' | 'DIFF' | 'TRUNC' | 'SNAP' {
    return this.#syncKind;
  }

  /** Starts connecting; call it once. */
  start(): void {
    this.#dial.start();
  }

  onDialed(link: PacketLink): void {
    if (this.#step !== 'connecting' || !this.#dial.onDialed(link)) {
      link.close('this connection is not needed');
      return;
    }
    const { sid, isObserver, configVersion, storage } = this.#host;
    this.#link = link;
    this.#step = 'hello';
    this.watch.onHeard();
    link.send(
      isObserver ? PacketType.OBSERVERINFO : PacketType.FOLLOWERINFO,
      makeZxid(storage.acceptedEpoch, 0),
      encodeLearnerInfo(sid, configVersion, ZABRA_VERSION, storage.sessionSecret),
    );
  }

  /** Also called for a failed dial. */
  onLinkClosed(link: PacketLink, reason: string): void {
    if (this.#step === 'connecting') this.#dial.onLinkClosed(link, reason);
    else if (link !== this.#link) return;
    else if (this.#step === 'hello' && this.#host.isObserver && this.#dial.redial()) {
      this.#step = 'connecting';
      this.#link = null;
    } else this.#leave(`the connection to the leader closed: ${reason}`);
  }

  /** Any bytes are a sign of life, because a large packet may take long on a slow link. */
  onBytes(link: PacketLink): void {
    if (link === this.#link) this.watch.onHeard();
  }

  onPacket(link: PacketLink, packet: Packet): void {
    if (link !== this.#link || this.#step === 'over') return;
    this.watch.onHeard();
    switch (this.#step) {
      case 'hello':
        this.#onLeaderInfo(packet);
        return;
      case 'op':
        this.#onOp(link, packet);
        return;
      case 'history':
        if (packet.type === PacketType.NEWLEADER) this.#onNewLeader(link, packet);
        else if (packet.type === OwnPacket.DIGEST) this.#onDigest(link, packet);
        else this.#onHistory(packet);
        return;
      case 'disputing':
        if (packet.type === OwnPacket.DIVERGED) this.#onDiverged(packet.zxid);
        return;
      case 'acked':
      case 'serving': {
        if (packet.type === PacketType.UPTODATE) {
          this.#onUpToDate();
          return;
        }
        if (packet.type === OwnPacket.DIGEST) {
          this.#onDigest(link, packet);
          return;
        }
        const fault = this.#traffic?.onPacket(packet) ?? null;
        if (fault === null) this.#traffic?.holdBack();
        else this.#leave(fault);
        return;
      }
      default:
        this.#leave(`it sent ${packetName(packet.type)} in step "${this.#step}"`);
    }
  }

  /** Called when the disk write with this token has completed. */
  onStored(token: number): void {
    if (token !== this.#token || this.#step === 'over') return;
    this.#token = 0;
    switch (this.#step) {
      case 'promising':
        this.#sendAckEpoch(this.#host.storage.currentEpoch);
        return;
      case 'installing':
        this.#startHistory();
        return;
      case 'syncing-log':
        // Store the data, then the epoch that depends on it, then send the ACK (S10, S4).
        this.#step = 'storing-epoch';
        this.#storeCurrentEpoch();
        return;
      case 'storing-epoch':
        this.#sendAckNewLeader();
        return;
      default:
    }
  }

  /** Our log is on stable storage up to `zxid`. */
  onSynced(zxid: number): void {
    if (this.#step !== 'over' && this.#traffic?.onSynced(zxid) === true) this.watch.onHeard();
  }

  /** Called with the result of `SyncTarget.truncate`. */
  onTruncated(done: boolean): void {
    if (this.#step !== 'truncating') return;
    if (done) this.#startHistory();
    else this.#askForSnapshot('the truncation point is not in the local history');
  }

  /** Called when the body of SNAP is complete, or with the reason why it is unusable. */
  onSnapshotReceived(error: string | null): void {
    if (this.#step !== 'snapshot') return;
    if (error !== null) {
      this.#leave(error);
      return;
    }
    // Only a leader that sends its history id steps down in favor of another history.
    if (this.#historyId !== 0 && this.#host.resync.nameLostHistory()) {
      this.#leave("our history differs from the leader's and contains client writes");
      return;
    }
    const { stateCheck, digestEvidence } = this.#host;
    const contestedZxid =
      this.#wantsSnapshot || isForeign(this.#snapEvidence) ? null : stateCheck.contestedZxid;
    if (contestedZxid !== null) {
      this.#link?.send(
        OwnPacket.DIGEST,
        contestedZxid,
        encodeDigestReport(digestEvidence, DigestComparison.DIFFERS),
      );
      this.#step = 'disputing';
      return;
    }
    this.#link?.pause();
    this.#step = 'installing';
    this.#token = this.#host.resync.installSnapshot(this.#historyId);
  }

  /** Call at least every 20 ms, after the turn's other inputs. */
  tick(): void {
    if (this.#step === 'over') return;
    if (this.#step === 'connecting') {
      this.#dial.tick();
      if (this.#dial.failure !== null) this.#leave(this.#dial.failure);
      return;
    }
    if (this.isWaitingForDisk) return;
    const late = this.watch.lateness(this.#step);
    if (late !== null) this.#leave(this.#host.isDeaf ? NO_ROOM : late);
    else if (this.#step === 'serving') {
      this.#traffic?.reportUnasked();
      this.#traffic?.reports.reportStarvation();
    }
  }

  /** The disk has no room for the next transaction, but may have for a snapshot instead. */
  replaceLog(): void {
    const mayAsk = this.#step === 'history' && this.#syncKind !== 'SNAP';
    if (mayAsk && this.#traffic?.isReconfigured !== true) this.#askForSnapshot(NO_ROOM);
    else this.#leave(NO_ROOM);
  }

  /** Ends the role. The peer then makes the disk consistent. */
  stop(reason: string): void {
    this.#step = 'over';
    this.#dial.stop(reason);
    this.#link?.close(reason);
    this.#link = null;
  }

  /** Sends a client's write or sync to the leader. Only while `serving`. */
  forward(request: ForwardedRequest): void {
    this.#traffic?.forward(request);
  }

  report(isFinal = false): void {
    this.#traffic?.reportNow(isFinal);
  }

  /** Yields the logged but uncommitted proposals, oldest first. */
  unapplied(): Iterable<Proposal> {
    return this.#traffic?.history.unapplied() ?? [];
  }

  /** The last transaction that was received and accepted; -1 until the history has started. */
  get lastSeenZxid(): number {
    return this.#traffic?.history.lastSeen ?? ZXID_NONE;
  }

  get uncommittedBytes(): number {
    return this.#traffic?.history.pendingBytes ?? 0;
  }

  /** Null until the history has started. */
  get reports() {
    return this.#traffic?.reports ?? null;
  }

  /** Null until the history has started. */
  get handOver() {
    return this.#traffic?.handOver ?? null;
  }

  /** Asks whether a session that is moving here is alive. `onRevalidated` gets the reply. */
  revalidate(
    sessionHi: number,
    sessionLo: number,
    timeoutMs: number,
    ticket: Uint8Array | null = null,
  ): void {
    this.#traffic?.revalidate(sessionHi, sessionLo, timeoutMs, ticket);
  }

  /** See `LeaderHost.onSessionClaim`. `onRevalidated` gets the reply. */
  claim(sessionHi: number, sessionLo: number, claim: SessionClaim): void {
    this.#traffic?.claim(sessionHi, sessionLo, claim);
  }

  #storeCurrentEpoch(): void {
    const { storage } = this.#host;
    // A leader that sends no secret cannot verify the passwords that are computed from ours.
    const own = storage.sessionSecret;
    const secret = this.#secret ?? (own === null ? null : { key: own.key, isShared: false });
    if (secret !== null) storage.storeSessionSecret(secret);
    // A leader that sends no history id continues the history that is on our disk by now.
    this.#token = storage.storeCurrentEpoch(this.#epoch, this.#historyId || storage.historyId);
  }

  get isWaitingForDisk(): boolean {
    return this.#token !== 0 || this.#step === 'truncating' || this.#traffic?.isHeldBack === true;
  }

  /** `FollowerProcessLEADERINFO`. */
  #onLeaderInfo(packet: Packet): void {
    const { type, zxid } = packet;
    if (type !== PacketType.LEADERINFO || zxid < 0 || counterOf(zxid) !== 0) {
      this.#leave(`it sent ${packetName(type)} of ${zxidToHex(zxid)}, expected LEADERINFO`);
      return;
    }
    const { version, historyId, secret } = decodeLeaderInfo(packet);
    this.#host.leaderVersion = version;
    this.#historyId = historyId;
    this.#secret = secret;
    const fault = version < 0 ? 'its LEADERINFO is too short' : objectionToVersion(version);
    if (fault !== null) {
      this.#leave(fault);
      return;
    }
    const epoch = epochOf(zxid);
    const { acceptedEpoch } = this.#host.storage;
    const askedEpoch = this.#wantsSnapshot ? this.#epoch : -1;
    const objection =
      objectionToEpoch(epoch, acceptedEpoch, askedEpoch) ??
      this.#host.stateCheck.objectionToLeader(epoch);
    if (objection !== null) {
      this.#leave(objection);
      return;
    }
    this.#epoch = epoch;
    if (epoch === acceptedEpoch) {
      this.#sendAckEpoch(-1);
      return;
    }
    this.#step = 'promising';
    this.#token = this.#host.storage.storeAcceptedEpoch(epoch);
  }

  /** Call only after acceptedEpoch is on stable storage. */
  #sendAckEpoch(currentEpoch: number): void {
    this.#step = 'op';
    this.watch.onHeard();
    const { storage, stateCheck } = this.#host;
    // A leader sends DIFF to a learner at its own zxid, so the request for SNAP must lie below it.
    const noHistory = this.#opZxid === 0 ? ZXID_NONE : 0;
    const heldZxid = stateCheck.damagedZxidMax ?? storage.lastLoggedZxid;
    const lastZxid = this.#wantsSnapshot ? noHistory : heldZxid;
    // Otherwise a leader that should replace our history would consider it ahead of its own.
    const epoch = this.#host.yieldsHistory ? Math.min(currentEpoch, 0) : currentEpoch;
    const { appliedZxid, leaderVersion } = this.#host;
    const isUseful = isZabra(leaderVersion) && !this.#wantsSnapshot;
    const data = encodeEpoch(epoch, isUseful ? appliedZxid : ZXID_NONE);
    this.#link?.send(PacketType.ACKEPOCH, lastZxid, data);
  }

  #onOp(link: PacketLink, packet: Packet): void {
    const { type, zxid } = packet;
    this.#opZxid = zxid;
    this.#host.resync.applyLogged(type === PacketType.TRUNC ? zxid : Number.POSITIVE_INFINITY);
    const foreign = whyForeign(this.#evidenceIn(packet));
    if (this.#wantsSnapshot && type !== PacketType.SNAP) {
      this.#leave(`it sent ${packetName(type)} although we have no usable history`);
    } else if (type !== PacketType.SNAP && this.#host.stateCheck.damagedZxidMax !== null) {
      this.#askForSnapshot('our history is damaged');
    } else if (type !== PacketType.SNAP && foreign !== null) {
      this.#host.resync.onForeignHistory();
      this.#askForSnapshot(foreign);
    } else if (type === PacketType.DIFF) {
      this.#syncKind = 'DIFF';
      this.#host.log('info', 'Learner', `Getting a diff from the leader 0x${zxidToHex(zxid)}`);
      this.#startHistory();
    } else if (type === PacketType.TRUNC) {
      this.#syncKind = 'TRUNC';
      this.#step = 'truncating';
      link.pause();
      if (zxid < 0) this.#askForSnapshot('its TRUNC has an invalid zxid');
      else this.#host.resync.truncate(zxid);
    } else if (type === PacketType.SNAP && zxid >= 0 && epochOf(zxid) <= this.#epoch) {
      this.#syncKind = 'SNAP';
      if (foreign !== null) this.#host.resync.onForeignHistory();
      this.#step = 'snapshot';
      this.#host.stateCheck.onSnapshotAnnounced(decodeDigestReport(packet));
      this.#host.resync.receiveSnapshot(link, zxid);
    } else {
      this.#leave(`it sent ${packetName(type)} of ${zxidToHex(zxid)}, not DIFF, TRUNC or SNAP`);
    }
  }

  /** What a DIFF, TRUNC or SNAP reveals about the leader's history. */
  #evidenceIn(packet: Packet): Evidence {
    if (packet.type === PacketType.SNAP) return this.#snapEvidence;
    const { storage, committedLog, resync } = this.#host;
    const { historyId: ownId, committedZxid, lastLoggedZxid, mayHaveRunStandalone } = storage;
    const zxid = packet.type === PacketType.TRUNC ? packet.zxid : lastLoggedZxid;
    const points = {
      zxid,
      ownPoint: matchPointIn(committedLog, zxid),
      point: matchPointOf(packet),
    };
    if (packet.type !== PacketType.TRUNC)
      return { kind: 'DIFF', ...points, ownId, id: this.#historyId };
    const log = { ownId, committedZxid, lastLoggedZxid, mayHaveRunStandalone };
    return { kind: 'TRUNC', ...points, ...log, writtenSince: resync.writtenSince };
  }

  get #snapEvidence(): Evidence {
    return { kind: 'SNAP', ownId: this.#host.storage.historyId, id: this.#historyId };
  }

  /** Called once disk and memory are at the point from which the leader's history continues. */
  #startHistory(): void {
    const link = this.#link as PacketLink;
    const { lastLoggedZxid } = this.#host.storage;
    if (this.#syncKind !== 'DIFF') {
      // An epoch mark is not a transaction, so the truncated log may end before it.
      const isMark = counterOf(this.#opZxid) === 0 && lastLoggedZxid <= this.#opZxid;
      assert(isMark || lastLoggedZxid === this.#opZxid, `${this.#syncKind} ended at another zxid`);
    }
    this.#traffic = new LearnerTraffic(this.#host, link, this.watch);
    this.#step = 'history';
    this.watch.onHeard();
    if (this.#syncKind !== 'DIFF') link.resume();
  }

  #onHistory(packet: Packet): void {
    const fault = this.#traffic?.onTransaction(packet) ?? null;
    if (fault === null) this.#traffic?.holdBack();
    else if (this.#syncKind === 'SNAP' || this.#traffic?.isReconfigured) this.#leave(fault);
    else this.#askForSnapshot(fault);
  }

  #onDigest(link: PacketLink, packet: Packet): void {
    const theirs = decodeDigestReport(packet);
    const { stateCheck, digestEvidence } = this.#host;
    if (this.#step === 'history' && theirs !== null && stateCheck.awaitsComparison(theirs)) {
      // No new proposal has arrived yet, so the leader's commits catch up before a later attempt.
      return this.#leave('our mismatching digest cannot be compared until its zxid is committed');
    }
    const comparison =
      theirs === null ? DigestComparison.NOT_COMPARED : stateCheck.compareWith(theirs);
    const differs = comparison === DigestComparison.DIFFERS;
    if (differs && this.#step === 'history' && this.#asksToSettleDoubt()) return;
    link.send(OwnPacket.DIGEST, packet.zxid, encodeDigestReport(digestEvidence, comparison));
    if (differs && this.#step === 'history') this.#step = 'disputing';
    else if (differs) this.#leave("our data differs from the leader's");
  }

  #asksToSettleDoubt(): boolean {
    const doubt = this.#syncKind === 'SNAP' ? null : this.#host.stateCheck.whySnapshotIsNeeded();
    if (doubt !== null) this.#askForSnapshot(doubt);
    return doubt !== null;
  }

  #onDiverged(zxid: number): void {
    const reason = `the other members found that our data diverged at zxid 0x${zxidToHex(zxid)}`;
    this.#host.onDiverged(reason);
    this.#leave(reason);
  }

  #onNewLeader(link: PacketLink, { zxid, buffer, start, end }: Packet): void {
    if (zxid !== makeZxid(this.#epoch, 0)) {
      this.#leave(`its NEWLEADER has zxid ${zxidToHex(zxid)}, expected epoch ${this.#epoch}`);
      return;
    }
    const reached = this.#traffic?.history.lastCommitted ?? -1;
    if (reached < this.#opZxid && counterOf(this.#opZxid) !== 0) {
      this.#askForSnapshot(`the received history ends too early, at zxid 0x${zxidToHex(reached)}`);
      return;
    }
    if (this.#asksToSettleDoubt()) return;
    if (end > start) this.#host.reconfig.onNewLeader(utf8Decode(buffer, start, end), this.#epoch);
    link.pause();
    this.#step = 'syncing-log';
    this.#token = this.#host.storage.syncBeforeLeading();
  }

  /** Call only after the history and then currentEpoch are on stable storage. */
  #sendAckNewLeader(): void {
    this.#step = 'acked';
    this.watch.onHeard();
    this.#host.onSynchronised();
    this.#link?.send(PacketType.ACK, makeZxid(this.#epoch, 0), null);
    const fault = this.#host.isObserver ? null : this.#traffic?.history.startLogging(this.#epoch);
    if (typeof fault === 'string') this.#leave(fault);
    else this.#link?.resume();
  }

  /** Handles UPTODATE, which follows ACK(e:0). */
  #onUpToDate(): void {
    const traffic = this.#traffic;
    if (this.#step !== 'acked' || traffic === null) return;
    const end = this.#host.reconfig.onUpToDate(traffic.history.lastCommitted);
    if (end !== null) {
      this.#leave(end);
      return;
    }
    this.#step = 'serving';
    traffic.onUpToDate();
    traffic.reports.reportStarvation();
    this.#host.log(
      'info',
      'Learner',
      `Learner received UPTODATE message. Up to date in epoch ${this.#epoch} by ${this.#syncKind}`,
    );
    this.#host.onServing(this.#epoch);
  }

  /** Connects once more to the same leader, as a member without history. */
  #askForSnapshot(why: string): void {
    if (this.#wantsSnapshot) {
      this.#leave(why);
      return;
    }
    this.#host.log('warn', 'Learner', `Asking the leader for a snapshot: ${why}`);
    this.#wantsSnapshot = true;
    this.#link?.close(why);
    this.#link = null;
    this.#traffic = null;
    this.#syncKind = '';
    this.#step = 'connecting';
    this.#dial = new LeaderDial(this.#host, this.#addresses);
    this.#dial.start();
  }

  #leave(reason: string): void {
    if (this.#step === 'over') return;
    const level = this.#traffic?.handOver.isHandedOver === true ? 'info' : 'warn';
    this.#host.log(level, 'Learner', `No longer following server ${this.leaderSid}: ${reason}`);
    this.stop(reason);
    this.#host.leave(reason);
  }
}
