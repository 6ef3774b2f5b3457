/**
 * The interfaces between Zab and the rest of the server: links, durable storage, the state to which
 * commits are applied, and a clock. `peer/` implements all of them and calls the roles. `zab/`
 * defines their semantics, and treats transactions, logs and trees as opaque byte ranges and
 * streams. Snapshots and configurations also pass through these interfaces.
 *
 * Calling rules: the peer creates a role object when it enters the role (`new Leader` or `new
 * Learner`, then `start`) and discards it when it leaves. Every input is one call that runs to
 * completion: `onPacket`, `onDialed`, `onLinkClosed`, `onStored`, `onSynced` and so on. `tick` is
 * called at least every 20 ms, after the turn's other inputs. A role produces output only within
 * these calls. Host methods do not re-enter the role, except that `commits`, `onEstablished`,
 * `onServing` and `onLearnerRequest` may call `LeaderBroadcast.propose` and `sync`,
 * `Learner.forward` and `Learner.revalidate`. A role ends exactly once, either by calling
 * `ZabHost.leave` after closing its links, or when the peer calls `stop`. It then ignores all
 * inputs, so late completions are harmless (scenario S8).
 *
 * After a role ends, the peer follows quorum-protocol.md 8.3: it flushes and syncs pending writes,
 * makes memory match the disk, and calls `FastLeaderElection.start`. The election is stopped
 * (`stop`) until then. `FastLeaderElection.onEpochEstablished` is called after `onEstablished` and
 * `onServing`. Snapshots are published only from then until the role ends (S2).
 */

import type { HostPort, Id, JuteWriter, Notification } from '@zabra/protocol';
import type { CommittedLog } from './committed-log.ts';
import type { EnsembleConfig } from './ensemble-config.ts';
import type { Hearing } from './hearing.ts';
import type { MemberPace } from './member-pace.ts';
import type { ToldHistory } from './other-histories.ts';
import type { ForwardedRequest } from './packet.ts';
import type { Proposal } from './proposal.ts';
import type { QuorumVerifier } from './quorum-verifier.ts';
import type { ReconfigHost } from './reconfig-host.ts';
import type { Testimony, TreeWitness } from './testimony.ts';
import type { Vote } from './vote.ts';

export type LogLevel = 'error' | 'warn' | 'info' | 'debug';

/** One connection of the quorum port: packets out, in call order; the stream has no framing. */
export interface PacketLink {
  /** Unique among the links of this process. */
  readonly id: number;
  /** The other end, for logs. */
  readonly remote: string;
  send(type: number, zxid: number, data: Uint8Array | null, auth?: readonly Id[] | null): void;
  /** As `send`, with data = buffer[start, end), copied at once. */
  sendRange(type: number, zxid: number, buffer: Uint8Array, start: number, end: number): void;
  /** Raw bytes of packets written elsewhere, or of a snapshot body; copied at once. */
  write(buffer: Uint8Array, start: number, end: number): void;
  /** Bytes written and not yet taken by the network, those of this turn included. */
  readonly unsentBytes: number;
  /** No packet is delivered from here on, not even of the chunk at hand, and reading stops. */
  pause(): void;
  /** Continues; packets held meanwhile may be delivered before it returns. */
  resume(): void;
  /** Closes at once; what was not yet taken is dropped. What is sent later goes nowhere. */
  close(reason: string): void;
  /** Closes when everything sent so far has left. */
  finish(reason: string): void;
}

/** One connection of the election port. */
export interface ElectionLink {
  readonly id: number;
  readonly remote: string;
  /** Appends to the output of this turn, which leaves in one write; copied at once. */
  write(buffer: Uint8Array, start: number, end: number): void;
  readonly unsentBytes: number;
  /** Closes at once; what was not yet taken is dropped. */
  close(reason: string): void;
  /** Closes when everything written so far has left. */
  finish(reason: string): void;
}

/** Times and bounds. */
export interface ZabLimits {
  readonly tickTimeMs: number;
  /** Ticks for connecting, discovery and synchronisation, each. */
  readonly initLimitTicks: number;
  /** Ticks of silence that end a connection after synchronisation. */
  readonly syncLimitTicks: number;
  /** Longest data of a quorum packet: jute.maxbuffer and its extra size, bytes. */
  readonly packetBytesMax: number;
  /** Bytes queued for one learner, or uncommitted at one, before the connection is closed (T35). */
  readonly queueBytesMax: number;
  /** What memory allows such a queue now, which may be less. */
  queueRoomBytes(): number;
  /** Transactions of one epoch, below COUNTER_MAX: the next would run into the epoch half (S21). */
  readonly zxidsPerEpoch: number;
}

/** Default of `ZabLimits.queueBytesMax`: some sixty of the largest transactions. */
export const QUEUE_BYTES_MAX_DEFAULT = 64 * 1024 * 1024;

export interface ZabStorage {
  /** These change when a store begins, but may be sent to others only after it completes. */
  readonly acceptedEpoch: number;
  readonly currentEpoch: number;
  /** Given when the history began that is on disk; 0 where that is not known. */
  readonly historyId: number;
  /** Up to here at least, the history was committed. */
  readonly committedZxid: number;
  /** Last zxid of the history, synced or not: the log's last, or the snapshot's when later. */
  readonly lastLoggedZxid: number;
  /** Everything of the history up to here that this process appended is on stable storage. */
  readonly syncedZxid: number;
  /** Bytes that are appended but not yet synced, and so still held in memory. */
  readonly unsyncedBytes: number;
  /** Each returns a token, never 0; `onStored(token)` of the role follows when it is durable. */
  storeAcceptedEpoch(epoch: number): number;
  /** `historyId`: of the history that the epoch continues with, 0 where that is not known. */
  storeCurrentEpoch(epoch: number, historyId: number): number;
  /**
   * By then all that was appended, or read back by recovery (perhaps from the page cache only), is
   * on stable storage; a token. Before leading, and before a learner's ACK(e:0).
   */
  syncBeforeLeading(): number;
}

/** Where transactions are logged. */
export interface TransactionLog {
  /**
   * Copies the transaction into the log, which is flushed at the end of the turn; `onSynced` of the
   * role follows. Returns the range in the log's own memory, valid forever.
   */
  append(zxid: number, buffer: Uint8Array, start: number, end: number): Proposal;
  /** Up to here the history is committed, and applied. */
  onCommitted(zxid: number): void;
}

/** Where committed transactions take effect. */
export interface CommitSink {
  /** Applies the next one, at once. */
  onCommitted(proposal: Proposal): void;
}

/** What both roles use. */
export interface ZabHost {
  readonly sid: number;
  readonly limits: ZabLimits;
  readonly pace: MemberPace;
  readonly storage: ZabStorage;
  readonly txnLog: TransactionLog;
  /**
   * The ring that outlives roles. A role adds what it commits; whoever replaces the state
   * (recovery, reload after TRUNC, SNAP) clears it and adds what it replays.
   */
  readonly committedLog: CommittedLog;
  readonly reconfig: ReconfigHost;
  /** Last zxid applied to the state. Invariant: `storage.lastLoggedZxid` when a role begins. */
  readonly lastProcessedZxid: number;
  /** Of the state at `lastProcessedZxid`. */
  readonly witness: TreeWitness;
  nowMs(): number;
  log(level: LogLevel, source: string, message: string): void;
  /** A learner's commits begin before `onServing`: no client may see their effects before that. */
  readonly commits: CommitSink;
  /**
   * A leadership transfer is ending the role; `leave` follows immediately. `successorSid` leads
   * next, without an election. No proposal is outstanding, and `zxid` is the last commit.
   */
  onHandOver(successorSid: number, zxid: number): void;
  /** Our state is wrong and must be replaced: `leave` follows at once. */
  onDiverged(reason: string): void;
  /** The role is over; its links are closed. */
  leave(reason: string): void;
}

/**
 * A point-in-time copy of the state in flight to a learner: sessions, ACL table, znodes and their
 * terminator (quorum-protocol.md 5.4). The signature after it is ours.
 */
export interface SnapshotStream {
  /** `lastProcessedZxid` at the moment the stream was opened. */
  readonly zxid: number;
  /** Appends about `bytesMax` bytes of the body; false when the last part was written. */
  next(w: JuteWriter, bytesMax: number): boolean;
  /** True when the copy was aborted (memory bound): the learner is dropped. */
  readonly failed: boolean;
  close(): void;
}

/**
 * Reads the transactions after a learner's last zxid from the local log files, oldest first. The
 * stream's own fields describe the transaction that `next` reached.
 */
export interface HistoryStream extends Proposal {
  /**
   * `searching` until it is known whether the files hold what comes after the learner's last zxid:
   * `found` or `absent`. `failed`: they cannot be read, or have a gap. `closed`: by `close`, or
   * because the history is about to be changed.
   */
  readonly state: 'searching' | 'found' | 'absent' | 'failed' | 'closed';
  /** Why it failed, as a sentence. */
  readonly failure: string;
  /** Where it begins: header of the learner's last transaction, if the files hold that. */
  readonly joint: Uint8Array | null;
  /** False when the files do not yet hold all up to `zxid`; else it may be read up to there. */
  reach(zxid: number): boolean;
  /** The next transaction; false: it has to be read first, or there is none, see `state`. */
  next(): boolean;
  close(): void;
}

/** How a learner is brought up to date. */
export type SyncKind = 'DIFF' | 'TRUNC' | 'SNAP';

export interface LeaderHost extends ZabHost {
  /** The committed configuration. */
  readonly ensemble: EnsembleConfig;
  /** Of the committed configuration, then of the proposed one while there is one. */
  readonly verifiers: readonly QuorumVerifier[];
  /**
   * Text that NEWLEADER carries, to be in force at UPTODATE: the configuration seen last while a
   * leader is not established, since its history is about to be committed; then the committed one.
   */
  readonly ensembleText: string;
  openSnapshot(): SnapshotStream;
  /**
   * Searches the log files for what comes after `afterZxid`; null when they may not be used for it.
   * `untilZxid` is where memory begins.
   */
  openHistory(afterZxid: number, untilZxid: number): HistoryStream | null;
  /** ACK(e:0) of a quorum: serve clients, call `propose` from e:1 on. */
  onEstablished(epoch: number): void;
  /** A reconfiguration ends the term: nothing more may be proposed; `leave` follows soon. */
  onRetiring(): void;
  /** True: proposals are paused. False: the transfer was cancelled and the term continues. */
  onDraining(isDraining: boolean): void;
  /**
   * A learner's REQUEST, never a sync, which the leader answers itself. It must be answered by
   * exactly one `propose`, in order of arrival per learner; prepared at once, so that a later sync
   * waits for it.
   */
  onLearnerRequest(learner: LearnerOwner, request: ForwardedRequest): void;
  /**
   * If the session is alive, touches it with the client's current timeout and makes the learner its
   * owner. `answer` is called, now or later, with whether it is alive.
   */
  onRevalidate(
    learner: LearnerOwner,
    sessionHi: number,
    sessionLo: number,
    timeoutMs: number,
    answer: (valid: boolean) => void,
  ): void;
  /**
   * A learner has kept this session's client across a leadership transfer. It owns the session
   * unless another server has claimed it in this term. `answer` is called, now or later, with the
   * result.
   */
  onKeptSession(
    learner: LearnerOwner,
    sessionHi: number,
    sessionLo: number,
    answer: (isItsOwn: boolean) => void,
  ): void;
  /**
   * The quorum rule under which our history was last written. Null if it was written standalone, if
   * the rule is unknown, or if nothing was written.
   */
  readonly historyVerifier: QuorumVerifier | null;
  /** Given when the history began that we lead. */
  readonly historyId: number;
  /** A voter that said that it has no part of our history. */
  isWithoutHistory(sid: number): boolean;
  /** Epoch of the history that a server last voted for itself with, or `EPOCH_UNKNOWN`. */
  claimedEpochOf(sid: number): number;
  /** True: a learner's tree differs from ours. False: the learner was the one that is wrong. */
  onDisputed(isDisputed: boolean): void;
  /** A member has promised that epoch, so the next one must be above it. */
  onOutgrown(acceptedEpoch: number): void;
  /** A learner is about to be brought up to date, in this way; a DIFF may begin in log files. */
  onSynchronise(kind: SyncKind, isFromLog: boolean): void;
  /** A learner has acknowledged a proposal, so long after the first that it had not. */
  onAcked(sid: number, waitedMs: number): void;
  /** A session that a learner heard of since its last PING, and how well it hears. */
  onTouch(sessionHi: number, sessionLo: number, timeoutMs: number, hearing: Hearing): void;
  /** The learner's connection ended: it owns nothing any more. */
  onLearnerGone(learner: LearnerOwner): void;
}

/** Who delivered a request to the leader: compared by identity, never by sid (T29). */
export interface LearnerOwner {
  readonly sid: number;
  readonly link: PacketLink;
  /** Of its clients. */
  readonly hearing: Hearing;
}

/** How a learner's state compares with its leader's (ADR 31 and 32). */
export interface LearnerStateCheck {
  /** Not null: our history is damaged and needs a snapshot. It did not go beyond this zxid. */
  readonly damagedZxidMax: number | null;
  /** An `Opinion` on the digest of the leader. */
  opinionOn(theirs: Testimony): number;
  /** After DIFF or TRUNC: why only a snapshot can settle a doubt about our state, or null. */
  whySnapshotIsNeeded(): string | null;
  /** Our zxid, if the announced snapshot matches digests that our tree contradicts; else null. */
  readonly contestedZxid: number | null;
  /** Null: the leader does not say what it sends. */
  onSnapshotAnnounced(testimony: Testimony | null): void;
}

export interface LearnerHost extends ZabHost {
  readonly stateCheck: LearnerStateCheck;
  readonly isObserver: boolean;
  /** Version of the committed configuration. */
  readonly configVersion: number;
  /** Set by LEADERINFO: the Zabra version of the leader, 0 for an Apache member. */
  leaderVersion: number;
  /**
   * Our history has no client writes and differs from that of a member with data. It is treated as
   * empty, and the leader sends a snapshot.
   */
  readonly yieldsHistory: boolean;
  /** Ticks until there must be a connection; at most initLimit. */
  readonly dialLimitTicks: number;
  /** REFUSALS: the kinds of writes that the leader refuses now for lack of room. */
  onRefusals(refusals: number): void;
  /** Dials the leader's quorum port; `onDialed` or `onLinkClosed` of the role follows. */
  dial(address: HostPort): PacketLink;
  /**
   * TRUNC: cuts the disk after `zxid`, drops snapshots above it, reloads the state from disk, then
   * calls `onTruncated(true)`. Invariant then: `lastLoggedZxid` and `lastProcessedZxid` are `zxid`.
   * `onTruncated(false)`, nothing changed, when `zxid` is not a point of our history. The link is
   * paused meanwhile.
   */
  truncate(zxid: number): void;
  /**
   * SNAP: the next bytes of the link are the body and its signature, which the peer takes into a
   * state aside; then it calls `onSnapshotReceived` with null, or with what is wrong. The present
   * state stays as it is.
   */
  receiveSnapshot(link: PacketLink, zxid: number): void;
  /** Zxid of the oldest write of a client in our history, 0 for none. */
  readonly writtenSince: number;
  /** The snapshot to come replaces a history that is not the leader's: its files are to be kept. */
  keepHistory(): void;
  /**
   * Called when the received snapshot would replace client writes in a history without an id. Gives
   * that history an id, which the next election advertises. Returns true at most once.
   */
  nameLostHistory(): boolean;
  /**
   * Installs the received snapshot as the state and as the durable base of the log, and fences
   * older log segments (S9). Returns a token; at `onStored`, disk and memory are at the SNAP's
   * zxid. If the role ends first, the peer makes memory match the disk (S3). The link is paused
   * meanwhile.
   */
  installSnapshot(): number;
  /**
   * After `commit`: observers that we serve are told. `leaderSid` is who leads from a
   * reconfiguration on, -1 for any other transaction.
   */
  inform(proposal: Proposal, leaderSid: number): void;
  /** UPTODATE: serve clients. */
  onServing(epoch: number): void;
  /** Sessions touched since the last call, n * (long session, int timeoutMs); never null. */
  takeTouches(): Uint8Array;
  /**
   * We are to lead next: the quorum port is opened, and `onReady` called when learners can come in;
   * `onHandOver` follows, or nothing.
   */
  onPrepareToLead(onReady: () => void): void;
  /** The session belongs to another server now, whatever connection it has here. */
  onSessionMoved(sessionHi: number, sessionLo: number): void;
  /** The oldest sync that was forwarded and is not answered is answered. */
  onSyncAnswer(): void;
  onRevalidated(sessionHi: number, sessionLo: number, valid: boolean): void;
}

/** What fast leader election needs. */
export interface ElectionHost {
  readonly sid: number;
  readonly isObserver: boolean;
  /** Of the committed configuration, then of the proposed one while there is one. */
  readonly verifiers: readonly QuorumVerifier[];
  /** Sids of all members of these configurations, observers as well. */
  readonly memberSids: readonly number[];
  /** Bound of the idle poll's back-off: 60,000 as in Apache, or shorter. */
  readonly pollMaxMs: number;
  /** Empty volumes (ADR 11): an ensemble whose proposal is empty needs every voter's word. */
  readonly emptyNeedsAllVoters: boolean;
  /** A voter has data, so no empty member is elected, however long that voter is silent. */
  readonly awaitsData: boolean;
  nowMs(): number;
  log(level: LogLevel, source: string, message: string): void;
  /** `ElectionMesh.send`; to a voter or to whoever asked. */
  sendVote(toSid: number, vote: Vote): void;
  /** `ElectionMesh.connectAll`. */
  connectAll(): void;
  /** `ElectionMesh.isConnected`. */
  isConnected(sid: number): boolean;
  /** The election is over; `vote.state` is the role. May be called from within `start`. */
  onDecided(vote: Vote): void;
}

/** What a notification says of its sender after what Apache members read. */
export interface DeclaredVoter {
  /** It is a Zabra member. */
  readonly isZabra: boolean;
  readonly pendingText: string;
  /** Null where it does not tell. */
  readonly history: ToldHistory | null;
  /** Its history may have a gap before this zxid; 0: it does not say so. */
  readonly gapZxid: number;
}

/** What the election mesh needs. */
export interface MeshHost {
  readonly sid: number;
  /** Where members reach us, as INIT says it. */
  readonly electionAddresses: readonly HostPort[];
  /** Text of our committed configuration, which every notification carries. */
  readonly ensembleText: string;
  /** Text of the proposed one that members who look are to know of, else empty. */
  readonly pendingText: string;
  readonly ownHistory: ToldHistory;
  /** See `DeclaredVoter`. */
  readonly gapZxid: number;
  nowMs(): number;
  log(level: LogLevel, source: string, message: string): void;
  /** Dials an election port; `onDialed` or `onLinkClosed` of the mesh follows. */
  dial(address: HostPort): ElectionLink;
  /** `FastLeaderElection.onNotification`. */
  onNotification(sid: number, notification: Notification, declared: DeclaredVoter): void;
  /** `FastLeaderElection.onConnected`. */
  onConnected(sid: number): void;
}
