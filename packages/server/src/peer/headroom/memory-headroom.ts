/**
 * Computes how much memory is left for new znodes and watches (ADR 33):
 *
 *   memory limit - reserve for the runtime, buffers and snapshots - existing znodes and watches
 *
 * This is only an estimate, so the server also compares its resident set size with the limit.
 */

import { Demand } from '../../ops/demand.ts';
import { type HeadroomLog, Level, mibText, ResourceHeadroom } from './resource-headroom.ts';

const MIB = 1 << 20;
const BUFFER_BYTES_MIN = 4 * MIB;
/** What a burst of requests or replies can allocate before the server reacts. */
const BURST_BYTES = 32 * MIB;
/** The size of an idle TLS connection, and what messages of up to 16 KiB add to it. */
const TLS_IDLE_BYTES = 55 * 1024;
const TLS_GROWTH_BYTES = 25 * 1024;
/** Fractions of the memory limit. */
const RESERVE_PART = 1 / 16;
const PRESSED_PART = 0.92;
const RELIEVED_PART = 0.88;
const GROWN_PART = 0.94;
const ALLOCATED_PART = 0.97;
/** Below this fraction of the capacity, freed memory is contiguous enough to be reused. */
const FRAGMENTED_PART = 1 / 4;
/** The share of ACLs in the JavaScript heap limit, which is far below the memory limit. */
const ACL_HEAP_PART = 1 / 2;
/** Enough for an operator's commands. */
const SCARCE_CONNECTIONS = 4;

export interface MemorySample {
  readonly limitBytes: number;
  /** Where the limit comes from, for messages. */
  readonly source: string;
  readonly residentBytes: number;
  /** Heap plus buffers. This falls when memory is freed, whereas the resident size may not. */
  readonly allocatedBytes: number;
  /** The limit of the JavaScript heap, if there is one. */
  readonly heapLimitBytes?: number;
  /** Collects garbage and takes a new sample. Returns null if it is too soon to collect again. */
  readonly reclaim?: () => MemorySample | null;
}

/** The memory available for data and watches under the given limit. */
export function capacityOf(limitBytes: number): number {
  const keptBytes = Math.min(96 * MIB + limitBytes / 5, 768 * MIB + limitBytes / 20);
  return Math.floor(Math.max(limitBytes - keptBytes, limitBytes / 4));
}

export class MemoryHeadroom extends ResourceHeadroom {
  /** Infinity until the first sample, like the capacity. */
  limitBytes = Number.POSITIVE_INFINITY;
  capacityBytes = Number.POSITIVE_INFINITY;
  usedBytes = 0;
  watchBytes = 0;
  tlsConnectionCount = 0;
  #sample: MemorySample | null = null;
  /** The sample that showed memory pressure; null once the pressure has ended. */
  #pressed: MemorySample | null = null;
  /** Up to this size the process reuses memory that it has freed. */
  #pressedResidentBytes = 0;
  /** Bytes granted by `allocate` since the last sample. */
  #grantedBytes = 0;
  #usedAtSampleBytes = 0;
  /** The fraction of the ACL heap budget that is in use. */
  #aclRatio = 0;

  constructor(log: HeadroomLog) {
    super('Memory', log);
  }

  /** Whether the process is close to its memory limit, regardless of the data size. */
  get isPressed(): boolean {
    return this.#pressed !== null;
  }

  /** The memory available for output and snapshots, in addition to the data. */
  get spareBytes(): number {
    return this.limitBytes * RESERVE_PART + Math.max(0, this.headroomBytes);
  }

  /** The limit for all clients' input, and likewise output. Copies use three times as much. */
  get bufferBytesMax(): number {
    return Math.max(BUFFER_BYTES_MIN, this.spareBytes / 3);
  }

  /** The size limit of the queue for one learner, or for the disk. */
  get queueBytesMax(): number {
    return Math.max(2 * BUFFER_BYTES_MIN, this.bufferBytesMax / 2);
  }

  get hasReserve(): boolean {
    return this.headroomBytes > -this.limitBytes * RESERVE_PART;
  }

  get hasHalfReserve(): boolean {
    return this.headroomBytes > (-this.limitBytes * RESERVE_PART) / 2;
  }

  /** Memory use exceeds the capacity by more than one and a half times the reserve. */
  get isFarOver(): boolean {
    return this.headroomBytes < -1.5 * this.limitBytes * RESERVE_PART;
  }

  get refusals(): number {
    if (this.level !== Level.FULL) return 0;
    const isLarge = (this.#sample?.residentBytes ?? 0) > this.limitBytes * RELIEVED_PART;
    const ofProcess = isLarge ? Demand.EXCHANGE : 0;
    return Demand.GROWING | ofProcess | (this.hasReserve ? 0 : Demand.RESERVE);
  }

  get slackBytes(): number {
    return this.headroomBytes + (this.limitBytes * RESERVE_PART) / 4;
  }

  /** How many connections one address may have on a server that has very many in total. */
  connectionsAllowed(isLocal: boolean, isReturning: boolean): number {
    const burstBytes = this.#burstBytes;
    if (isReturning && this.#fits(burstBytes / 2, ALLOCATED_PART)) return Number.POSITIVE_INFINITY;
    const growthBytes = Math.min(this.tlsConnectionCount * TLS_GROWTH_BYTES, this.limitBytes / 8);
    if (this.#fits(burstBytes + growthBytes, GROWN_PART)) return Number.POSITIVE_INFINITY;
    return isLocal || this.#fits(burstBytes + growthBytes, ALLOCATED_PART) ? SCARCE_CONNECTIONS : 0;
  }

  /** Whether the process has room for a burst of requests and replies on its connections. */
  get hasBufferRoom(): boolean {
    return this.#fits(this.#burstBytes, ALLOCATED_PART);
  }

  get #burstBytes(): number {
    return Math.min(BURST_BYTES, this.limitBytes / 8);
  }

  /** Whether the process can grow by `bytes` and stay within this fraction of the limit. */
  #fits(bytes: number, part: number): boolean {
    return (this.#sample?.residentBytes ?? 0) + bytes <= this.limitBytes * part;
  }

  /** The part of the capacity that TLS connections need. A small tree can always grow. */
  get #tlsBytes(): number {
    const neededBytes = this.tlsConnectionCount * (TLS_IDLE_BYTES + TLS_GROWTH_BYTES);
    const excessBytes = neededBytes - (this.limitBytes - this.capacityBytes) / 3;
    return Math.min(Math.max(0, excessBytes), this.capacityBytes / 2);
  }

  /** The bytes to count as data so that an operation of this size fits, given half the reserve. */
  roomFor(bytes: number): number {
    return Math.max(0, bytes - (this.limitBytes * RESERVE_PART) / 2);
  }

  /** Whether the process can take one large buffer now. If memory is short, collects garbage. */
  allocate(bytes: number): boolean {
    const fits = (part: number): boolean => this.#fits(this.#grantedBytes + bytes, part);
    const reclaimed = fits(PRESSED_PART) ? null : this.#sample?.reclaim?.();
    if (reclaimed) this.onSample(reclaimed);
    if (!fits(ALLOCATED_PART)) return false;
    this.#grantedBytes += bytes;
    return true;
  }

  onSample(sample: MemorySample): void {
    const { limitBytes, residentBytes, allocatedBytes } = sample;
    this.#sample = sample;
    this.#grantedBytes = 0;
    this.#usedAtSampleBytes = this.usedBytes;
    this.limitBytes = limitBytes;
    this.capacityBytes = capacityOf(limitBytes);
    const pressedBytes = Math.max(limitBytes * PRESSED_PART, this.#pressedResidentBytes);
    if (residentBytes < limitBytes * RELIEVED_PART) {
      this.#pressed = null;
      this.#pressedResidentBytes = 0;
    } else if (residentBytes > pressedBytes) {
      this.#pressed = sample;
      this.#pressedResidentBytes = residentBytes + limitBytes / 256;
    } else if (allocatedBytes < (this.#pressed?.allocatedBytes ?? 0) - limitBytes / 32) {
      this.#pressed = null;
    }
  }

  measure(dataBytes: number, watchBytes: number, aclBytes = 0): void {
    this.usedBytes = dataBytes + watchBytes;
    this.watchBytes = watchBytes;
    if (this.#sample === null) return;
    const capacity = this.capacityBytes;
    const { heapLimitBytes = Number.POSITIVE_INFINITY } = this.#sample;
    this.#aclRatio = aclBytes / (heapLimitBytes * ACL_HEAP_PART);
    // Scaled to the capacity, so that the same thresholds and the same reserve apply.
    const usedBytes = Math.max(this.usedBytes, this.#aclRatio * capacity);
    // Connections can stop growth, but must not use up the reserve.
    const besideTlsBytes = Math.max(0, capacity - this.#tlsBytes - this.usedBytes);
    const free = Math.min(capacity - usedBytes, besideTlsBytes, this.#growableBytes(this.#sample));
    const thresholds = { lowBytes: capacity / 5, marginBytes: capacity / 64 };
    this.setHeadroom(this.isPressed ? Math.min(free, 0) : free, thresholds);
  }

  /** New znodes may not fit the gaps between large ones, so each may enlarge the process. */
  #growableBytes({ limitBytes, residentBytes }: MemorySample): number {
    const grownBytes = residentBytes + Math.max(0, this.usedBytes - this.#usedAtSampleBytes);
    const isAtRisk =
      grownBytes > limitBytes * RELIEVED_PART &&
      this.usedBytes > this.capacityBytes * FRAGMENTED_PART;
    return isAtRisk ? Math.max(0, limitBytes * GROWN_PART - grownBytes) : Number.POSITIVE_INFINITY;
  }

  protected describe(): string {
    if (this.#aclRatio * this.capacityBytes > this.usedBytes) {
      const acls = `distinct ACLs use ${Math.round(this.#aclRatio * 100)}% of their heap budget`;
      return `${acls}. Use fewer different ACLs, or raise --max-old-space-size in NODE_OPTIONS`;
    }
    const { limitBytes, source, residentBytes } = this.#sample as MemorySample;
    const data = `data uses ${mibText(this.usedBytes - this.watchBytes)}`;
    const watches = `watches use ${mibText(this.watchBytes)}`;
    const available = `${mibText(this.capacityBytes - this.#tlsBytes)} available`;
    const tls = this.#tlsBytes > 0 ? ` with ${this.tlsConnectionCount} TLS connections` : '';
    const used = `${data} and ${watches}, out of ${available}${tls}`;
    const resident = mibText(residentBytes);
    const limit = `The process uses ${resident} of its ${mibText(limitBytes)} limit (${source})`;
    return `${used}. ${limit}. Delete znodes, stop clients with many watches, or raise the limit`;
  }
}
