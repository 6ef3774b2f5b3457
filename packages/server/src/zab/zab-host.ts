/**
 * Defines the interfaces through which Zab's `Leader` and `Learner` use connections, storage, the
 * replicated state and the clock. Zab treats transactions and snapshots as opaque bytes.
 *
 * Below, a "role" is a `Leader` or `Learner` object, and the "host" is the code in `peer/` that
 * implements the interfaces. A role lives for one leadership term:
 *
 * 1. The host creates the role and calls `start`.
 * 2. The host reports each input by a call such as `onPacket`. At least every 20 ms, it calls
 *    `tick` as the last input of an event loop iteration. The role acts only during these calls.
 * 3. Once synchronized, the role calls `onEstablished` or `onServing`, and the host calls
 *    `FastLeaderElection.onEpochEstablished`. The host may save snapshots of its own state only
 *    from then until the role ends, unless it has no snapshot yet.
 * 4. The role ends exactly once: either it closes its connections and calls `ZabHost.leave`, or the
 *    host calls `stop`. The role ignores any later input.
 * 5. The host stops `FastLeaderElection`, syncs pending writes and makes the in-memory state match
 *    the disk. Only then does it start a new election (quorum-protocol.md 8.3).
 *
 * Roles are not reentrant, so a host method must not call back into the role. As an exception, the
 * host's `commits`, `onEstablished`, `onServing` and `onLearnerRequest` may submit requests with
 * `LeaderBroadcast.propose`, `LeaderBroadcast.sync`, `Learner.forward` and `Learner.revalidate`.
 */

import type { HostPort, Id, JuteWriter, Notification } from '@zabra/protocol';
import type { CommittedLog } from './committed-log.ts';
import type { PreVoteMessage } from './pre-vote-message.ts';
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

/** A quorum port connection. Packets are sent in call order, and the stream has no framing. */
export interface PacketLink {
  /** Unique among the links of this process. */
  readonly id: number;
  /** The other end, for logs. */
  readonly remote: string;
  send(type: number, zxid: number, data: Uint8Array | null, auth?: readonly Id[] | null): void;
  /** As `send`, with data = buffer[start, end), copied at once. */
  sendRange(type: number, zxid: number, buffer: Uint8Array, start: number, end: number): void;
  /** Sends COMMIT, or merges it with an unsent commit directly before it into a COMMIT_RANGE. */
  mergeCommit(zxid: number): void;
  /**
   * Writes already encoded packets or part of a snapshot body. The bytes are copied immediately.
   */
  write(buffer: Uint8Array, start: number, end: number): void;
  /** Bytes written but not yet accepted by the network, including those of this turn. */
  readonly unsentBytes: number;
  /** The part of `unsentBytes` that the network was offered in an earlier turn. */
  readonly backedUpBytes: number;
  /** Stops reading and delivering packets, including those in the current chunk. */
  pause(): void;
  /** Resumes reading. Buffered packets may be delivered before this returns. */
  resume(): void;
  /** Closes immediately. Unsent bytes and later writes are discarded. */
  close(reason: string): void;
  /** Closes after all queued bytes have been sent. */
  finish(reason: string): void;
}

/** One connection of the election port. */
export interface ElectionLink {
  readonly id: number;
  readonly remote: string;
  /** For an outgoing connection, the IP address that the host name in `remote` resolved to. */
  readonly dialedAddress?: string | undefined;
  /** Appends a copy of the bytes to this turn's output, which is sent in one write. */
  write(buffer: Uint8Array, start: number, end: number): void;
  readonly unsentBytes: number;
  /** Closes immediately and discards unsent bytes. */
  close(reason: string): void;
  /** Closes after all queued bytes have been sent. */
  finish(reason: string): void;
}

/** Timeouts and size limits. */
export interface ZabLimits {
  readonly tickTimeMs: number;
  /** The timeout in ticks for each of connecting, discovery and synchronization. */
  readonly initLimitTicks: number;
  /** Ticks of silence that end a connection after synchronisation. */
  readonly syncLimitTicks: number;
  /** The limit on the transactions that wait in memory for one disk or one connection (T35). */
  readonly queueBytesMax: number;
  /** Returns the queue size that the available memory allows now, which may be lower. */
  queueRoomBytes(): number;
  /** Returns how much may wait for the disk now. */
  unsyncedBytesMax(): number;
  /** A further limit on the backlog, and on each learner's window; usually Infinity. */
  readonly backlogBytesMax: number;
  /** Transactions per epoch. It is below COUNTER_MAX, so the counter cannot overflow (S21). */
  readonly zxidsPerEpoch: number;
  /** Whether a leader lets followers commit first (ADR 50). */
  readonly followersCommit: boolean;
}

/** The default for `ZabLimits.queueBytesMax`: about sixty transactions of maximum size. */
export const QUEUE_BYTES_MAX_DEFAULT = 64 * 1024 * 1024;

export interface ZabStorage {
  /** These change when a disk write starts, but may be sent to others only after it completes. */
  readonly acceptedEpoch: number;
  readonly currentEpoch: number;
  /** The id assigned when the history on disk began; 0 if unknown. */
  readonly historyId: number;
  /** The history is known to be committed at least up to this zxid. */
  readonly committedZxid: number;
  /** Whether the log may end with writes that a standalone server has acknowledged. */
  readonly mayHaveRunStandalone: boolean;
  /** Last zxid of the history, synced or not: the log's last, or the snapshot's when later. */
  readonly lastLoggedZxid: number;
  /** The log is on stable storage up to here. */
  readonly syncedZxid: number;
  /** Bytes that are appended but not yet synced, and so still held in memory. */
  readonly unsyncedBytes: number;
  /** Each returns a token, never 0; `onStored(token)` of the role follows when it is durable. */
  storeAcceptedEpoch(epoch: number): number;
  /** `historyId` identifies the history that the epoch continues; 0 if unknown. */
  storeCurrentEpoch(epoch: number, historyId: number): number;
  /**
   * Returns a token that completes once everything appended, or read by recovery (possibly only
   * from the page cache), is on stable storage. Called before leading and before a learner's
   * ACK(e:0).
   */
  syncBeforeLeading(): number;
}

/** The transaction log. */
export interface TransactionLog {
  /**
   * Copies the transaction into the log, which is flushed at the end of the turn; `onSynced` of the
   * role follows. Returns the range in the log's own memory, valid forever.
   */
  append(zxid: number, buffer: Uint8Array, start: number, end: number): Proposal;
  /** Called when the history is committed and applied up to `zxid`. */
  onCommitted(zxid: number): void;
}

/** Applies committed transactions. */
export interface CommitSink {
  /** Applies the next transaction synchronously. */
  onCommitted(proposal: Proposal): void;
}

/** The host interface common to leaders and learners. */
export interface ZabHost {
  readonly sid: number;
  readonly limits: ZabLimits;
  readonly pace: MemberPace;
  readonly storage: ZabStorage;
  readonly txnLog: TransactionLog;
  /**
   * The ring buffer of recent commits, which outlives roles. A role adds what it commits. Code that
   * replaces the state (recovery, reload after TRUNC, SNAP) clears it and adds what it replays.
   */
  readonly committedLog: CommittedLog;
  readonly reconfig: ReconfigHost;
  /** Last zxid applied to the state. Invariant: `storage.lastLoggedZxid` when a role begins. */
  readonly lastProcessedZxid: number;
  /** The digest evidence for the state at `lastProcessedZxid`. */
  readonly witness: TreeWitness;
  /** The start of the current turn. */
  nowMs(): number;
  /** Reads the clock again, for a time that must not be earlier than the input being handled. */
  exactNowMs(): number;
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
  /** Called when the role has ended and closed its links. */
  leave(reason: string): void;
}

/**
 * A point-in-time copy of the state in flight to a learner: sessions, ACL table, znodes and their
 * terminator (quorum-protocol.md 5.4). This module appends the signature.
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
   * `searching` until it is known whether the files contain the transactions after the learner's
   * last zxid, then `found` or `absent`. `failed` if they are unreadable or have a gap. `closed`
   * after `close`, or when the history is about to change.
   */
  readonly state: 'searching' | 'found' | 'absent' | 'failed' | 'closed';
  /** Why it failed, as a sentence. */
  readonly failure: string;
  /** The match point: the header of the learner's last transaction, if the files contain it. */
  readonly matchPoint: Uint8Array | null;
  /**
   * If the files lack the learner's last zxid, the last one before it. Otherwise ZXID_NONE.
   */
  readonly forkZxid: number;
  /** Continues after `forkZxid`, which becomes the match point. */
  acceptFork(): void;
  /** Lets the stream read up to `zxid`. Returns false if the files do not reach it yet. */
  reach(zxid: number): boolean;
  /**
   * Advances to the next transaction. Returns false if it is not read yet or absent; see `state`.
   */
  next(): boolean;
  close(): void;
}

/** How a learner is brought up to date. */
export type SyncKind = 'DIFF' | 'TRUNC' | 'SNAP';

export interface LeaderHost extends ZabHost {
  /** The committed configuration. */
  readonly ensemble: EnsembleConfig;
  /** The verifier of the committed configuration, then that of the proposed one, if any. */
  readonly verifiers: readonly QuorumVerifier[];
  /**
   * The configuration text for NEWLEADER, which takes effect at UPTODATE. Until the leader is
   * established, it is the last seen configuration, because its history is about to be committed.
   * After that, it is the committed one.
   */
  readonly ensembleText: string;
  openSnapshot(learnerZxid: number): SnapshotStream;
  /**
   * Searches the log files for the transactions after `afterZxid`. Returns null if they may not be
   * used. `untilZxid` is the start of the history in memory.
   */
  openHistory(afterZxid: number, untilZxid: number, isPreferred: boolean): HistoryStream | null;
  /**
   * Reads this epoch's transactions after `afterZxid` from the log files, in pieces of at most
   * `readBytesMax`. Returns null until the first one is synced. The stream is `absent` once a purge
   * has removed what it needs.
   */
  openLog(afterZxid: number, readBytesMax: number): HistoryStream | null;
  /** A quorum has sent ACK(e:0). The host may serve clients and call `propose`, starting at e:1. */
  onEstablished(epoch: number): void;
  /** A reconfiguration ends the term: nothing more may be proposed; `leave` follows soon. */
  onRetiring(): void;
  /** True: proposals are paused. False: the transfer was cancelled and the term continues. */
  onDraining(isDraining: boolean): void;
  /**
   * Handles a learner's REQUEST, except syncs, which the leader answers itself. Each request must
   * result in exactly one `propose`, in arrival order per learner. It must be prepared immediately,
   * so that a later sync waits for it.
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
    ticket: Uint8Array | null,
  ): void;
  /**
   * A learner has kept this session's client between two roles. It owns the session unless the
   * client has reconnected after the claim's zxid or, for ZXID_NONE, another server has claimed
   * it in this term. `answer` is called, now or later, with the result.
   */
  onKeptSession(
    learner: LearnerOwner,
    sessionHi: number,
    sessionLo: number,
    claim: SessionClaim,
    answer: (isItsOwn: boolean) => void,
  ): void;
  /**
   * The quorum rule under which our history was last written. Null if it was written standalone, if
   * the rule is unknown, or if nothing was written.
   */
  readonly historyVerifier: QuorumVerifier | null;
  /** The id assigned when the leader's history began. */
  readonly historyId: number;
  /** Whether this voter has reported that it has no part of our history. */
  isWithoutHistory(sid: number): boolean;
  /** Whether the room of a voter that has not joined yet may decide which writes are refused. */
  readonly needsAbsentVoters: boolean;
  /** Returns the epoch in the server's last vote for itself, or `EPOCH_UNKNOWN`. */
  claimedEpochOf(sid: number): number;
  /** True: a learner's tree differs from ours. False: the learner's tree proved to be wrong. */
  onDisputed(isDisputed: boolean): void;
  /** A member has promised that epoch, so the next one must be above it. */
  onOutgrown(acceptedEpoch: number): void;
  /** Called before a learner is synchronized. A DIFF may start in the log files. */
  onSynchronise(kind: SyncKind, isFromLog: boolean): void;
  /** A learner sent an ACK, `waitedMs` after its oldest unacknowledged proposal. */
  onAcked(sid: number, waitedMs: number): void;
  /** Reports a session that was active on a learner since its last PING. */
  onTouch(sessionHi: number, sessionLo: number, timeoutMs: number): void;
  /** Called when a learner disconnects. It no longer owns any session. */
  onLearnerGone(learner: LearnerOwner): void;
}

export interface SessionClaim {
  readonly zxid: number;
  /**
   * Null unless the connection is about to move. Another member may then take the session by
   * presenting this ticket in REVALIDATE.
   */
  readonly ticket: Uint8Array | null;
}

/** The source of a forwarded request. It is compared by identity, never by sid (T29). */
export interface LearnerOwner {
  readonly sid: number;
  readonly link: PacketLink;
  readonly hearing: Hearing;
}

/** How a learner's state compares with its leader's (ADR 31 and 32). */
export interface LearnerStateCheck {
  /**
   * If not null, our history is damaged and needs a snapshot, and did not extend past this zxid.
   */
  readonly damagedZxidMax: number | null;
  /** Returns an `Opinion` on the leader's digest. */
  opinionOn(theirs: Testimony): number;
  /** Whether our tree has a mismatch, and is too far ahead to be compared with this digest. */
  awaitsComparison(theirs: Testimony): boolean;
  /** After DIFF or TRUNC, returns why our state is in doubt and needs a snapshot, or null. */
  whySnapshotIsNeeded(): string | null;
  /** Our zxid, if the announced snapshot matches digests that our tree contradicts; else null. */
  readonly contestedZxid: number | null;
  /** `testimony` is null if the leader does not describe its snapshot. */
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
  /** The timeout for connecting, in ticks; at most initLimit. */
  readonly dialLimitTicks: number;
  /**
   * Handles REFUSALS: the kinds of writes that the leader refuses for lack of memory or disk space.
   */
  onRefusals(refusals: number): void;
  /** Dials the leader's quorum port; `onDialed` or `onLinkClosed` of the role follows. */
  dial(address: HostPort): PacketLink;
  /**
   * If the host keeps clients, the zxid of its state, below which a truncation would disconnect
   * them as a snapshot does. Otherwise ZXID_NONE.
   */
  readonly appliedZxid: number;
  /** Applies what the previous role logged but did not commit, up to `zxid`. */
  applyLogged(zxid: number): void;
  /**
   * Handles TRUNC: truncates the log after `zxid`, drops later snapshots, reloads the state from
   * disk if it is ahead, and calls `onTruncated(true)`. `lastLoggedZxid` and `lastProcessedZxid`
   * then equal `zxid`. If `zxid` is not in our history, changes nothing and calls
   * `onTruncated(false)`. The link is paused meanwhile.
   */
  truncate(zxid: number): void;
  /**
   * Handles SNAP. The peer reads the body and its signature from the link into a separate state,
   * then calls `onSnapshotReceived` with null or an error. The current state is unchanged.
   */
  receiveSnapshot(link: PacketLink, zxid: number): void;
  /** The zxid of the oldest client write in our history, or 0. */
  readonly writtenSince: number;
  /**
   * Preserves the files of our history, which differs from the leader's and is about to be
   * replaced.
   */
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
   * meanwhile. `historyId` is the leader's, or 0 if it sent none.
   */
  installSnapshot(historyId: number): number;
  /**
   * Informs the observers that we serve of a commit. `leaderSid` is the leader after a
   * reconfiguration, or -1 for any other transaction.
   */
  inform(proposal: Proposal, leaderSid: number): void;
  /** NEWLEADER is about to be acknowledged, so the host may report its room. */
  onSynchronised(): void;
  /** UPTODATE has arrived, so the host may serve clients. */
  onServing(epoch: number): void;
  /** Sessions touched since the last call, n * (long session, int timeoutMs); never null. */
  takeTouches(): Uint8Array;
  /** How old the reports of the observers that we serve are, in ms; 0 if there are none. */
  readonly observersBehindMs: number;
  /**
   * Prepares to lead next: opens the quorum port and calls `onReady` once learners can connect.
   * `onHandOver` may or may not follow.
   */
  onPrepareToLead(onReady: () => void): void;
  /** The session has moved to another server, even if it still has a connection here. */
  onSessionMoved(sessionHi: number, sessionLo: number): void;
  /** Called with the reply to the oldest unanswered forwarded sync. */
  onSyncAnswer(): void;
  onRevalidated(sessionHi: number, sessionLo: number, valid: boolean): void;
}

/** The host interface of fast leader election. */
export interface ElectionHost {
  readonly sid: number;
  readonly isObserver: boolean;
  /** The verifier of the committed configuration, then that of the proposed one, if any. */
  readonly verifiers: readonly QuorumVerifier[];
  /** The sids of all members of these configurations, including observers. */
  readonly memberSids: readonly number[];
  /** The maximum idle poll interval: 60,000 as in Apache, or shorter. */
  readonly pollMaxMs: number;
  /** Whether electing a candidate without history requires a vote from every voter (ADR 11). */
  readonly emptyNeedsAllVoters: boolean;
  /** A voter has data, so no empty member is elected, however long that voter is silent. */
  readonly awaitsData: boolean;
  nowMs(): number;
  log(level: LogLevel, source: string, message: string): void;
  /** `ElectionMesh.send`, to a voter or to the sender of a query. */
  sendVote(toSid: number, vote: Vote): void;
  /** `ElectionMesh.connectAll`. */
  connectAll(): void;
  /** `ElectionMesh.isConnected`. */
  isConnected(sid: number): boolean;
  /** The election is over; `vote.state` is the role. May be called from within `start`. */
  onDecided(vote: Vote): void;
}

/** The Zabra fields of a notification, which follow the part that Apache members read. */
export interface DeclaredVoter {
  /** The sender's `ZABRA_VERSION`; 0 for an Apache member. */
  readonly version: number;
  readonly pendingText: string;
  /** Null if the sender does not report its history. */
  readonly history: ToldHistory | null;
  /** The sender's history may have a gap before this zxid; 0 if it reports none. */
  readonly gapZxid: number;
}

/** The host interface of the election mesh. */
export interface MeshHost {
  readonly sid: number;
  /** Our election addresses, as sent in INIT. */
  readonly electionAddresses: readonly HostPort[];
  /** Text of our committed configuration, which every notification carries. */
  readonly ensembleText: string;
  /** The text of the proposed configuration that LOOKING members should know about, or empty. */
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
  /** `PreVote.onMessage`. */
  onPreVote(sid: number, message: PreVoteMessage): void;
  /** `FastLeaderElection.onConnected`. */
  onConnected(sid: number): void;
}
