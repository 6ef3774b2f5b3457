/**
 * Defines the timeouts and size limits that the host sets for Zab.
 */

/** Timeouts and size limits. */
export interface ZabLimits {
  readonly tickTimeMs: number;
  /** The timeout in ticks for each of connecting, discovery and synchronization. */
  readonly initLimitTicks: number;
  /** Ticks of silence that end a connection after synchronisation. */
  readonly syncLimitTicks: number;
  /** The limit on the transactions that wait in memory for one disk or one connection (T35). */
  readonly queueBytesMax: number;
  /** Returns the queue size that the available memory allows now, which may be lower. */
  queueRoomBytes(): number;
  /** Returns how much may wait for the disk now. */
  unsyncedBytesMax(): number;
  /** A further limit on the backlog, and on each learner's window; usually Infinity. */
  readonly backlogBytesMax: number;
  /** Transactions per epoch. It is below COUNTER_MAX, so the counter cannot overflow (S21). */
  readonly zxidsPerEpoch: number;
  /** Whether a leader lets followers commit first (ADR 50). */
  readonly followersCommit: boolean;
}

/** The default for `ZabLimits.queueBytesMax`: about sixty transactions of maximum size. */
export const QUEUE_BYTES_MAX_DEFAULT = 64 * 1024 * 1024;
