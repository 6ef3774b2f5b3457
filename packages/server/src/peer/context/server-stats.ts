/**
 * Holds the server's counters, which the four-letter words, `/metrics` and the console report. They
 * are plain fields because every request updates some of them. Their names follow ZooKeeper's
 * metrics (operations.md 3.4). `srst` resets only the packet counts, latencies and proposal sizes.
 */

import { EventType, OpCode } from '@zabra/protocol';
import type { OpRequest } from '../../ops/base/request.ts';
import { Activity, type ActivitySource } from './activity.ts';
import { CLOSE_REASONS, type CloseReason } from './close-reasons.ts';
import { NamespaceBytes } from './namespace-bytes.ts';
import { NotableEvents } from './notable-events.ts';
import { OperationCounts } from './operation-counts.ts';
import { Summary } from './summary.ts';
import { findChanges } from './txn-changes.ts';

/** TLS handshakes of clients. */
export interface HandshakeCounts {
  outstanding: number;
  failed: number;
  /** Refused because too many were in progress. */
  refused: number;
}

/** Statistics from the TLS code, which runs outside the state machine. */
export interface TlsStats {
  readonly handshakes: HandshakeCounts;
  /** For each TLS listener, the wall-clock time at which its certificates stop working. */
  readonly expiries: Map<object, number>;
}

export class ServerStats {
  packetsReceived = 0;
  packetsSent = 0;
  bytesReceived = 0;
  responseBytes = 0;
  /** Requests of clients accepted and not yet answered. */
  outstandingRequests = 0;
  /** Milliseconds from receipt to answer, pings and four-letter words excepted. */
  readonly latencyMs = new Summary();
  readonly updateLatencyMs = new Summary();
  readonly readLatencyMs = new Summary();
  readonly electionTimeMs = new Summary();
  readonly fsyncTimeMs = new Summary();
  /** Syncs of the log that took longer than `fsync.warningthresholdms`. */
  slowSyncCount = 0;
  readonly snapshotTimeMs = new Summary();
  readonly dbInitTimeMs = new Summary();
  /** How long clients were paused during a leadership transfer, ms. */
  readonly clientPauseMs = new Summary();
  /** Time from receipt until the leader or standalone server has ordered a write. */
  readonly orderWaitMs = new Summary();
  /** Per log write: its transaction count, the longest wait for it, and wait plus write time. */
  readonly logBatchSize = new Summary();
  readonly logQueueMs = new Summary();
  readonly logTotalMs = new Summary();
  /** The last zxid that was handed to the disk. */
  submittedZxid = 0;
  /** Time from a transaction's timestamp until it is applied, received or acknowledged here. */
  readonly propagationMs = new Summary();
  readonly proposalMs = new Summary();
  readonly ackMs = new Summary();
  /** Time from becoming a learner until serving clients. */
  readonly syncTimeMs = new Summary();
  /** Event loop delay: how late a turn started. */
  readonly pauseMs = new Summary();
  /** A connection's queue length, sampled whenever a request is queued. */
  readonly queueLength = new Summary();
  readonly proposalBytes = new Summary();
  readonly operations = new OperationCounts();
  readonly activity = new Activity();
  readonly events = new NotableEvents();
  ttlNodesCreatedCount = 0;
  readonly readBytes: NamespaceBytes;
  readonly writtenBytes: NamespaceBytes;
  /** Time from PROPOSAL to ACK, for each learner. */
  readonly learnerAckMs = new Map<string, Summary>();
  /** The token bucket's deficit at each connection attempt (`connection_throttle_tokens`). */
  readonly connectionTokenDeficit = new Summary();
  /** How long requests were held, ms. */
  readonly throttleQueueTimeMs = new Summary();
  /** The last snapshot that was due was not begun, for lack of disk space. */
  isSnapshotPostponed = false;
  throttleWaitCount = 0;
  throttledOps = 0;
  staleRequests = 0;
  staleRequestsDropped = 0;
  largeRequestsRejected = 0;
  connectionRequestCount = 0;
  connectionRejectedCount = 0;
  connectionDropCount = 0;
  connectionRevalidateCount = 0;
  /** Session revalidations requested by learners. */
  revalidateCount = 0;
  sessionlessConnectionsExpired = 0;
  staleSessionsExpired = 0;
  authFailedCount = 0;
  /** Results of `ensemble` authentication: match, mismatch or skipped. */
  ensembleAuthSuccessCount = 0;
  ensembleAuthFailCount = 0;
  ensembleAuthSkipCount = 0;
  commitCount = 0;
  proposalCount = 0;
  lookingCount = 0;
  diffCount = 0;
  snapCount = 0;
  /** DIFFs whose first transactions were read from log files. */
  logDiffCount = 0;
  /** Terms that ended with a leadership transfer, by this server or its leader. */
  handOverCount = 0;
  /** The proxied connections that have moved to this server. */
  arrivalCount = 0;
  learnerProposalReceivedCount = 0;
  learnerCommitReceivedCount = 0;
  /** Frames that closed their connection or were answered with MARSHALLINGERROR. */
  malformedRequestCount = 0;
  unknownOpcodeCount = 0;
  slowReaderCount = 0;
  tlsConnectionCount = 0;
  readonly handshakes: HandshakeCounts = { outstanding: 0, failed: 0, refused: 0 };
  readonly expiries: TlsStats['expiries'] = new Map();
  /** Servers that failed SASL authentication at the quorum or election port. */
  quorumAuthFailureCount = 0;
  /** Deletions that this server initiated itself. */
  containersDeletedCount = 0;
  ttlNodesDeletedCount = 0;
  /** The process's open files, as last reported by the system; -1 is unknown. */
  openFileCount = -1;
  openFileCountMax = -1;
  /** One of `SettingsState`, as last reported by the driver. */
  settingsState = 0;

  /** Size of replies and events sent to clients, bytes; -1 before the first. */
  lastResponseBytes = -1;
  minResponseBytes = -1;
  maxResponseBytes = -1;
  watchBytes = 0;
  /** Session requests without a certificate, from this machine and from others. */
  plainLocalCount = 0;
  plainRemoteCount = 0;
  /** The number of learners syncing, sampled whenever a sync starts. */
  readonly inflightDiffs = new Summary();
  readonly inflightSnaps = new Summary();
  /** Client connections closed because the server was not serving. */
  closedNotServingCount = 0;
  /** Closed client connections by reason, in the order of `CLOSE_REASONS`. */
  readonly closedCounts: Map<string, number> = new Map(
    Object.keys(CLOSE_REASONS).map((reason) => [reason, 0]),
  );
  /** How many watches an event fired, by its type. */
  readonly firedWatches = {
    [EventType.NODE_CREATED]: new Summary(),
    [EventType.NODE_DELETED]: new Summary(),
    [EventType.NODE_DATA_CHANGED]: new Summary(),
    [EventType.NODE_CHILDREN_CHANGED]: new Summary(),
  };
  /** Per load of the history: snapshot time, log replay time and transactions replayed. */
  readonly snapshotLoadMs = new Summary();
  readonly txnsLoadMs = new Summary();
  readonly txnsLoaded = new Summary();

  /** Counters of the AdminServer's commands. */
  snapshotErrorCount = 0;
  snapshotLimitedCount = 0;
  restoreErrorCount = 0;
  restoreLimitedCount = 0;
  readonly restoreMs = new Summary();

  /** `exists` says whether the tree has a znode. */
  constructor(exists: (path: string) => boolean = () => true) {
    this.readBytes = new NamespaceBytes(exists);
    this.writtenBytes = new NamespaceBytes(exists);
  }

  /** A client has sent a request. */
  onRequest(source: ActivitySource, request: OpRequest): void {
    this.operations.add(request.opcode);
    this.activity.onRequest(source, request);
  }

  /** A transaction was applied. */
  onApplied(type: number, buffer: Uint8Array, start: number, end: number): void {
    this.commitCount++;
    findChanges(type, buffer, start, end, this);
  }

  /** From ChangeSink. */
  onChange(type: number, buffer: Uint8Array, start: number, end: number, dataBytes: number): void {
    if (type === OpCode.createTTL) this.ttlNodesCreatedCount++;
    this.writtenBytes.add(buffer, start, end, dataBytes);
  }

  onClosed(reason: CloseReason): void {
    this.closedCounts.set(reason, (this.closedCounts.get(reason) ?? 0) + 1);
  }

  onWatchFired(type: number): void {
    const fired: Readonly<Record<number, Summary>> = this.firedWatches;
    fired[type]?.add(1);
  }

  onAcked(sid: number, waitedMs: number): void {
    const key = String(sid);
    let summary = this.learnerAckMs.get(key);
    if (summary === undefined) {
      summary = new Summary();
      this.learnerAckMs.set(key, summary);
    }
    summary.add(waitedMs);
  }

  /** As in ZooKeeper, `bytes` excludes the length prefix, and only replies to calls are summed. */
  onResponse(bytes: number, isForCall: boolean): void {
    if (isForCall) this.responseBytes += bytes;
    this.lastResponseBytes = bytes;
    if (bytes > this.maxResponseBytes) this.maxResponseBytes = bytes;
    if (this.minResponseBytes < 0 || bytes < this.minResponseBytes) this.minResponseBytes = bytes;
  }

  /** A learner is about to be synced. As in Apache, everything but SNAP counts as a DIFF. */
  onSynchronise(kind: 'DIFF' | 'TRUNC' | 'SNAP', isFromLog: boolean, inflightCount = 1): void {
    (kind === 'SNAP' ? this.inflightSnaps : this.inflightDiffs).add(inflightCount);
    if (kind === 'SNAP') this.snapCount++;
    else this.diffCount++;
    if (isFromLog) this.logDiffCount++;
  }

  /** `srst`. */
  reset(): void {
    this.resetTraffic();
    this.proposalBytes.reset();
  }

  /** The AdminServer's `stat_reset`, which keeps the proposal statistics. */
  resetTraffic(): void {
    this.packetsReceived = 0;
    this.packetsSent = 0;
    this.latencyMs.reset();
    this.updateLatencyMs.reset();
    this.readLatencyMs.reset();
  }
}
