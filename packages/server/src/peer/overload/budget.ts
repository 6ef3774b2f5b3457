/**
 * Derives every cap from the memory limit (ADR 49). The limit has two parts:
 *
 * - The *capacity* holds the data.
 * - The *overhead* gives each other account a floor. The remainder is for the runtime.
 *
 * Clients may borrow the capacity that the data leaves unused. Transactions that wait for the
 * disk or for a commit may borrow half of the rest. The four buffer accounts share what is unused
 * after that.
 */

import {
  BUFFER_BYTES_MAX,
  BUFFER_PART,
  CAPACITY_PART_MIN,
  CLIENTS_PART,
  OVERHEAD_LARGE_BYTES,
  OVERHEAD_LARGE_PART,
  OVERHEAD_SMALL_BYTES,
  OVERHEAD_SMALL_PART,
  OPERATION_PART,
  RESERVE_PART,
} from '../../ops/base/tuning.ts';

const LOG_LOAN_PART = 1 / 2;
/** A member cannot vote before it has written all of it. */
const LOG_LOAN_BYTES_MAX = 256 * 2 ** 20;

export const BUFFER_ACCOUNTS = ['input', 'output', 'replication', 'snapshot'] as const;

export interface MemoryLimit {
  readonly limitBytes: number;
  /** Where the limit comes from, for messages. */
  readonly source: string;
  /** The heaps and rings of the I/O threads, which are charged to the capacity. */
  readonly threadBytes?: number;
  /** Lowers the capacity, if the process is larger than the accounts explain. */
  readonly ceilingBytes?: number;
  /** The limit of the JavaScript heap, if there is one. */
  readonly heapBytes?: number;
  /** The process and its sockets are near the limit, so the kernel's queues are charged. */
  readonly isNear?: boolean;
}

export interface Demands {
  readonly dataBytes: number;
  /** The longest child list, plus the closing of the largest session. */
  readonly operationBytes: number;
  /** Connections and watches. */
  readonly clientBytes: number;
  /** The transactions that wait for the disk or for a commit. */
  readonly pendingBytes?: number;
  /** `jute.maxbuffer`. */
  readonly messageBytes: number;
}

export interface Caps {
  readonly capacityBytes: number;
  /** The capacity that the data leaves; negative while the reserve is in use. */
  readonly unusedBytes: number;
  readonly reserveBytes: number;
  readonly operationBytes: number;
  readonly clientFloorBytes: number;
  readonly clientBytes: number;
  /** What the transactions that wait for the disk or for a commit may borrow. */
  readonly logLoanBytes: number;
  /** For each of `BUFFER_ACCOUNTS`. */
  readonly bufferBytes: number;
}

export function capacityOf(limitBytes: number): number {
  const overheadBytes = Math.min(
    OVERHEAD_SMALL_BYTES + limitBytes * OVERHEAD_SMALL_PART,
    OVERHEAD_LARGE_BYTES + limitBytes * OVERHEAD_LARGE_PART,
  );
  return Math.floor(Math.max(limitBytes - overheadBytes, limitBytes * CAPACITY_PART_MIN));
}

/** The capacity less the I/O threads. The floor is for a limit that is lowered after the start. */
export function dataCapacityOf({ limitBytes, threadBytes = 0 }: MemoryLimit): number {
  const capacityBytes = capacityOf(limitBytes);
  return Math.max(capacityBytes - threadBytes, Math.floor(capacityBytes * CAPACITY_PART_MIN));
}

export function capsOf(limit: MemoryLimit, demands: Demands): Caps {
  const { limitBytes, ceilingBytes = limitBytes } = limit;
  const overheadBytes = limitBytes - capacityOf(limitBytes);
  const capacityBytes = Math.min(dataCapacityOf(limit), ceilingBytes);
  const reserveBytes = overheadBytes * RESERVE_PART;
  const clientFloorBytes = overheadBytes * CLIENTS_PART;
  const operationFloorBytes = overheadBytes * OPERATION_PART;
  const operationBytes = Math.max(operationFloorBytes, demands.operationBytes);
  const unusedBytes = capacityBytes - demands.dataBytes - (operationBytes - operationFloorBytes);
  // Data cannot be evicted, so clients make up for any data beyond the reserve.
  const lentBytes = Math.max(0, unusedBytes) + Math.min(0, unusedBytes + reserveBytes);
  const freeBytes = Math.max(0, unusedBytes - Math.max(0, demands.clientBytes - clientFloorBytes));
  const logLoanBytes = Math.min(freeBytes * LOG_LOAN_PART, LOG_LOAN_BYTES_MAX);
  const loanBytes = Math.min(demands.pendingBytes ?? 0, logLoanBytes);
  const shareBytes = overheadBytes * BUFFER_PART + (freeBytes - loanBytes) / BUFFER_ACCOUNTS.length;
  return {
    capacityBytes,
    unusedBytes,
    reserveBytes,
    operationBytes,
    clientFloorBytes,
    clientBytes: Math.max(0, clientFloorBytes + lentBytes - loanBytes),
    logLoanBytes,
    // One message must fit while the previous one is in progress.
    bufferBytes: Math.max(2 * demands.messageBytes, Math.min(shareBytes, BUFFER_BYTES_MAX)),
  };
}
