/**
 * Watches the size of the server process, which the core knows nothing about (ADR 49). It passes
 * the memory limit to the core, and carries out the decisions of `backstop.ts`.
 */

import os from 'node:os';
import v8 from 'node:v8';
import { memoryLimitBytes } from '../host/memory-limit.ts';
import { trimMemory } from '../io/memory-trim.ts';
import { kernelMemory } from '../io/net/kernel-queues.ts';
import { collectGarbage, privateBytes } from '../io/process-memory.ts';
import type { IoThreads } from '../io/threads/io-threads.ts';
import * as Tuning from '../ops/base/tuning.ts';
import { capacityOf, capsOf, type MemoryLimit } from '../peer/overload/budget.ts';
import { Backstop, isNearLimit, lineOf, type ProcessSample } from './backstop.ts';
import { letHeapTriple } from './speed-flags.ts';

/** Enlarged receive buffers may take this part of the input account's cap. */
const RECEIVE_BUFFERS_PART = 1 / 4;

const MIB = 1 << 20;
/** With this limit, a server can always spend some tens of MiB on speed. */
const ROOMY_BYTES = 1024 * MIB;

interface Watched {
  readonly connectionCount: number;
  readonly storedBytes: number;
  readonly throughputBytes: number;
  onMemoryLimit(limit: MemoryLimit): void;
}

type Threads = Pick<IoThreads, 'count' | 'collectGarbage' | 'limitMemory'>;

/** Why the memory limit has no room for this many I/O threads, or null. */
export function threadMemoryObjection(count: number, configuredBytes: number): string | null {
  const { limitBytes, source } = limitOf(configuredBytes);
  const roomBytes = capacityOf(limitBytes) * (1 - Tuning.CAPACITY_PART_MIN);
  const countMax = Math.floor(roomBytes / Tuning.IO_THREAD_BYTES);
  if (count <= countMax) return null;
  return (
    `Cannot use zabra.ioThreads=${count}: each thread takes ${Tuning.IO_THREAD_BYTES / MIB} MiB ` +
    `from the capacity for data, and the memory limit of ${Math.floor(limitBytes / MIB)} MiB ` +
    `(${source}) has room for ${countMax}. Raise the limit, or use fewer threads`
  );
}

/** Whether the memory limit is high enough to spend some tens of MiB on speed. */
export function hasSpareMemory(configuredBytes: number): boolean {
  return limitOf(configuredBytes).limitBytes >= ROOMY_BYTES;
}

export class MemoryWatch {
  readonly #configuredBytes: number;
  readonly #server: Watched;
  readonly #threads: Threads | null;
  readonly #backstop = new Backstop();
  readonly #heapBytes = v8.getHeapStatistics().heap_size_limit;
  #limit: MemoryLimit;
  /** A container can be resized while it runs, so its limit is read again at this time. */
  #limitAtMs = 0;
  #lookAtMs = 0;
  #idleLookAtMs = 0;
  #lookAtThroughput = 0;
  #mayHeapTriple = false;

  /** `configuredBytes` is `zabra.memoryLimit`, or 0. */
  constructor(configuredBytes: number, server: Watched, threads: Threads | null = null) {
    this.#threads = threads;
    this.#configuredBytes = configuredBytes;
    this.#server = server;
    this.#limit = limitOf(configuredBytes);
    this.afterTurn(0);
  }

  /** Measures whether the process is close to its limit right now. */
  get isShort(): boolean {
    return this.#sample().residentBytes > lineOf(this.#limit.limitBytes);
  }

  /** `isIdle`: the server is about to sleep, so a calm process is sampled rarely. */
  afterTurn(nowMs: number, isIdle = false): void {
    const [server, backstop] = [this.#server, this.#backstop];
    const throughputBytes = server.throughputBytes + kernelMemory.queuedBytes;
    const lookAtMs = isIdle ? this.#idleLookAtMs : this.#lookAtMs;
    if (nowMs < lookAtMs && throughputBytes < this.#lookAtThroughput) return;
    if (nowMs >= this.#limitAtMs) {
      this.#limit = limitOf(this.#configuredBytes);
      this.#limitAtMs = nowMs + Tuning.LIMIT_READ_MS;
    }
    let sample = this.#sample();
    const startMs = performance.now();
    if (backstop.wantsCollection(sample, startMs)) {
      this.#threads?.collectGarbage();
      collectGarbage();
      trimMemory();
      sample = this.#sample();
      backstop.onCollected(sample, startMs, performance.now());
    }
    backstop.onSample(sample, server.storedBytes);
    const threadBytes = (this.#threads?.count ?? 0) * Tuning.IO_THREAD_BYTES;
    const limit = { ...this.#limit, threadBytes, ceilingBytes: backstop.ceilingBytes };
    const isNear = isNearLimit(sample);
    server.onMemoryLimit({ ...limit, heapBytes: this.#heapBytes, isNear });
    const stored = { dataBytes: server.storedBytes, operationBytes: 0, clientBytes: 0 };
    const { bufferBytes } = capsOf(limit, { ...stored, messageBytes: 0 });
    kernelMemory.receiveBytesMax = bufferBytes * RECEIVE_BUFFERS_PART;
    const { residentBytes, limitBytes } = sample;
    this.#threads?.limitMemory(
      kernelMemory.receiveBytesMax,
      lineOf(limitBytes) - this.#kernelBytes,
    );
    const isCalm = residentBytes <= limitBytes * Tuning.CALM_PART;
    const mayHeapTriple = isCalm || limitBytes >= ROOMY_BYTES;
    if (mayHeapTriple !== this.#mayHeapTriple) letHeapTriple(mayHeapTriple);
    this.#mayHeapTriple = mayHeapTriple;
    this.#lookAtMs = nowMs + (isCalm ? Tuning.CALM_SAMPLE_MS : Tuning.SAMPLE_MS);
    this.#idleLookAtMs = isCalm ? nowMs + Tuning.IDLE_SAMPLE_MS : this.#lookAtMs;
    this.#lookAtThroughput = throughputBytes + limitBytes * Tuning.SAMPLE_THROUGHPUT_PART;
  }

  get #kernelBytes(): number {
    return this.#server.connectionCount * Tuning.SOCKET_BYTES + kernelMemory.queuedBytes;
  }

  #sample(): ProcessSample {
    const { total_physical_size: heapBytes, external_memory: bufferBytes } = v8.getHeapStatistics();
    const residentBytes = privateBytes() + this.#kernelBytes;
    const { limitBytes } = this.#limit;
    return { limitBytes, residentBytes, allocatedBytes: heapBytes + bufferBytes };
  }
}

function limitOf(configuredBytes: number): MemoryLimit {
  if (configuredBytes > 0) return { limitBytes: configuredBytes, source: 'zabra.memoryLimit' };
  const limitBytes = memoryLimitBytes();
  const owner = limitBytes < os.totalmem() ? "the container's limit" : "the machine's memory";
  return { limitBytes, source: `${owner}; zabra.memoryLimit overrides it` };
}
