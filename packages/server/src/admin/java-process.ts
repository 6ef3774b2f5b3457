/**
 * Exports the `jvm_*` metrics that ZooKeeper dashboards expect, using the closest Node.js values.
 * The heap metrics report V8's heap plus the buffers that hold znode data. The memory pool metrics
 * report V8's heap spaces.
 */

import fs from 'node:fs';
import os from 'node:os';
import process from 'node:process';
import { getHeapSpaceStatistics } from 'node:v8';
import type { Registry } from 'prom-client';
import { orElse } from '../config/attempt.ts';
import type { Family, Sample } from './metric-families.ts';

const TASKS = '/proc/self/task';
const NO_THREADS = 'Always 0: threads cannot deadlock';
const NO_CLASSES = 'Always 0: Zabra loads no Java classes';

/** `budgetBytes`: the memory budget, 0 for none. */
export async function javaFamilies(budgetBytes: number, own: Registry): Promise<Family[]> {
  const { rss, heapUsed, heapTotal, external } = process.memoryUsage();
  const heap = heapUsed + external;
  const rest = Math.max(0, rss - heap);
  const byArea = (inHeap: number, outside: number): Sample[] => [
    { labels: { area: 'heap' }, value: inHeap },
    { labels: { area: 'nonheap' }, value: outside },
  ];
  const threads = orElse(1, () => fs.readdirSync(TASKS).length);
  const pools = getHeapSpaceStatistics().map(({ space_name: pool, space_used_size: value }) => {
    return { labels: { pool }, value };
  });
  pools.push({ labels: { pool: 'buffers' }, value: external });
  return [
    gauge('jvm_memory_bytes_used', 'Memory in use, in bytes', byArea(heap, rest)),
    gauge(
      'jvm_memory_bytes_committed',
      'Memory committed, in bytes',
      byArea(heapTotal + external, rest),
    ),
    gauge(
      'jvm_memory_bytes_max',
      'Heap budget (-Xmx or zabra.memory) in bytes, or machine memory if unset; -1 for nonheap',
      byArea(budgetBytes > 0 ? budgetBytes : os.totalmem(), -1),
    ),
    gauge('jvm_memory_pool_bytes_used', 'Memory in use in each V8 heap space, in bytes', pools),
    gauge('jvm_threads_current', 'Number of threads', [{ labels: {}, value: threads }]),
    gauge('jvm_threads_state', 'Number of threads', [
      { labels: { state: 'RUNNABLE' }, value: threads },
    ]),
    gauge('jvm_threads_deadlocked', NO_THREADS, [{ labels: {}, value: 0 }]),
    gauge('jvm_classes_loaded', NO_CLASSES, [{ labels: {}, value: 0 }]),
    {
      name: 'jvm_gc_collection_seconds',
      help: 'Time spent in garbage collection, in seconds',
      kind: 'summary',
      samples: await collections(own),
    },
  ];
}

function gauge(name: string, help: string, samples: readonly Sample[]): Family {
  return { name, help, kind: 'gauge', samples };
}

/** Reads garbage collection statistics from prom-client's existing histogram. */
async function collections(own: Registry): Promise<Sample[]> {
  const metric = await own.getSingleMetric('nodejs_gc_duration_seconds')?.get();
  const values: readonly { metricName?: string; value: number; labels: object }[] =
    metric?.values ?? [];
  return values.flatMap(({ metricName = '', value, labels }) => {
    const suffix = /_(?:sum|count)$/.exec(metricName)?.[0];
    const { kind: gc = '' } = labels as { kind?: string };
    return suffix === undefined ? [] : [{ suffix, value, labels: { gc } }];
  });
}
