/**
 * Defines the metrics that show how close a server is to running out of memory or disk space (ADR
 * 33).
 */

import { gauge, type MetricSpec, viewCounter } from './metric-spec.ts';

const STATES = '0: ample, 1: low, 2: full';

/** 0 stands for a size that is not known. */
const known = (bytes: number): number => (Number.isFinite(bytes) ? Math.round(bytes) : 0);

export const HEADROOM_METRICS: readonly MetricSpec[] = [
  gauge('zabra_memory_state', `Memory state (${STATES})`, ({ headroom }) => headroom.memoryLevel),
  gauge('zabra_memory_limit_bytes', 'Memory limit of the process, in bytes', ({ headroom }) =>
    known(headroom.memory.limitBytes),
  ),
  gauge(
    'zabra_memory_capacity_bytes',
    'Memory available for data and watches, in bytes',
    ({ headroom }) => known(headroom.memory.capacityBytes),
  ),
  gauge(
    'zabra_memory_used_bytes',
    'Memory used by data and watches, in bytes',
    (v) => v.headroom.memory.usedBytes,
  ),
  gauge('zabra_disk_state', `Disk space state (${STATES})`, ({ headroom }) => headroom.disk.level),
  gauge(
    'zabra_disk_headroom_bytes',
    'Disk space left before the server refuses writes that add data, in bytes',
    ({ headroom }) => known(headroom.disk.headroomBytes),
  ),
  gauge(
    'zabra_refusing_writes',
    '1 while the server refuses writes that add data, otherwise 0',
    ({ headroom }) => Number(headroom.refusals !== 0),
  ),
  viewCounter(
    'zabra_refused_writes',
    'Writes refused for lack of memory or disk space',
    ({ headroom }) => headroom.refusedWriteCount,
  ),
  viewCounter(
    'zabra_refused_watches',
    'Requests for watches refused for lack of memory',
    ({ headroom }) => headroom.refusedWatchCount,
  ),
];
