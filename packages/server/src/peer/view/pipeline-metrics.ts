/**
 * Provides the metrics that ZooKeeper reports for its pipeline of request processors. Zabra has no
 * such pipeline: one thread handles a request from receipt to reply, and waits only for the disk
 * and the other members. Each metric therefore measures the closest equivalent step in Zabra. If
 * there is no equivalent, the metric is always 0, and its help text says so.
 */

import { EventType } from '@zabra/protocol';
import { OPERATIONS } from '../context/operation-counts.ts';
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
const NO_QUEUE = 'Always 0 in Zabra; the sample count is the number of packets sent to a learner';

function packetsAtOnce({ packetsToLearners }: MetricView): SummarySet {
  return new Map([...packetsToLearners].map(([sid, count]) => [sid, atOnce(count)]));
}

/** Metrics that have a value in the given roles and are empty in the others, as in ZooKeeper. */
function inRoles(roles: readonly string[], ...specs: readonly MetricSpec[]): MetricSpec[] {
  return specs.map((spec) => ({
    ...spec,
    read: (view) => (roles.includes(view.mode) ? spec.read(view) : NOTHING),
  }));
}

const WATCH_EVENTS = [
  ['node_created_watch_count', 'NodeCreated', EventType.NODE_CREATED],
  ['node_deleted_watch_count', 'NodeDeleted', EventType.NODE_DELETED],
  ['node_changed_watch_count', 'NodeDataChanged', EventType.NODE_DATA_CHANGED],
  ['node_children_watch_count', 'NodeChildrenChanged', EventType.NODE_CHILDREN_CHANGED],
] as const;

const MEASURED: readonly MetricSpec[] = [
  // Ordering.
  counter(
    'prep_processor_request_queued',
    'Write requests that this server proposed as transactions',
    (s) => s.proposalCount,
  ),
  detailed(
    'prep_processor_queue_time_ms',
    'Time from receiving a write to assigning its zxid, in ms',
    (s) => s.orderWaitMs,
  ),
  summary('prep_process_time', 'Always 0; kept for compatibility', (s) => atOnce(s.proposalCount)),
  counter('outstanding_changes_queued', 'Transactions prepared', (s) => s.proposalCount),
  counter('outstanding_changes_removed', 'Transactions applied', (s) => s.commitCount),
  // The log.
  counter('sync_processor_request_queued', 'Transactions logged', (s) => s.logBatchSize.sum),
  summary('sync_processor_batch_size', 'Transactions per log write', (s) => s.logBatchSize),
  summary(
    'sync_processor_queue_size',
    'Transactions queued for each write to the log',
    (s) => s.logBatchSize,
  ),
  summary(
    'sync_process_time',
    'Time to write and sync the transaction log, in ms',
    (s) => s.fsyncTimeMs,
  ),
  detailed(
    'sync_processor_queue_time_ms',
    'Upper bound on how long transactions waited for the previous disk write to finish, in ms',
    (s) => s.logQueueMs,
  ),
  detailed(
    'sync_processor_queue_flush_time_ms',
    'Time to write and sync the transaction log, in ms',
    (s) => s.fsyncTimeMs,
  ),
  detailed(
    'sync_processor_queue_and_flush_time_ms',
    'Time from queuing a batch of transactions until it is synced to disk, in ms',
    (s) => s.logTotalMs,
  ),
  // Commit and answer.
  counter('request_commit_queued', 'Transactions committed', (s) => s.commitCount),
  summary('commit_process_time', 'Always 0; kept for compatibility', (s) => atOnce(s.commitCount)),
  detailed(
    'write_commitproc_time_ms',
    'Time to commit a write that a client sent to this server, in ms',
    (s) => s.updateLatencyMs,
  ),
  detailed(
    'local_write_committed_time_ms',
    'Time to commit a write that a client sent to this server, in ms',
    (s) => s.updateLatencyMs,
  ),
  detailed(
    'server_write_committed_time_ms',
    'Time from the creation of a transaction until this server commits it, in ms',
    (s) => s.propagationMs,
  ),
  detailed(
    'read_commitproc_time_ms',
    'Time that this server takes to answer a read from a client, in ms',
    (s) => s.readLatencyMs,
  ),
  detailed('read_final_proc_time_ms', 'Always 0; kept for compatibility', (s) =>
    atOnce(s.readLatencyMs.count),
  ),
  detailed('write_final_proc_time_ms', 'Always 0; kept for compatibility', (s) =>
    atOnce(s.updateLatencyMs.count),
  ),
  summary(
    'requests_in_session_queue',
    'Requests waiting on one client connection, sampled when a request is queued',
    (s) => s.queueLength,
  ),
  // Between the members.
  detailed(
    'propagation_latency',
    'Time from the creation of a transaction until this server commits it, in ms',
    (s) => s.propagationMs,
  ),
  ...inRoles(
    ['leader'],
    detailed(
      'quorum_ack_latency',
      'Time from the creation of a transaction until a quorum acknowledges it, in ms',
      (s) => s.propagationMs,
    ),
  ),
  ...inRoles(
    ['follower', 'observer'],
    detailed(
      'commit_propagation_latency',
      'Time from the creation of a transaction until this learner commits it, in ms',
      (s) => s.propagationMs,
    ),
    detailed(
      'proposal_latency',
      'Time from the creation of a transaction until this learner receives the PROPOSAL, in ms',
      (s) => s.proposalMs,
    ),
    detailed(
      'proposal_ack_creation_latency',
      'Time from the creation of a transaction until this learner acknowledges it, in ms',
      (s) => s.ackMs,
    ),
  ),
  ...inRoles(
    ['follower'],
    summary(
      'follower_sync_time',
      'Time that this follower took to sync with the leader, in ms',
      (s) => s.syncTimeMs,
    ),
  ),
  ...inRoles(
    ['observer'],
    summary(
      'observer_sync_time',
      'Time that this observer took to sync with the leader, in ms',
      (s) => s.syncTimeMs,
    ),
  ),
  summary(
    'inflight_diff_count',
    'Number of learners that are syncing, sampled when a DIFF sync starts',
    (s) => s.inflightDiffs,
  ),
  summary(
    'inflight_snap_count',
    'Number of learners that are syncing, sampled when a SNAP sync starts',
    (s) => s.inflightSnaps,
  ),
  summary(
    'leader_unavailable_time',
    'Time without a leader during an election, in ms; in Zabra, the same as election_time',
    (s) => s.electionTimeMs,
  ),
  summary(
    'unavailable_time',
    'Duration of a leader election, in ms (same as election_time)',
    (s) => s.electionTimeMs,
  ),
  detailedSet(
    'ack_latency',
    'Time from PROPOSAL to ACK for each learner, in ms',
    (v) => v.stats.learnerAckMs,
  ),
  summarySet('learner_handler_qp_size', NO_QUEUE, packetsAtOnce),
  detailedSet('learner_handler_qp_time_ms', NO_QUEUE, packetsAtOnce),
  // Clients.
  summarySet(
    'read_per_namespace',
    'Bytes read by clients of this server, for each top-level znode',
    (v) => v.stats.readBytes.summaries,
  ),
  summarySet(
    'write_per_namespace',
    'Bytes written, for each top-level znode',
    (v) => v.stats.writtenBytes.summaries,
  ),
  gauge(
    'last_client_response_size',
    'Size of the last response to a client, in bytes',
    (v) => v.stats.lastResponseBytes,
  ),
  gauge(
    'max_client_response_size',
    'Size of the largest response to a client, in bytes',
    (v) => v.stats.maxResponseBytes,
  ),
  gauge(
    'min_client_response_size',
    'Size of the smallest response to a client, in bytes',
    (v) => v.stats.minResponseBytes,
  ),
  gauge(
    'non_mtls_local_conn_count',
    'Local client connections made without a client certificate',
    (v) => v.stats.plainLocalCount,
  ),
  gauge(
    'non_mtls_remote_conn_count',
    'Remote client connections made without a client certificate',
    (v) => v.stats.plainRemoteCount,
  ),
  gauge(
    'outstanding_tls_handshake',
    'TLS handshakes in progress',
    (v) => v.stats.handshakes.outstanding,
  ),
  counter('unsuccessful_handshake', 'TLS handshakes that failed', (s) => s.handshakes.failed),
  counter(
    'tls_handshake_exceeded',
    'TLS handshakes refused because too many were in progress',
    (s) => s.handshakes.refused,
  ),
  counter('watch_bytes', 'Bytes of watch events sent to clients', (s) => s.watchBytes),
  counter(
    'cnxn_closed_without_zk_server_running',
    'Connections closed because the server was not serving',
    (s) => s.closedNotServingCount,
  ),
  ...WATCH_EVENTS.map(([name, event, type]) =>
    summary(name, `Watches triggered by ${event} events`, (s) => s.firedWatches[type]),
  ),
  ...OPERATIONS.map(([name, ...opcodes]) =>
    counter(`op_count_${name}`, `Client requests of type ${name}`, (s) => s.operations.of(opcodes)),
  ),
  counter('op_count_total', 'Client requests of all types', (s) => s.operations.total),
  counter('ttl_node_created_count', 'TTL znodes created', (s) => s.ttlNodesCreatedCount),
  // The AdminServer.
  counter(
    'snapshot_error_count',
    'AdminServer snapshot commands that failed',
    (s) => s.snapshotErrorCount,
  ),
  counter(
    'snapshot_rate_limited_count',
    'AdminServer snapshot commands refused by the rate limit',
    (s) => s.snapshotLimitedCount,
  ),
  counter(
    'restore_error_count',
    'Snapshots that could not be restored',
    (s) => s.restoreErrorCount,
  ),
  counter(
    'restore_rate_limited_count',
    'AdminServer restore commands refused by the rate limit',
    (s) => s.restoreLimitedCount,
  ),
  summary('restore_time', 'Time to restore a snapshot, in ms', (s) => s.restoreMs),
  // The process.
  summary(
    'startup_snap_load_time',
    'Time to load the snapshot at startup, in ms',
    (s) => s.snapshotLoadMs,
  ),
  summary(
    'startup_txns_load_time',
    'Time to replay the log at startup, in ms',
    (s) => s.txnsLoadMs,
  ),
  summary(
    'startup_txns_loaded',
    'Transactions replayed from the log at startup',
    (s) => s.txnsLoaded,
  ),
  detailed('jvm_pause_time_ms', 'Duration of event loop pauses, in ms', (s) => s.pauseMs),
];

/** Counters, summaries and summaries with percentiles that are always 0, grouped by reason. */
const ABSENT: readonly (readonly [
  why: string,
  counters: string,
  summaries: string,
  detailed: string,
])[] = [
  [
    'Zabra does not have the queue or thread that this ZooKeeper metric measures',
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
    'dead watchers are removed immediately',
    'add_dead_watcher_stall_time dead_watchers_cleared dead_watchers_queued',
    '',
    'dead_watchers_cleaner_latency',
  ],
  [
    'Zabra has no response cache',
    'response_packet_cache_hits response_packet_cache_misses ' +
      'response_packet_get_children_cache_hits response_packet_get_children_cache_misses',
    '',
    '',
  ],
  ['connections to the AdminServer are not counted', 'insecure_admin_count', '', ''],
  ['the process exits on an unrecoverable error', 'unrecoverable_error_count', '', ''],
  ['no replies are built for closed connections', 'stale_replies', '', ''],
  [
    'a leader never steps down because of the votes that its followers report',
    'quit_leading_due_to_disloyal_voter',
    '',
    '',
  ],
];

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
