/** Defines the metrics of the memory accounts and of the pressure on memory and disk (ADR 49). */

import { dataCapacityOf } from '../overload/budget.ts';
import { shown } from '../overload/pressure.ts';
import { gauge, type MetricSpec, type MetricView, viewCounter } from './metric-spec.ts';

const STATES = '0: ample, 1: low, 2: full';

/** The size and the cap of each account. */
function accountsOf({ overload, server, replicationBytes }: MetricView) {
  const { ledger } = overload;
  const { caps } = ledger;
  return Object.entries({
    data: [ledger.dataBytes, caps.capacityBytes + caps.reserveBytes],
    clients: [ledger.clientBytes, caps.clientBytes],
    operation: [ledger.operationBytes, caps.operationBytes],
    input: [ledger.inputBytes, caps.bufferBytes],
    output: [ledger.outputBytes, caps.bufferBytes],
    replication: [replicationBytes, caps.bufferBytes],
    snapshot: [server.state.database.tree.nodes.retention.bytes, caps.bufferBytes],
  } as const);
}

/** 0 stands for a size that depends on a limit which is not known. */
function ofLimit({ overload }: MetricView, bytes: number): number {
  return overload.ledger.hasLimit ? Math.round(bytes) : 0;
}

export const OVERLOAD_METRICS: readonly MetricSpec[] = [
  gauge('zabra_memory_state', `Memory state (${STATES})`, ({ overload }) => overload.memoryState),
  gauge('zabra_memory_limit_bytes', 'Memory limit of the process, in bytes', (view) =>
    ofLimit(view, view.overload.ledger.limit.limitBytes),
  ),
  gauge('zabra_memory_capacity_bytes', 'Memory available for data and watches, in bytes', (view) =>
    ofLimit(view, dataCapacityOf(view.overload.ledger.limit)),
  ),
  gauge(
    'zabra_memory_used_bytes',
    'Memory used by data and watches, in bytes',
    ({ overload }) => overload.ledger.dataBytes + overload.ledger.watchBytes,
  ),
  gauge(
    'zabra_memory_account_bytes',
    'Memory charged to each account, in bytes',
    (view) => new Map(accountsOf(view).map(([name, [bytes]]) => [name, Math.round(bytes)])),
  ),
  gauge(
    'zabra_memory_account_cap_bytes',
    'Present cap of each memory account, in bytes',
    (view) => new Map(accountsOf(view).map(([name, [, cap]]) => [name, ofLimit(view, cap)])),
  ),
  gauge('zabra_disk_state', `Disk space state (${STATES})`, (v) => shown(v.overload.disk.level)),
  gauge(
    'zabra_disk_headroom_bytes',
    'Disk space left before the server refuses writes that add data, in bytes',
    ({ overload: { disk } }) => (Number.isFinite(disk.roomBytes) ? Math.round(disk.roomBytes) : 0),
  ),
  gauge(
    'zabra_refusing_writes',
    '1 while the server refuses writes that add data, otherwise 0',
    ({ overload }) => Number(overload.writes.refusals !== 0),
  ),
  viewCounter(
    'zabra_refused_writes',
    'Writes refused for lack of memory or disk space',
    ({ overload }) => overload.writes.refusedCount,
  ),
  viewCounter(
    'zabra_refused_watches',
    'Requests for watches refused for lack of memory',
    ({ overload }) => overload.refusedWatchCount,
  ),
  viewCounter(
    'zabra_evicted_clients',
    'Clients disconnected because they used too much memory or time',
    ({ overload }) => overload.evictor.evictedCount,
  ),
];
