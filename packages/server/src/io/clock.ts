/**
 * Reads the monotonic clock and the wall clock. The server's state machine receives both times once
 * per event loop iteration. It uses the monotonic clock for timeouts, and the wall clock for the
 * timestamps of transactions. Both are in whole milliseconds, as in ZooKeeper.
 */

import { performance } from 'node:perf_hooks';

export interface Clock {
  nowMs(): number;
  wallMs(): number;
}

export const systemClock: Clock = {
  nowMs: () => Math.floor(performance.now()),
  wallMs: () => Date.now(),
};
