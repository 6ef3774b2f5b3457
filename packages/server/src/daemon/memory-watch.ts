/**
 * Measures the memory use of the server process periodically, so that the server can react before
 * memory runs out. Near the memory limit, this code measures more often and forces garbage
 * collections. V8 does not know how little memory is left, so it might otherwise free unused
 * buffers too late. After a collection, the freed memory is returned to the operating system.
 */

import fs from 'node:fs';
import os from 'node:os';
import process from 'node:process';
import v8 from 'node:v8';
import vm from 'node:vm';
import { orElse } from '../config/attempt.ts';
import { memoryLimitBytes } from '../host/memory-limit.ts';
import { trimMemory } from '../io/memory-trim.ts';
import type { MemorySample } from '../peer/headroom/memory-headroom.ts';
import { CollectionSchedule } from './collection-schedule.ts';
import { TrimSchedule } from './trim-schedule.ts';

const FAR_MS = 250;
const NEAR_MS = 25;
/** How often the limit is reread, because a container can be resized while it runs. */
const LIMIT_MS = 5000;
/** Above this fraction of the limit, samples are taken every NEAR_MS. */
const NEAR_PART = 0.5;
/** With at least this memory limit, the server spends some tens of MiB to gain speed. */
const ROOMY_BYTES = 1 << 30;
/** The kernel's memory for an idle connection, which counts towards a control group's limit. */
const SOCKET_BYTES = 4096;

interface Watched {
  readonly connectionCount: number;
  onMemory(sample: MemorySample): void;
}

/** Whether the memory limit is high enough to spend memory on speed. */
export function hasSpareMemory(configuredBytes: number): boolean {
  return limitOf(configuredBytes).limitBytes >= ROOMY_BYTES;
}

function tradeMemoryForSpeed(): void {
  // By default V8 lets a heap that does not grow accumulate about 8 MiB of garbage, including
  // buffers. The log's buffers then cause several full collections per second on a busy follower.
  v8.setFlagsFromString('--heap-growing-percent=200');
  // The tree's code consists of small accessors, which exhaust V8's default budget of 920 bytes.
  v8.setFlagsFromString('--max-inlined-bytecode-size-cumulative=3000');
}

/**
 * `configuredBytes` is `zabra.memoryLimit`, 0 if it is not set. The first sample is synchronous.
 * Returns a function that measures the free bytes between samples.
 */
export function watchMemory(configuredBytes: number, server: Watched): () => number {
  let limit = limitOf(configuredBytes);
  if (hasSpareMemory(configuredBytes)) tradeMemoryForSpeed();
  let limitAtMs = performance.now();
  const collections = new CollectionSchedule();
  const trims = new TrimSchedule();
  const heapLimitBytes = v8.getHeapStatistics().heap_size_limit;
  const partOf = (bytes: number): number => bytes / limit.limitBytes;
  const measure = (): MemorySample => ({ ...limit, ...usageOf(server), heapLimitBytes, reclaim });
  const collect = (alsoTrims: boolean): MemorySample => {
    const startMs = performance.now();
    collectGarbage();
    if (alsoTrims) trimMemory();
    const sample = measure();
    collections.onCollected(partOf(sample.allocatedBytes), startMs, performance.now());
    return sample;
  };
  const reclaim = () => (collections.isAllowed(performance.now()) ? collect(true) : null);
  const look = (): void => {
    const nowMs = performance.now();
    if (nowMs > limitAtMs + LIMIT_MS) [limit, limitAtMs] = [limitOf(configuredBytes), nowMs];
    let sample = measure();
    const part = partOf(sample.residentBytes);
    if (collections.isDue(part, partOf(sample.allocatedBytes), nowMs)) sample = collect(false);
    if (trims.isDue(part, nowMs)) {
      const startMs = performance.now();
      trimMemory();
      sample = measure();
      trims.onTrimmed(partOf(sample.residentBytes), startMs, performance.now());
    }
    server.onMemory(sample);
    setTimeout(look, part > NEAR_PART ? NEAR_MS : FAR_MS).unref();
  };
  look();
  return () => limit.limitBytes - usageOf(server).residentBytes;
}

function limitOf(configuredBytes: number): Pick<MemorySample, 'limitBytes' | 'source'> {
  if (configuredBytes > 0) return { limitBytes: configuredBytes, source: 'zabra.memoryLimit' };
  const limitBytes = memoryLimitBytes();
  const owner = limitBytes < os.totalmem() ? "the container's limit" : "the machine's memory";
  return { limitBytes, source: `${owner}; zabra.memoryLimit overrides it` };
}

function usageOf(server: Watched): Pick<MemorySample, 'residentBytes' | 'allocatedBytes'> {
  const { total_physical_size: heapBytes, external_memory: bufferBytes } = v8.getHeapStatistics();
  const residentBytes = privateBytes() + server.connectionCount * SOCKET_BYTES;
  return { residentBytes, allocatedBytes: heapBytes + bufferBytes };
}

/** The resident size, on Linux without mapped files: the kernel can reclaim those. */
function privateBytes(): number {
  const status = orElse('', () => fs.readFileSync('/proc/self/status', 'latin1'));
  const kib = /^RssAnon:\s*(\d+) kB$/m.exec(status)?.[1];
  return kib === undefined ? orElse(0, process.memoryUsage.rss) : Number(kib) * 1024;
}

type Collector = (options?: { type: 'minor' }) => void;

let collector: Collector | null = null;

function collectGarbage(): void {
  if (collector === null) {
    v8.setFlagsFromString('--expose-gc');
    collector = vm.runInNewContext('gc') as Collector;
  }
  collector();
  // V8 frees buffers on another thread. The next collection waits until that thread has finished.
  collector({ type: 'minor' });
}
