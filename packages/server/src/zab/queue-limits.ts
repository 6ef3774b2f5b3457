/** Derives the sizes of the replication queues from the limits and the available memory. */

import type { ZabLimits } from './zab-limits.ts';

/** The size that each queue may have now. */
export function queueBytesOf(limits: ZabLimits): number {
  return Math.min(limits.queueBytesMax, limits.queueRoomBytes());
}

/** How much of the committed transactions a `Backlog` may hold now. */
export function backlogBytesOf(limits: ZabLimits): number {
  return Math.min(limits.backlogBytesMax, queueBytesOf(limits));
}
