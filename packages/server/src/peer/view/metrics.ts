/**
 * Defines the main metric table. Together with the `*-metrics` files, it is the single source of
 * `mntr` and `/metrics`. Names and meanings are ZooKeeper 3.9's (operations.md 3.4), except for
 * those that begin with `zabra_`. Values are read from `PeerView` on demand.
 */

import { HEADROOM_METRICS } from './headroom-metrics.ts';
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
  gauge('avg_latency', 'Average request latency, ms', (v) => v.stats.latencyMs.average),
  gauge('max_latency', 'Longest request latency, ms', (v) => v.stats.latencyMs.max),
  gauge('min_latency', 'Shortest request latency, ms', (v) => v.stats.latencyMs.min),
  gauge('packets_received', 'Packets received from clients', (v) => v.stats.packetsReceived),
  gauge('packets_sent', 'Packets sent to clients', (v) => v.stats.packetsSent),
  gauge('num_alive_connections', 'Open client connections', (v) => v.connectionCount),
  gauge('outstanding_requests', 'Requests in progress', (v) => v.stats.outstandingRequests),
  gauge('uptime', 'Time since this role began to serve, ms', (v) => v.uptimeMs),
  gauge('znode_count', 'Znodes, the root counted twice', (v) => v.znodeCount),
  gauge('watch_count', 'Watches', (v) => v.watchCount),
  gauge('ephemerals_count', 'Ephemeral znodes', (v) => v.ephemeralCount),
  gauge('approximate_data_size', 'Bytes of paths and data', (v) => v.approximateDataBytes),
  gauge('open_file_descriptor_count', 'Open files and sockets', (v) => v.stats.openFileCount),
  gauge('max_file_descriptor_count', 'Limit on open files', (v) => v.stats.openFileCountMax),
  gauge('global_sessions', 'Global sessions', (v) => v.globalSessionCount),
  gauge('local_sessions', 'Local sessions on this server', (v) => v.localSessionCount),
  only(
    'ensemble',
    gauge('quorum_size', 'Voters', (v) => v.quorumSize),
  ),
  only(
    'leader',
    gauge('learners', 'Connected learners', (v) => v.learnerCount),
  ),
  only(
    'leader',
    gauge('synced_followers', 'Followers in sync', (v) => v.syncedFollowerCount),
  ),
  only(
    'observers',
    gauge('synced_observers', 'Observers in sync', (v) => v.syncedObserverCount),
  ),
  only(
    'leader',
    gauge('synced_non_voting_followers', 'Followers without a vote', (v) => v.syncedNonVotingCount),
  ),
  only(
    'leader',
    gauge('pending_syncs', 'Pending sync requests', (v) => v.pendingSyncCount),
  ),
  only(
    'leader',
    gauge('leader_uptime', 'Time as leader, ms', (v) => v.leaderUptimeMs),
  ),
  only(
    'leader',
    gauge('last_proposal_size', 'Bytes', (v) => v.stats.proposalBytes.last),
  ),
  only(
    'leader',
    gauge('max_proposal_size', 'Bytes', (v) =>
      orNone(v.stats.proposalBytes, v.stats.proposalBytes.max),
    ),
  ),
  only(
    'leader',
    gauge('min_proposal_size', 'Bytes', (v) =>
      orNone(v.stats.proposalBytes, v.stats.proposalBytes.min),
    ),
  ),
  counter('ensemble_auth_success', 'Ensemble name matches', (s) => s.ensembleAuthSuccessCount),
  counter('ensemble_auth_fail', 'Ensemble name mismatches', (s) => s.ensembleAuthFailCount),
  counter('ensemble_auth_skip', 'Ensemble name checks skipped', (s) => s.ensembleAuthSkipCount),
  gauge('auth_failed_count', 'Failed authentications', (v) => v.stats.authFailedCount),
  counter('commit_count', 'Transactions applied', (s) => s.commitCount),
  counter('proposal_count', 'Transactions proposed', (s) => s.proposalCount),
  counter('diff_count', 'Learners synchronised by DIFF', (s) => s.diffCount),
  counter('snap_count', 'Learners synchronised by SNAP', (s) => s.snapCount),
  counter('looking_count', 'Entries into LOOKING', (s) => s.lookingCount),
  counter(
    'learner_proposal_received_count',
    'Proposals received',
    (s) => s.learnerProposalReceivedCount,
  ),
  counter('learner_commit_received_count', 'Commits received', (s) => s.learnerCommitReceivedCount),
  counter('connection_request_count', 'Sessions requested', (s) => s.connectionRequestCount),
  counter('connection_rejected', 'Connections refused', (s) => s.connectionRejectedCount),
  counter('connection_drop_count', 'Connections dropped', (s) => s.connectionDropCount),
  counter('connection_revalidate_count', 'Sessions renewed', (s) => s.connectionRevalidateCount),
  counter('revalidate_count', 'Sessions revalidated for learners', (s) => s.revalidateCount),
  counter(
    'sessionless_connections_expired',
    'Connections closed without a session',
    (s) => s.sessionlessConnectionsExpired,
  ),
  counter('stale_sessions_expired', 'Sessions expired', (s) => s.staleSessionsExpired),
  counter('bytes_received_count', 'Bytes received from clients', (s) => s.bytesReceived),
  counter('response_bytes', 'Bytes sent to clients', (s) => s.responseBytes),
  gauge(
    'digest_mismatches_count',
    'Transactions with a digest mismatch',
    (v) => v.digestMismatchCount,
  ),
  summary('election_time', 'Election duration, ms', (s) => s.electionTimeMs),
  summary('fsynctime', 'Syncs of the transaction log, ms', (s) => s.fsyncTimeMs),
  summary('snapshottime', 'Time to write a snapshot, ms', (s) => s.snapshotTimeMs),
  summary('dbinittime', 'Time to load the data at startup, ms', (s) => s.dbInitTimeMs),
  detailed('readlatency', 'Read latency of local clients, ms', (s) => s.readLatencyMs),
  detailed('updatelatency', 'Write latency of local clients, ms', (s) => s.updateLatencyMs),
  counter('zabra_log_diffs', 'Synchronizations begun from log files', (s) => s.logDiffCount),
  counter('zabra_malformed_requests', 'Undecodable frames', (s) => s.malformedRequestCount),
  counter('zabra_unknown_opcodes', 'Requests of unknown type', (s) => s.unknownOpcodeCount),
  counter(
    'zabra_slow_readers',
    'Clients closed because they did not read',
    (s) => s.slowReaderCount,
  ),
  counter('zabra_tls_connections', 'Client connections over TLS', (s) => s.tlsConnectionCount),
  counter(
    'zabra_quorum_auth_failures',
    'Servers refused by SASL authentication',
    (s) => s.quorumAuthFailureCount,
  ),
  counter('stale_requests', 'Stale requests processed', (s) => s.staleRequests),
  counter('stale_requests_dropped', 'Stale requests dropped', (s) => s.staleRequestsDropped),
  counter('throttled_ops', 'Requests refused after throttling', (s) => s.throttledOps),
  counter('request_throttle_wait_count', 'Requests throttled', (s) => s.throttleWaitCount),
  detailed('request_throttle_queue_time_ms', 'Time throttled, ms', (s) => s.throttleQueueTimeMs),
  counter('large_requests_rejected', 'Large requests refused', (s) => s.largeRequestsRejected),
  gauge('connection_drop_probability', 'Chance of refusing a session', (v) => v.dropProbability),
  summary('connection_token_deficit', 'Throttle token deficit', (s) => s.connectionTokenDeficit),
  counter('ttl_node_deleted_count', 'Expired TTL znodes deleted', (s) => s.ttlNodesDeletedCount),
  counter('zabra_containers_deleted', 'Unused containers deleted', (s) => s.containersDeletedCount),
  gauge('zabra_watch_bytes', 'Memory used by watches', (v) => v.watchBytes),
  gauge('zabra_tree_bytes', 'Memory used by the tree', (v) => v.treeBytes),
  gauge('zabra_last_zxid', 'Last zxid applied', (v) => v.lastZxid),
  gauge('zabra_epoch', 'Current epoch', (v) => v.epoch),
  gauge('zabra_unsynced_log_bytes', 'Log bytes not yet on disk', (v) => v.unsyncedLogBytes),
  gauge('zabra_disk_free_bytes', 'Free disk space', (v) => v.diskFreeBytes),
  gauge(
    'zabra_certificate_expiry_timestamp_seconds',
    'Unix time at which the first loaded TLS certificate expires, 0 without TLS',
    ({ stats: { expiries } }) => (expiries.size === 0 ? 0 : Math.min(...expiries.values()) / 1000),
  ),
  only(
    'ensemble',
    gauge('zabra_zxids_left', 'Transactions until a new epoch must begin', (v) => v.zxidsLeft),
  ),
  only(
    'ensemble',
    counter('zabra_hand_overs', 'Leadership transfers', (s) => s.handOverCount),
  ),
  only(
    'ensemble',
    summary('zabra_client_pause_ms', 'Client pause per leader change, ms', (s) => s.clientPauseMs),
  ),
  only(
    'ensemble',
    gauge('zabra_silent_members', 'Member connections that timed out', (v) => v.silenceCount),
  ),
  only(
    'leader',
    gauge('zabra_unjoined_followers', 'Non-voting followers, id <= 100', (v) => v.unjoinedCount),
  ),
  only(
    'ensemble',
    gauge(
      'zabra_detection_floor_ms',
      'Silence from this server that other members must tolerate',
      (v) => v.detectionFloorMs,
    ),
  ),
];

const INTEGRITY_METRICS: readonly MetricSpec[] = [
  gauge('zabra_damaged', '1 while damage on disk is not repaired', (v) =>
    Number(v.integrity.isDamaged),
  ),
  gauge('zabra_diverged', '1 while the data may differ from that of other members', (v) =>
    Number(v.integrity.divergence !== null),
  ),
  gauge('zabra_snapshot_failing', '1 while a snapshot that is due cannot be written', (v) =>
    Number(v.integrity.isSnapshotFailing),
  ),
  viewCounter(
    'zabra_repairs',
    'Repairs of damaged or diverged data',
    (v) => v.integrity.repairCount,
  ),
  gauge(
    'zabra_set_aside_bytes',
    'Size of the files that repairs have set aside',
    (v) => v.integrity.setAsideBytes,
  ),
  viewCounter(
    'zabra_scrub_passes',
    'Complete passes of the scrub that found no damage',
    (v) => v.integrity.scrub.passCount,
  ),
  viewCounter(
    'zabra_scrub_faults',
    'Damaged or missing files that the scrub has found',
    (v) => v.integrity.scrub.faultCount,
  ),
  gauge(
    'zabra_scrub_state',
    '1: on, 0: off, -1: the last pass could not read all files',
    ({ integrity }) => (integrity.scrub.error === null ? Number(integrity.isScrubOn) : -1),
  ),
];

export const METRICS: readonly MetricSpec[] = [
  ...OWN_METRICS,
  ...INTEGRITY_METRICS,
  ...HEADROOM_METRICS,
  ...LIMIT_METRICS,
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
