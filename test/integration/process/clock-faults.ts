/**
 * Preloaded into a server to imitate faults of its host's clocks. The monotonic clock stands still
 * while the process is stopped, as during a suspension. SIGUSR2 sets the wall clock an hour ahead.
 */

import { performance } from 'node:perf_hooks';

/** A longer interval between two readings means that the process was stopped. */
const STOPPED_MS = 3000;
const STEP_MS = 3_600_000;

const realNow = performance.now.bind(performance);
const realWall = Date.now;
let readMs = realNow();
let missedMs = 0;
let steppedMs = 0;

performance.now = () => {
  const nowMs = realNow();
  if (nowMs - readMs > STOPPED_MS) missedMs += nowMs - readMs;
  readMs = nowMs;
  return nowMs - missedMs;
};
Date.now = () => realWall() + steppedMs;
setInterval(() => performance.now(), 100).unref();
process.on('SIGUSR2', () => {
  steppedMs += STEP_MS;
});
