/**
 * Stops a `zabra` command shortly before its container runs out of memory. This protects a server
 * in the same container, for example when the command is run with `kubectl exec`. If memory did run
 * out, the kernel's OOM killer could kill the server, which is the larger process.
 *
 * Memory is checked on a separate thread, because loading a snapshot blocks the main thread.
 */

import { once } from 'node:events';
import fs from 'node:fs';
import path from 'node:path';
import process from 'node:process';
import v8 from 'node:v8';
import { Worker, workerData } from 'node:worker_threads';
import { orElse } from '../config/attempt.ts';
import { HARD_LIMIT_FILES, type MemoryGroup, tightestGroup } from './memory-limit.ts';

const MIB = 1 << 20;
const FREE_BYTES_MIN = 16 * MIB;
/** The fraction of the limit that other processes must use for a container to count as shared. */
const SHARED_PART = 1 / 4;
/** The fastest expected allocation, which determines the pause between two checks. */
const BYTES_PER_MS = 4 * MIB;

export async function guardSharedMemory(): Promise<void> {
  const group = tightestGroup(HARD_LIMIT_FILES);
  if (group === null) return;
  const ownBytes = 1024 * numberIn('/proc/self/status', /^RssAnon:\s*(\d+)/m);
  if (usedBytes(group) - ownBytes < group.limitBytes * SHARED_PART) return;
  v8.setFlagsFromString('--optimize-for-size');
  // If the check comes too late, the OOM killer should pick this process.
  orElse(undefined, () => fs.writeFileSync('/proc/self/oom_score_adj', '1000'));
  check(group);
  const worker = new Worker(new URL(import.meta.url), {
    workerData: { guardedGroup: group },
    resourceLimits: { maxYoungGenerationSizeMb: 1 },
  });
  await once(worker, 'online');
  worker.unref();
}

/** Returns the free bytes. If too few, kills the process, since a worker cannot make it exit. */
function check(group: MemoryGroup): number {
  const freeBytes = group.limitBytes - usedBytes(group);
  if (freeBytes >= FREE_BYTES_MIN) return freeBytes;
  const limit = `${Math.round(group.limitBytes / MIB)} MiB`;
  const message =
    `Stopping this command: the container has almost reached its memory limit of ${limit}, ` +
    'so a server in it could be killed. Run the command in a separate container or pod\n';
  orElse(0, () => fs.writeSync(2, message));
  process.kill(process.pid, 'SIGKILL');
  return 0;
}

/** Excludes the page cache, which the kernel can reclaim. */
function usedBytes({ directory }: MemoryGroup): number {
  return numberIn(path.join(directory, 'memory.stat'), /^(?:anon|total_rss) (\d+)/m);
}

function numberIn(file: string, pattern: RegExp): number {
  return orElse(0, () => Number(pattern.exec(fs.readFileSync(file, 'latin1'))?.[1] ?? 0));
}

function watch(group: MemoryGroup): void {
  setTimeout(watch, check(group) / BYTES_PER_MS, group);
}

const guardedGroup = (workerData as { guardedGroup?: MemoryGroup } | null)?.guardedGroup;
if (guardedGroup !== undefined) watch(guardedGroup);
