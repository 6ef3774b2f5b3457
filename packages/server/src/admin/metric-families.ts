/**
 * Converts the server's metrics to Prometheus metric families. Metrics with the same name form one
 * family, and differ in the label `key`. ZooKeeper 3.10 renamed some metrics, so the setting
 * `zabra.metricNames` chooses between the 3.9 and 3.10 names (operations.md 3.5).
 */

import type { SummaryView } from '../peer/view/metric-spec.ts';
import type { MetricRow } from '../peer/view/metrics.ts';

export type MetricNames = '3.9' | '3.10';

export interface Sample {
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number;
  /** Appended to the family's name. */
  readonly suffix?: string;
}

export interface Family {
  readonly name: string;
  readonly help: string;
  readonly kind: MetricRow['kind'];
  readonly samples: readonly Sample[];
}

/** Returns a quantile of one row's recent values. */
type ReadQuantile = (id: string, summary: SummaryView, part: number) => number;

/** The quantiles of detailed summaries; the others have only the median. */
const QUANTILES = { '3.9': [0.5, 0.9, 0.99], '3.10': [0.5, 0.95, 0.99] } as const;

/** JVM metrics that 3.10 renames. */
const RENAMED: readonly (readonly [RegExp, string])[] = [
  [/^jvm_memory_bytes_(\w+)$/, 'jvm_memory_$1_bytes'],
  [/^jvm_memory_pool_bytes_(\w+)$/, 'jvm_memory_pool_$1_bytes'],
  [/^jvm_classes_loaded$/, 'jvm_classes_currently_loaded'],
];

/** A unique ID for a row: the metric name, plus the key if it has one. */
export const rowId = ({ name, key }: MetricRow): string => (key === null ? name : `${name}/${key}`);

export function familiesOf(
  rows: readonly MetricRow[],
  names: MetricNames,
  readQuantile: ReadQuantile,
): Family[] {
  const families = new Map<string, Family & { readonly samples: Sample[] }>();
  for (const row of rows) {
    const { name, help, kind } = row;
    const family = families.get(name) ?? { name, help, kind, samples: [] };
    families.set(name, family);
    family.samples.push(...samplesOf(row, names, readQuantile));
  }
  return [...families.values()];
}

function samplesOf(row: MetricRow, names: MetricNames, readQuantile: ReadQuantile): Sample[] {
  const { value, summary, isDetailed, key } = row;
  const labels: Sample['labels'] = key === null ? {} : { key };
  if (summary === null) return [{ labels, value }];
  const parts = isDetailed ? QUANTILES[names] : [0.5];
  return [
    ...parts.map((part) => ({
      labels: { ...labels, quantile: String(part) },
      value: readQuantile(rowId(row), summary, part),
    })),
    { labels, value: summary.count, suffix: '_count' },
    { labels, value: summary.sum, suffix: '_sum' },
  ];
}

/** The family's name in the given ZooKeeper version. */
export function nameIn(names: MetricNames, { name, kind }: Family): string {
  if (names === '3.9') return name;
  if (kind === 'counter') return name.endsWith('_total') ? name : `${name}_total`;
  return RENAMED.reduce((done, [pattern, by]) => done.replace(pattern, by), name);
}
