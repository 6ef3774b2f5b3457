/**
 * Metrics of the stages that a request passes in ZooKeeper's servers. Here one thread takes it from
 * receipt to answer, and only the disk and the other members are waited for. A row measures the
 * same stretch of that way. What has no counterpart is 0 for ever, and its help text says so.
 */

import { EventType } from '@zabra/protocol';
import { OPERATIONS } from '../context/operation-counts.ts';
import type { ServerStats } from '../context/server-stats.ts';
import type { Summary } from '../context/summary.ts';
import {
  atOnce,
  counter,
  detailed,
  detailedSet,
  gauge,
  type MetricSpec,
  type MetricView,
  type SummarySet,
  summary,
  summarySet,
} from './metric-spec.ts';

const NOTHING = atOnce(0);
const NO_QUEUE = 'Packets to a learner, by learner: they leave at once';

function packetsAtOnce({ packetsToLearners }: MetricView): SummarySet {
  return new Map([...packetsToLearners].map(([sid, count]) => [sid, atOnce(count)]));
}

/** Shown with a value in one role, and as nothing in all others, as by ZooKeeper's servers. */
const inRole = (role: string, spec: MetricSpec): MetricSpec => ({
  ...spec,
  read: (view: MetricView) => (view.mode === role ? spec.read(view) : NOTHING),
});

const asLearner = (spec: MetricSpec): MetricSpec => ({
  ...spec,
  read: (view: MetricView) => {
    return view.mode === 'follower' || view.mode === 'observer' ? spec.read(view) : NOTHING;
  },
});

const MEASURED: readonly MetricSpec[] = [
  // Ordering.
  counter('prep_processor_request_queued', 'Writes ordered here', (s) => s.proposalCount),
  detailed('prep_processor_queue_time_ms', 'From receipt to order, ms', (s) => s.orderWaitMs),
  summary('prep_process_time', 'Orders writes, ms: at once', (s) => atOnce(s.proposalCount)),
  counter('outstanding_changes_queued', 'Transactions prepared', (s) => s.proposalCount),
  counter('outstanding_changes_removed', 'Transactions applied', (s) => s.commitCount),
  // The log.
  counter('sync_processor_request_queued', 'Transactions logged', (s) => s.logBatchSize.sum),
  summary('sync_processor_batch_size', 'Transactions of one log write', (s) => s.logBatchSize),
  summary('sync_processor_queue_size', 'Transactions that waited for it', (s) => s.logBatchSize),
  summary('sync_process_time', 'Writes and syncs of the log, ms', (s) => s.fsyncTimeMs),
  detailed(
    'sync_processor_queue_time_ms',
    'Longest wait for the write before it, ms',
    (s) => s.logQueueMs,
  ),
  detailed(
    'sync_processor_queue_flush_time_ms',
    'Writes and syncs of the log, ms',
    (s) => s.fsyncTimeMs,
  ),
  detailed('sync_processor_queue_and_flush_time_ms', 'Both of them, ms', (s) => s.logTotalMs),
  // Commit and answer.
  counter('request_commit_queued', 'Transactions committed', (s) => s.commitCount),
  summary('commit_process_time', 'Applies commits, ms: at once', (s) => atOnce(s.commitCount)),
  detailed(
    'write_commitproc_time_ms',
    'Writes of local clients, from receipt to commit, ms',
    (s) => s.updateLatencyMs,
  ),
  detailed(
    'local_write_committed_time_ms',
    'Writes of local clients, from receipt to commit, ms',
    (s) => s.updateLatencyMs,
  ),
  detailed(
    'server_write_committed_time_ms',
    'All writes, from order to commit here, ms',
    (s) => s.propagationMs,
  ),
  detailed(
    'read_commitproc_time_ms',
    'Reads of local clients, from receipt to answer, ms',
    (s) => s.readLatencyMs,
  ),
  detailed('read_final_proc_time_ms', 'Answers reads, ms: at once', (s) =>
    atOnce(s.readLatencyMs.count),
  ),
  detailed('write_final_proc_time_ms', 'Answers writes, ms: at once', (s) =>
    atOnce(s.updateLatencyMs.count),
  ),
  summary(
    'requests_in_session_queue',
    'Requests of a connection that waited, at each one more',
    (s) => s.queueLength,
  ),
  // Between the members.
  detailed('propagation_latency', 'From order to commit here, ms', (s) => s.propagationMs),
  inRole(
    'leader',
    detailed('quorum_ack_latency', 'From order to a quorum of ACKs, ms', (s) => s.propagationMs),
  ),
  asLearner(
    detailed('commit_propagation_latency', 'From order to COMMIT, ms', (s) => s.propagationMs),
  ),
  asLearner(detailed('proposal_latency', 'From order to PROPOSAL, ms', (s) => s.proposalMs)),
  asLearner(detailed('proposal_ack_creation_latency', 'From order to our ACK, ms', (s) => s.ackMs)),
  inRole(
    'follower',
    summary('follower_sync_time', 'To get in step with a leader, ms', (s) => s.syncTimeMs),
  ),
  inRole(
    'observer',
    summary('observer_sync_time', 'To get in step with a leader, ms', (s) => s.syncTimeMs),
  ),
  summary('inflight_diff_count', 'Learners brought in step, at each DIFF', (s) => s.inflightDiffs),
  summary('inflight_snap_count', 'Learners brought in step, at each SNAP', (s) => s.inflightSnaps),
  summary('leader_unavailable_time', 'Length of elections, ms', (s) => s.electionTimeMs),
  summary('unavailable_time', 'Length of elections, ms', (s) => s.electionTimeMs),
  detailedSet('ack_latency', 'From PROPOSAL to ACK, by learner, ms', (v) => v.stats.learnerAckMs),
  summarySet('learner_handler_qp_size', NO_QUEUE, packetsAtOnce),
  detailedSet('learner_handler_qp_time_ms', NO_QUEUE, packetsAtOnce),
  // Clients.
  summarySet(
    'read_per_namespace',
    'Bytes of reads of local clients, by the first part of the path',
    (v) => v.stats.readBytes.summaries,
  ),
  summarySet(
    'write_per_namespace',
    'Bytes of writes, by the first part of the path',
    (v) => v.stats.writtenBytes.summaries,
  ),
  gauge('last_client_response_size', 'Bytes', (v) => v.stats.lastResponseBytes),
  gauge('max_client_response_size', 'Bytes', (v) => v.stats.maxResponseBytes),
  gauge('min_client_response_size', 'Bytes', (v) => v.stats.minResponseBytes),
  gauge(
    'non_mtls_local_conn_count',
    'Sessions of clients on this machine that showed no certificate',
    (v) => v.stats.plainLocalCount,
  ),
  gauge(
    'non_mtls_remote_conn_count',
    'Sessions of other clients that showed no certificate',
    (v) => v.stats.plainRemoteCount,
  ),
  gauge(
    'outstanding_tls_handshake',
    'TLS handshakes under way',
    (v) => v.stats.handshakes.outstanding,
  ),
  counter('unsuccessful_handshake', 'TLS handshakes that failed', (s) => s.handshakes.failed),
  counter('tls_handshake_exceeded', 'Refused: too many handshakes', (s) => s.handshakes.refused),
  counter('watch_bytes', 'Bytes of events to clients', (s) => s.watchBytes),
  counter(
    'cnxn_closed_without_zk_server_running',
    'Connections that came while nobody served here',
    (s) => s.closedNotServingCount,
  ),
  summary('node_created_watch_count', 'Watches fired, each for itself', (s) =>
    firedBy(s, EventType.NODE_CREATED),
  ),
  summary('node_deleted_watch_count', 'Watches fired, each for itself', (s) =>
    firedBy(s, EventType.NODE_DELETED),
  ),
  summary('node_changed_watch_count', 'Watches fired, each for itself', (s) =>
    firedBy(s, EventType.NODE_DATA_CHANGED),
  ),
  summary('node_children_watch_count', 'Watches fired, each for itself', (s) =>
    firedBy(s, EventType.NODE_CHILDREN_CHANGED),
  ),
  ...OPERATIONS.map(([name, ...opcodes]) =>
    counter(`op_count_${name}`, 'Requests of clients', (s) => s.operations.of(opcodes)),
  ),
  counter('op_count_total', 'Requests of clients', (s) => s.operations.total),
  counter('ttl_node_created_count', 'TTL znodes created', (s) => s.ttlNodesCreatedCount),
  // The AdminServer.
  counter('snapshot_error_count', 'Snapshots that failed', (s) => s.snapshotErrorCount),
  counter('snapshot_rate_limited_count', 'Refused: too many', (s) => s.snapshotLimitedCount),
  counter(
    'restore_error_count',
    'Snapshots that could not be restored',
    (s) => s.restoreErrorCount,
  ),
  counter('restore_rate_limited_count', 'Refused: too many', (s) => s.restoreLimitedCount),
  summary('restore_time', 'Snapshots restored, ms', (s) => s.restoreMs),
  // The process.
  summary('startup_snap_load_time', 'Loading a snapshot, ms', (s) => s.snapshotLoadMs),
  summary('startup_txns_load_time', 'Loading what is behind it, ms', (s) => s.txnsLoadMs),
  summary('startup_txns_loaded', 'Transactions loaded', (s) => s.txnsLoaded),
  detailed('jvm_pause_time_ms', 'Pauses of the event loop, ms', (s) => s.pauseMs),
];

/** Counters, summaries and summaries with percentiles that stay 0, by the reason. */
const ABSENT: readonly (readonly [
  why: string,
  counters: string,
  summaries: string,
  detailed: string,
])[] = [
  [
    'there is no such queue or thread',
    'requests_not_forwarded_to_commit_processor skip_learner_request_to_next_processor_count',
    'commit_commit_proc_req_queued concurrent_request_processing_in_commit_processor ' +
      'learner_request_processor_queue_size netty_queued_buffer_capacity ' +
      'prep_processor_queue_size read_commit_proc_issued read_commit_proc_req_queued ' +
      'reads_after_write_in_session_queue ' +
      'reads_issued_from_session_queue session_queues_drained pending_session_queue_size ' +
      'socket_closing_time time_waiting_empty_pool_in_commit_processor_read_ms ' +
      'write_batch_time_in_commit_processor write_commit_proc_issued ' +
      'write_commit_proc_req_queued proposal_process_time',
    'close_session_prep_time om_commit_process_time_ms om_proposal_process_time_ms',
  ],
  [
    'watchers that are gone are removed at once',
    'add_dead_watcher_stall_time dead_watchers_cleared dead_watchers_queued',
    '',
    'dead_watchers_cleaner_latency',
  ],
  [
    'answers are written from the tree, without a cache',
    'response_packet_cache_hits response_packet_cache_misses ' +
      'response_packet_get_children_cache_hits response_packet_get_children_cache_misses',
    '',
    '',
  ],
  ['connections to the AdminServer are not counted', 'insecure_admin_count', '', ''],
  ['such an error ends the process', 'unrecoverable_error_count', '', ''],
  ['answers of closed connections are never made', 'stale_replies', '', ''],
  [
    'a leader counts who follows it, whatever they say',
    'quit_leading_due_to_disloyal_voter',
    '',
    '',
  ],
];

function firedBy({ firedWatches }: ServerStats, type: keyof ServerStats['firedWatches']): Summary {
  return firedWatches[type];
}

const words = (text: string): string[] => text.split(' ').filter(Boolean);

const NEVER: readonly MetricSpec[] = ABSENT.flatMap(([why, counters, summaries, withParts]) => {
  const help = `Always 0: ${why}`;
  return [
    ...words(counters).map((name) => counter(name, help, () => 0)),
    ...words(summaries).map((name) => summary(name, help, () => NOTHING)),
    ...words(withParts).map((name) => detailed(name, help, () => NOTHING)),
  ];
});

export const PIPELINE_METRICS: readonly MetricSpec[] = [...MEASURED, ...NEVER];
