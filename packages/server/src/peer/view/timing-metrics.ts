/** Defines the metrics that show where a server's time has gone in the last ten seconds. */

import { gauge, type MetricSpec } from './metric-spec.ts';

export const TIMING_METRICS: readonly MetricSpec[] = [
  gauge(
    'zabra_write_stage_ms',
    'Mean time of a write in each stage on this server in the last 10 s, in ms',
    (v) => v.timing.stageMs,
  ),
  gauge(
    'zabra_delay_ms',
    'Typical time of a log sync, and wait for a paused event loop, in the last 10 s, in ms',
    (v) => v.timing.delayMs,
  ),
  gauge(
    'zabra_round_trip_ms',
    'Typical round-trip time to each learner in the last 10 s, in ms',
    (v) => v.timing.roundTripMs,
  ),
  gauge(
    'zabra_load_ratio',
    'Typical share of the last 10 s in which the event loops were busy, and CPU cores used',
    (v) => v.timing.loadRatio,
  ),
  gauge(
    'zabra_cores',
    'CPU cores that the server could use at its start',
    (v) => v.server.ready.processSize.coreCount,
  ),
  gauge(
    'zabra_io_threads',
    'Threads for client sockets',
    (v) => v.server.ready.processSize.ioThreadCount,
  ),
];
