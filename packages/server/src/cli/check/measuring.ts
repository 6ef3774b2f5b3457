/**
 * What an ensemble waits for: syncs of a disk, trips to other machines, a processor that is free.
 */

import { randomBytes } from 'node:crypto';
import fs from 'node:fs/promises';
import path from 'node:path';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import type { ZooKeeperClient } from '@zabra/client';

/** ms */
export interface Waits {
  readonly count: number;
  readonly median: number;
  /** Of a hundred 99 were shorter. */
  readonly p99: number;
  readonly max: number;
}

const LOG_BYTES = 64 << 20;
const ENTRY_BYTES = 1024;
const NS_PER_MS = 1e6;

/** As a server writes its log: into a file that has its size already, each entry synced. */
export async function measureDisk(directory: string, seconds: number): Promise<Waits> {
  const file = path.join(directory, `zabra-check-${process.pid}`);
  const entry = randomBytes(ENTRY_BYTES);
  const handle = await fs.open(file, 'w');
  try {
    await handle.truncate(LOG_BYTES);
    let position = 0;
    return await measure(seconds, async () => {
      await handle.write(entry, 0, ENTRY_BYTES, position);
      await handle.datasync();
      position = (position + ENTRY_BYTES) % LOG_BYTES;
    });
  } finally {
    await handle.close();
    await fs.rm(file, { force: true });
  }
}

/** There and back, with the least that a server can be asked. */
export function measureTrips(client: ZooKeeperClient, seconds: number): Promise<Waits> {
  return measure(seconds, () => client.exists('/'));
}

/** Writes of an ephemeral, one after another, as one client has them. */
export async function measureWrites(client: ZooKeeperClient, seconds: number): Promise<Waits> {
  const data = randomBytes(ENTRY_BYTES);
  const znode = await client.create('/zabra-check-', data, { ephemeral: true, sequential: true });
  return await measure(seconds, () => client.setData(znode, data));
}

/** How late this process was called meanwhile, since others had the processor. */
export async function whileWatchingDelays<T>(
  work: () => Promise<T>,
): Promise<{ readonly result: T; readonly delayMs: number }> {
  const resolutionMs = 10;
  const delays = monitorEventLoopDelay({ resolution: resolutionMs });
  delays.enable();
  const result = await work();
  delays.disable();
  return { result, delayMs: Math.max(0, delays.percentile(99) / NS_PER_MS - resolutionMs) };
}

async function measure(seconds: number, once: () => Promise<unknown>): Promise<Waits> {
  const waits: number[] = [];
  const endMs = performance.now() + seconds * 1000;
  for (let nowMs = performance.now(); nowMs < endMs; ) {
    await once();
    const doneMs = performance.now();
    waits.push(doneMs - nowMs);
    nowMs = doneMs;
  }
  const sorted = Float64Array.from(waits).sort();
  const at = (part: number): number => sorted[Math.floor((sorted.length - 1) * part)] ?? 0;
  return { count: sorted.length, median: at(0.5), p99: at(0.99), max: at(1) };
}
