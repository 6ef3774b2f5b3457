/**
 * The two clocks passed to the state machine once per turn: a monotonic clock for timeouts, and the
 * wall clock with which a leader stamps transactions. Both are in whole milliseconds, as in
 * ZooKeeper.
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
