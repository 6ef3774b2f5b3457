/**
 * Renders `/metrics` in Prometheus' text format. The output contains the server's metrics under
 * ZooKeeper's names, the JVM metrics that dashboards use, and prom-client's Node metrics. The list
 * of server metrics is rebuilt for each scrape, because leaders, followers and observers have
 * different metrics.
 */

import { collectDefaultMetrics, Gauge, type Metric, Registry } from 'prom-client';
import type { Peer } from '../peer/peer.ts';
import type { SummaryView } from '../peer/view/metric-spec.ts';
import type { MetricRow } from '../peer/view/metrics.ts';
import { NEVER_MS, replaceEventLoopLag } from './event-loop-lag.ts';
import { javaFamilies } from './java-process.ts';
import { type Family, familiesOf, type MetricNames, nameIn, rowId } from './metric-families.ts';

/** The server methods that the health port calls. They return immediately, without I/O. */
export type HealthSource = Pick<Peer, 'status' | 'metrics'>;

/** The only `zabra_` metric of a server that is not in `METRICS`, and so not in `mntr`. */
export const BUDGET_METRIC = {
  name: 'zabra_memory_budget_bytes',
  help: 'Memory budget in bytes, from zabra.memory or -Xmx (which zkServer.sh sets); else 0',
} as const;

export class MetricsText {
  readonly contentType: string;
  readonly #source: HealthSource;
  readonly #memoryBytes: number;
  readonly #names: MetricNames;
  readonly #process = new Registry();
  readonly #updateLag: () => void;
  readonly #quantiles = new RecentQuantiles();

  /** `memoryBytes`: the configured budget, 0 for none. */
  constructor(source: HealthSource, memoryBytes: number, names: MetricNames) {
    this.#source = source;
    this.#memoryBytes = memoryBytes;
    this.#names = names;
    this.contentType = this.#process.contentType;
    collectDefaultMetrics({ register: this.#process, eventLoopMonitoringPrecision: NEVER_MS });
    this.#updateLag = replaceEventLoopLag(this.#process);
    new Gauge({ ...BUDGET_METRIC, registers: [this.#process] }).set(memoryBytes);
  }

  async read(): Promise<string> {
    this.#updateLag();
    const own = new Registry();
    const rows = this.#source.metrics();
    this.#quantiles.rotate(rows);
    const families = [
      ...familiesOf(rows, this.#names, (id, summary, part) =>
        this.#quantiles.read(id, summary, part),
      ),
      ...(await javaFamilies(this.#memoryBytes, this.#process)),
    ];
    for (const family of families) own.registerMetric(asMetric(family, this.#names));
    return `${await own.metrics()}\n${await this.#process.metrics()}`;
  }
}

/** Quantiles cover between one and two of these periods. */
const RECENT_MS = 5 * 60_000;

/**
 * Quantiles of the last five to ten minutes, as Prometheus users expect. They are computed against
 * bucket counts saved at an earlier scrape.
 */
class RecentQuantiles {
  #keptMs = Number.NEGATIVE_INFINITY;
  #newer = new Map<string, Float64Array>();
  #older = new Map<string, Float64Array>();

  rotate(rows: readonly MetricRow[]): void {
    const nowMs = performance.now();
    if (nowMs < this.#keptMs + RECENT_MS) return;
    this.#keptMs = nowMs;
    this.#older = this.#newer;
    this.#newer = new Map(rows.map((row) => [rowId(row), row.summary?.sizes() ?? NO_SIZES]));
  }

  read(id: string, summary: SummaryView, part: number): number {
    return summary.quantileSince(this.#older.get(id) ?? NO_SIZES, part) ?? Number.NaN;
  }
}

const NO_SIZES = new Float64Array(0);

/** prom-client reads a metric's samples through `get`, so the implementation can be our own. */
function asMetric(family: Family, names: MetricNames): Metric {
  const { help, kind, samples } = family;
  const name = nameIn(names, family);
  const values = samples.map(({ labels, value, suffix = '' }) => {
    return { labels, value, metricName: name + suffix };
  });
  return {
    name,
    get: () => ({ name, help, type: kind, values, aggregator: 'sum' }),
  } as unknown as Metric;
}
