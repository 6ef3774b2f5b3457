/**
 * Defines the main metric table. Both `mntr` and `/metrics` are generated from this table and the
 * tables in the `*-metrics.ts` files. Names and meanings are ZooKeeper 3.9's (operations.md 3.4),
 * except for those that begin with `zabra_`. Values are read from `PeerView` on demand.
 */

import { parseKeptName } from '../../log/file-names.ts';
import { guardedMs } from '../../ops/restore-guard.ts';
import { OVERLOAD_METRICS } from './overload-metrics.ts';
import { LIMIT_METRICS } from './limit-metrics.ts';
import {
  counter,
  detailed,
  gauge,
  type MetricKind,
  type MetricSpec,
  type MetricView,
  type NumberSet,
  only,
  type SummarySet,
  type SummaryView,
  summary,
  viewCounter,
} from './metric-spec.ts';
import { PIPELINE_METRICS } from './pipeline-metrics.ts';
import { TIMING_METRICS } from './timing-metrics.ts';

export interface MetricRow {
  readonly name: string;
  readonly help: string;
  readonly kind: MetricKind;
  /** The value of a gauge or counter. */
  readonly value: number;
  /** Null unless the metric is a summary. */
  readonly summary: SummaryView | null;
  readonly isDetailed: boolean;
  /** The key within a metric set; null otherwise. */
  readonly key: string | null;
}

/** ZooKeeper shows -1 while a size was never measured. */
const orNone = (value: SummaryView, read: number): number => (value.count === 0 ? -1 : read);

const OWN_METRICS: readonly MetricSpec[] = [
  gauge('avg_latency', 'Average request latency, in ms', (v) => v.stats.latencyMs.average),
  gauge('max_latency', 'Longest request latency, in ms', (v) => v.stats.latencyMs.max),
  gauge('min_latency', 'Shortest request latency, in ms', (v) => v.stats.latencyMs.min),
  gauge('packets_received', 'Packets received from clients', (v) => v.stats.packetsReceived),
  gauge('packets_sent', 'Packets sent to clients', (v) => v.stats.packetsSent),
  gauge('num_alive_connections', 'Open client connections', (v) => v.connectionCount),
  gauge('outstanding_requests', 'Requests in progress', (v) => v.stats.outstandingRequests),
  gauge(
    'uptime',
    'Time since the server began to serve in its current role, in ms',
    (v) => v.uptimeMs,
  ),
  gauge('znode_count', 'Number of znodes plus 1, as in Apache ZooKeeper', (v) => v.znodeCount),
  gauge('watch_count', 'Number of registered watches', (v) => v.watchCount),
  gauge(
    'ephemerals_count',
    'Number of ephemeral znodes',
    (v) => v.server.state.database.tree.totalEphemeralCount,
  ),
  gauge(
    'approximate_data_size',
    'Approximate size of all znode paths and data, in bytes',
    (v) => v.approximateDataBytes,
  ),
  gauge('open_file_descriptor_count', 'Open files and sockets', (v) => v.stats.openFileCount),
  gauge('max_file_descriptor_count', 'Limit on open files', (v) => v.stats.openFileCountMax),
  gauge('global_sessions', 'Number of global sessions', (v) => v.globalSessionCount),
  gauge('local_sessions', 'Local sessions on this server', (v) => v.localSessionCount),
  ...only(
    'ensemble',
    gauge('quorum_size', 'Number of voting members', (v) => v.quorumSize),
  ),
  ...only(
    'leader',
    gauge('learners', 'Connected learners', (v) => v.learnerCount),
    gauge(
      'synced_followers',
      'Followers that are in sync with the leader',
      (v) => v.syncedFollowerCount,
    ),
  ),
  ...only(
    'observers',
    gauge(
      'synced_observers',
      'Observers that are in sync with this server',
      (v) => v.syncedObserverCount,
    ),
  ),
  ...only(
    'leader',
    gauge(
      'synced_non_voting_followers',
      'Non-voting followers that are in sync with the leader',
      (v) => v.syncedNonVotingCount,
    ),
    gauge('pending_syncs', 'Pending sync requests', (v) => v.pendingSyncCount),
    gauge('leader_uptime', 'Time since this server became the leader, in ms', (v) => v.uptimeMs),
    gauge(
      'last_proposal_size',
      'Size of the last proposal, in bytes',
      (v) => v.stats.proposalBytes.last,
    ),
    gauge('max_proposal_size', 'Size of the largest proposal, in bytes', (v) =>
      orNone(v.stats.proposalBytes, v.stats.proposalBytes.max),
    ),
    gauge('min_proposal_size', 'Size of the smallest proposal, in bytes', (v) =>
      orNone(v.stats.proposalBytes, v.stats.proposalBytes.min),
    ),
  ),
  counter(
    'ensemble_auth_success',
    'Ensemble authentications in which the client gave the correct ensemble name',
    (s) => s.ensembleAuthSuccessCount,
  ),
  counter(
    'ensemble_auth_fail',
    'Ensemble authentications in which the client gave a wrong ensemble name',
    (s) => s.ensembleAuthFailCount,
  ),
  counter(
    'ensemble_auth_skip',
    'Ensemble authentications skipped because the client or the server has no ensemble name',
    (s) => s.ensembleAuthSkipCount,
  ),
  gauge('auth_failed_count', 'Failed authentications', (v) => v.stats.authFailedCount),
  counter('commit_count', 'Transactions applied', (s) => s.commitCount),
  counter('proposal_count', 'Transactions proposed', (s) => s.proposalCount),
  counter('diff_count', 'Learners synchronised by DIFF', (s) => s.diffCount),
  counter('snap_count', 'Learners synchronised by SNAP', (s) => s.snapCount),
  counter(
    'looking_count',
    'Number of times that this server entered the LOOKING state',
    (s) => s.lookingCount,
  ),
  counter(
    'learner_proposal_received_count',
    'Proposals that this server received as a learner',
    (s) => s.learnerProposalReceivedCount,
  ),
  counter(
    'learner_commit_received_count',
    'Commits that this server received as a learner',
    (s) => s.learnerCommitReceivedCount,
  ),
  counter('connection_request_count', 'Sessions requested', (s) => s.connectionRequestCount),
  counter('connection_rejected', 'Connections refused', (s) => s.connectionRejectedCount),
  counter('connection_drop_count', 'Clients dropped for bad input', (s) => s.connectionDropCount),
  counter(
    'connection_revalidate_count',
    'Client requests to resume an existing session',
    (s) => s.connectionRevalidateCount,
  ),
  gauge(
    'zabra_movable_connections',
    'Client connections that a planned stop would move instead of closing',
    (v) => v.movableCount,
  ),
  counter(
    'zabra_arrived_connections',
    'Connections that a proxy has moved to this server',
    (s) => s.arrivalCount,
  ),
  counter('revalidate_count', 'Sessions revalidated for learners', (s) => s.revalidateCount),
  counter(
    'sessionless_connections_expired',
    'Connections closed because they did not establish a session in time',
    (s) => s.sessionlessConnectionsExpired,
  ),
  counter('stale_sessions_expired', 'Sessions expired', (s) => s.staleSessionsExpired),
  counter('bytes_received_count', 'Bytes received from clients', (s) => s.bytesReceived),
  counter(
    'response_bytes',
    'Bytes of replies to clients, except for pings and logins',
    (s) => s.responseBytes,
  ),
  gauge(
    'digest_mismatches_count',
    'Transactions with a digest mismatch',
    (v) => v.server.state.digestMismatchCount,
  ),
  summary('election_time', 'Duration of a leader election, in ms', (s) => s.electionTimeMs),
  summary('fsynctime', 'Time to sync the transaction log to disk, in ms', (s) => s.fsyncTimeMs),
  summary('snapshottime', 'Time to write a snapshot, in ms', (s) => s.snapshotTimeMs),
  summary('dbinittime', 'Time to load the data at startup, in ms', (s) => s.dbInitTimeMs),
  detailed('readlatency', 'Read latency for clients of this server, in ms', (s) => s.readLatencyMs),
  detailed(
    'updatelatency',
    'Write latency for clients of this server, in ms',
    (s) => s.updateLatencyMs,
  ),
  counter(
    'zabra_log_diffs',
    'Learners synchronised by a DIFF read from the log files',
    (s) => s.logDiffCount,
  ),
  counter(
    'zabra_malformed_requests',
    'Client requests that could not be decoded',
    (s) => s.malformedRequestCount,
  ),
  counter('zabra_unknown_opcodes', 'Requests of unknown type', (s) => s.unknownOpcodeCount),
  counter(
    'zabra_slow_readers',
    'Client connections closed because the client did not read its replies',
    (s) => s.slowReaderCount,
  ),
  viewCounter(
    'zabra_closed_connections',
    'Closed client connections, by reason',
    (v) => v.stats.closedCounts,
  ),
  counter('zabra_tls_connections', 'Client connections over TLS', (s) => s.tlsConnectionCount),
  counter(
    'zabra_quorum_auth_failures',
    'Servers refused by SASL authentication',
    (s) => s.quorumAuthFailureCount,
  ),
  counter(
    'stale_requests',
    'Requests that were executed after the client had disconnected or timed out',
    (s) => s.staleRequests,
  ),
  counter('stale_requests_dropped', 'Stale requests dropped', (s) => s.staleRequestsDropped),
  counter('throttled_ops', 'Requests refused for waiting too long', (s) => s.throttledOps),
  counter('request_throttle_wait_count', 'Requests throttled', (s) => s.throttleWaitCount),
  detailed(
    'request_throttle_queue_time_ms',
    'Time that a request was delayed by throttling, in ms',
    (s) => s.throttleQueueTimeMs,
  ),
  counter('large_requests_rejected', 'Large requests refused', (s) => s.largeRequestsRejected),
  gauge(
    'connection_drop_probability',
    'Probability that the connection throttle refuses a session request',
    (v) => v.dropProbability,
  ),
  summary(
    'connection_token_deficit',
    'Used capacity of the connection rate limiter, in tokens, sampled when a client connects',
    (s) => s.connectionTokenDeficit,
  ),
  counter('ttl_node_deleted_count', 'Expired TTL znodes deleted', (s) => s.ttlNodesDeletedCount),
  counter(
    'zabra_containers_deleted',
    'Unused container znodes deleted',
    (s) => s.containersDeletedCount,
  ),
  gauge(
    'zabra_kept_files',
    "Files in dataDir with data that was set aside because it conflicted with the leader's",
    (v) => v.server.reader.list('snap').filter((name) => parseKeptName(name) !== null).length,
  ),
  gauge(
    'zabra_settings_state',
    'The files and the running settings: 0 same, 1 reload needed, 2 restart needed, 3 invalid',
    (v) => v.stats.settingsState,
  ),
  gauge(
    'zabra_restore_wait_ms',
    'Time for which new sessions wait after a restore, in milliseconds; 0 once they are accepted',
    (v) => guardedMs(v.server.state.database.sessions),
  ),
  gauge(
    'zabra_watch_bytes',
    'Memory used by watches, in bytes',
    (v) => v.server.state.database.watches.bytes,
  ),
  gauge(
    'zabra_tree_bytes',
    'Memory used by the data tree, in bytes',
    (v) => v.server.state.database.tree.bytes,
  ),
  gauge('zabra_last_zxid', 'Last zxid applied', (v) => v.zxid),
  gauge('zabra_epoch', 'Current epoch', (v) => v.epoch),
  gauge(
    'zabra_unsynced_log_bytes',
    'Bytes of the transaction log that are not yet synced to disk',
    (v) => v.server.storage.unsyncedBytes,
  ),
  // -1 if unknown.
  gauge('zabra_disk_free_bytes', 'Free disk space, in bytes', (v) =>
    Number.isFinite(v.overload.disk.freeBytes) ? v.overload.disk.freeBytes : -1,
  ),
  gauge(
    'zabra_certificate_expiry_timestamp_seconds',
    'Earliest expiry of the loaded TLS certificates, as Unix time; 0 without TLS',
    ({ stats: { expiries } }) => (expiries.size === 0 ? 0 : Math.min(...expiries.values()) / 1000),
  ),
  ...only(
    'ensemble',
    gauge(
      'zabra_zxids_left',
      'Number of zxids that remain in the current epoch',
      (v) => v.zxidsLeft,
    ),
    counter('zabra_hand_overs', 'Leadership transfers', (s) => s.handOverCount),
    summary(
      'zabra_client_pause_ms',
      'Time that clients waited during a leadership transfer, in ms',
      (s) => s.clientPauseMs,
    ),
    // Apache, which has no fast failure detection, would have kept these connections open.
    gauge(
      'zabra_silent_members',
      'Times that this server left a leader because a quorum had lost contact with it',
      (v) => v.server.pace.silenceCount,
    ),
  ),
  ...only(
    'leader',
    gauge(
      'zabra_unjoined_followers',
      'Synced followers that are not yet voting members (counts only server IDs up to 100)',
      (v) => v.unjoinedCount,
    ),
  ),
  ...only(
    'ensemble',
    gauge(
      'zabra_detection_floor_ms',
      'Silence that this leader has announced for a large operation, in ms; otherwise 0',
      (v) => v.server.pace.announcedMs,
    ),
  ),
];

const INTEGRITY_METRICS: readonly MetricSpec[] = [
  gauge(
    'zabra_damaged',
    '1 while this server has damaged files that are not repaired yet, otherwise 0',
    (v) => Number(v.integrity.isDamaged),
  ),
  gauge(
    'zabra_diverged',
    '1 while this server may have different data than the other members, otherwise 0',
    (v) => Number(v.integrity.divergence !== null),
  ),
  gauge(
    'zabra_snapshot_failing',
    '1 while the server cannot write a snapshot that is due, otherwise 0',
    (v) => Number(v.integrity.isSnapshotFailing),
  ),
  viewCounter(
    'zabra_repairs',
    'Repairs of damaged or diverged data',
    (v) => v.integrity.repairCount,
  ),
  gauge(
    'zabra_set_aside_bytes',
    'Size of the files that were moved aside during repairs, in bytes',
    (v) => v.integrity.setAsideBytes,
  ),
  viewCounter(
    'zabra_scrub_passes',
    'Completed passes of the background file check (scrub) that found no damage',
    (v) => v.integrity.scrub.passCount,
  ),
  viewCounter(
    'zabra_scrub_faults',
    'Damaged or missing files found by the background file check (scrub)',
    (v) => v.integrity.scrub.faultCount,
  ),
  gauge(
    'zabra_scrub_state',
    'State of the background file check (1: on, 0: off, -1: last pass could not read all files)',
    ({ integrity }) => (integrity.scrub.error === null ? Number(integrity.isScrubOn) : -1),
  ),
];

export const METRICS: readonly MetricSpec[] = [
  ...OWN_METRICS,
  ...INTEGRITY_METRICS,
  ...OVERLOAD_METRICS,
  ...LIMIT_METRICS,
  ...TIMING_METRICS,
  ...PIPELINE_METRICS,
];

/** Every metric that the present role has, with its value now. */
export function readMetrics(view: MetricView): MetricRow[] {
  const rows: MetricRow[] = [];
  for (const { name, help, kind, when, isDetailed, read } of METRICS) {
    if (when === 'ensemble' && !view.isEnsemble) continue;
    if (when === 'leader' && view.mode !== 'leader') continue;
    if (when === 'observers' && !view.servesObservers) continue;
    const found = read(view);
    for (const [key, one] of isSet(found) ? found : [[null, found] as const]) {
      const row = { name, help, kind, isDetailed, key };
      if (typeof one === 'number') rows.push({ ...row, value: one, summary: null });
      else rows.push({ ...row, value: one.count, summary: one });
    }
  }
  return rows;
}

const isSet = (found: unknown): found is SummarySet | NumberSet => found instanceof Map;
