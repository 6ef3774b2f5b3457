/** The metrics of quotas, under Apache's names, and of the other limits that data can approach. */

import { counterSet, gauge, gaugeSet, type MetricSpec } from './metric-spec.ts';

export const LIMIT_METRICS: readonly MetricSpec[] = [
  gaugeSet(
    'quota_count_limit_per_namespace',
    'Znodes that quotas allow, by the first part of the path',
    (v) => v.limits.quotas.countLimit,
  ),
  gaugeSet(
    'quota_bytes_limit_per_namespace',
    'Bytes that quotas allow, by the first part of the path',
    (v) => v.limits.quotas.bytesLimit,
  ),
  gaugeSet(
    'quota_count_usage_per_namespace',
    'Znodes under quotas, by the first part of the path',
    (v) => v.limits.quotas.countUsage,
  ),
  gaugeSet(
    'quota_bytes_usage_per_namespace',
    'Bytes under quotas, by the first part of the path',
    (v) => v.limits.quotas.bytesUsage,
  ),
  counterSet(
    'quota_exceeded_error_per_namespace',
    'Writes that a hard quota refused, by the first part of the path',
    (v) => v.limits.quotaRefusals,
  ),
  gauge(
    'zabra_quota_used_ratio',
    'Highest usage of a quota, as a part of its limit',
    (v) => v.limits.quotas.ratioMax,
  ),
  gauge(
    'zabra_sequence_used_ratio',
    'Highest sequence counter of a znode, as a part of 2147483647',
    (v) => v.limits.sequences[0]?.ratio ?? 0,
  ),
  gauge(
    'zabra_child_list_used_ratio',
    'Longest child list, as a part of jute.maxbuffer',
    (v) => v.limits.lists[0]?.ratio ?? 0,
  ),
];
