/** Reads how much time this process has worked. */

import { performance } from 'node:perf_hooks';
import process from 'node:process';
import type { ProcessTimes } from '../peer/api/ready.ts';

export function processTimes(ioBusyMs: number): ProcessTimes {
  const { user, system } = process.cpuUsage();
  return {
    cpuMs: (user + system) / 1000,
    busyMs: performance.eventLoopUtilization().active,
    ioBusyMs,
  };
}
