/**
 * Reads the two clocks that are passed to the state machine once per turn of the event loop. The
 * monotonic clock is for timeouts, and a leader uses the wall clock to timestamp transactions. Both
 * are in whole milliseconds, as in ZooKeeper.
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
