/** The resource usage of processes since they started, as Linux reports it; NaN if unavailable. */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';

const MICROSECONDS_PER_TICK = 10_000;

export interface Usage {
  readonly processorUs: number;
  readonly writtenBytes: number;
  readonly readBytes: number;
}

export function usageOf(pids: readonly number[]): Usage {
  const sum = (ofOne: (pid: number) => number): number =>
    pids.reduce((total, pid) => total + ofOne(pid), 0);
  return {
    processorUs: sum(processorUs),
    writtenBytes: sum((pid) => diskBytes(pid, 'write_bytes')),
    readBytes: sum((pid) => diskBytes(pid, 'read_bytes')),
  };
}

/** The threads of a JVM that compile or collect garbage. More cores would spread their work. */
const JVM_SERVICE = /^(?:C[12] Compiler|GC Thread|G1 |VM )/;

export interface ThreadUsage {
  readonly isMain: boolean;
  readonly isJvmService: boolean;
  readonly processorUs: number;
}

/** The CPU time of each thread, by its ID, from the scheduler's nanosecond counters. */
export function threadUsageOf(pids: readonly number[]): Map<string, ThreadUsage> {
  const threads = new Map<string, ThreadUsage>();
  for (const pid of pids) {
    const directory = `/proc/${pid}/task`;
    for (const id of existsSync(directory) ? readdirSync(directory) : []) {
      threads.set(id, {
        isMain: id === String(pid),
        isJvmService: JVM_SERVICE.test(textOf(`${directory}/${id}/comm`)),
        processorUs: Number(textOf(`${directory}/${id}/schedstat`).split(' ')[0]) / 1000,
      });
    }
  }
  return threads;
}

/** What each thread has used since `before`. */
export function threadUsageSince(
  before: ReadonlyMap<string, ThreadUsage>,
  pids: readonly number[],
): ThreadUsage[] {
  return [...threadUsageOf(pids)].map(([id, usage]) => {
    return { ...usage, processorUs: usage.processorUs - (before.get(id)?.processorUs ?? 0) };
  });
}

/** What the processes have used since `before`, without the JVM's own threads. */
export function workUsSince(
  before: ReadonlyMap<string, ThreadUsage>,
  pids: readonly number[],
): number {
  const threads = threadUsageSince(before, pids).filter(({ isJvmService }) => !isJvmService);
  return threads.reduce((sum, one) => sum + one.processorUs, 0);
}

/** Waits, and returns the CPU time of these processes on average, in ms for each second. */
export async function idleMsPerSecond(pids: readonly number[], ms: number): Promise<number> {
  const before = threadUsageOf(pids);
  await sleep(ms);
  return workUsSince(before, pids) / ms / pids.length;
}

export function residentBytesOf(pid: number): number {
  return 1024 * Number(/^VmRSS:\s*(\d+)/m.exec(textOf(`/proc/${pid}/status`))?.[1]);
}

/** Returns user plus kernel CPU time: fields 14 and 15 of proc_pid_stat(5). */
function processorUs(pid: number): number {
  const fields = textOf(`/proc/${pid}/stat`).split(') ').at(-1)?.split(' ') ?? [];
  return (Number(fields[11]) + Number(fields[12])) * MICROSECONDS_PER_TICK;
}

/** Bytes sent to the disk or fetched from it (proc_pid_io(5)). */
function diskBytes(pid: number, field: 'write_bytes' | 'read_bytes'): number {
  return Number(new RegExp(`^${field}: (\\d+)$`, 'm').exec(textOf(`/proc/${pid}/io`))?.[1]);
}

function textOf(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return '';
  }
}
