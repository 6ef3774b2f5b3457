/** Serves `/metrics` for a scheduled backup, so that operators can alert on the backup's age. */

import type http from 'node:http';
import type { HostPort } from '@zabra/protocol';
import { boundedServer } from '../../admin/bounded-server.ts';
import { listenAt } from '../../io/net/listening.ts';
import type { Range } from '../../offline/archive/manifest.ts';
import type { SnapshotWatch } from './snapshot-watch.ts';
import type { StallWatch } from './stall-watch.ts';

interface Watches {
  readonly watch: StallWatch;
  readonly snapshots: SnapshotWatch;
}

const LIMITS = { requestMsMax: 3000, stillMsMax: 10_000 };

interface Gauge {
  readonly name: string;
  readonly help: string;
  readonly read: (ranges: readonly Range[], watches: Watches) => number;
}

const seconds = (timeMs = 0): number => timeMs / 1000;

/** docs/reference/metrics.md is generated from this table. */
export const BACKUP_METRICS: readonly Gauge[] = [
  {
    name: 'zabra_backup_complete_timestamp_seconds',
    help: 'Time up to which the backup contains every transaction',
    read: (ranges) => seconds(ranges.at(-1)?.untilMs),
  },
  {
    name: 'zabra_backup_last_transaction_timestamp_seconds',
    help: 'Time of the last transaction',
    read: (ranges) => seconds(ranges.at(-1)?.lastMs),
  },
  {
    name: 'zabra_backup_stalled',
    help: '1 while the backup cannot advance, otherwise 0',
    read: (_, { watch }) => Number(watch.isStalled),
  },
  {
    name: 'zabra_backup_snapshot_failing',
    help: '1 while the backup cannot take a snapshot that is due, otherwise 0',
    read: (_, { snapshots }) => Number(snapshots.isFailing),
  },
  {
    name: 'zabra_backup_gaps',
    help: 'Number of gaps in the archived history',
    read: (ranges) => Math.max(0, ranges.length - 1),
  },
  {
    name: 'zabra_backup_timeline',
    help: 'Current timeline number, which increases when the ensemble is restored or replaced',
    read: (ranges) => ranges.at(-1)?.timeline ?? 0,
  },
];

function archiveMetrics(ranges: readonly Range[], watches: Watches): string {
  const lines = BACKUP_METRICS.map(({ name, help, read }) => {
    const value = read(ranges, watches);
    return `# HELP ${name} ${help}\n# TYPE ${name} gauge\n${name} ${value}\n`;
  });
  return lines.join('');
}

export async function serveMetrics(
  at: HostPort,
  ranges: readonly Range[],
  watches: Watches,
  say: (line: string) => void,
): Promise<http.Server> {
  const server = boundedServer({ ...LIMITS, onError: say }, (request, response) => {
    const isKnown = request.url?.split('?')[0] === '/metrics';
    response.writeHead(isKnown ? 200 : 404, { 'content-type': 'text/plain; version=0.0.4' });
    response.end(
      isKnown ? archiveMetrics(ranges, watches) : 'Not found: only /metrics is served\n',
    );
    return Promise.resolve();
  });
  const { port } = await listenAt(server, at);
  say(`Serving /metrics on port ${port}`);
  return server;
}
