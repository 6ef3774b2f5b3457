/**
 * Detects memory growth from samples taken while the server is idle, after garbage collection. The
 * contents of the in-memory disk are excluded. Single samples are noisy, because a large
 * transaction stays among the last few hundred that a server keeps for its learners. So the minimum
 * of the earlier samples is compared with that of the later ones.
 */

import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

export interface Sample {
  readonly inputs: number;
  readonly bytes: number;
}

export interface Trend {
  /** The minimum memory use in the third and in the last quarter of the run. */
  readonly beforeBytes: number;
  readonly afterBytes: number;
  readonly inputs: number;
}

/** Fractions of a run. The first half warms up pools, caches and compiled code. */
const BEFORE_FROM = 0.5;
const AFTER_FROM = 0.75;
/** The minimum number of inputs for a meaningful trend. */
const INPUTS_MIN = 15_000;
/** Smaller growth is noise: tables double in size, and code is compiled. */
export const RISE_BYTES_MAX = 3 << 20;

setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc') as () => void;

/** Heap and off-heap memory after garbage collection, in bytes. */
export function usedBytes(diskBytes: number): number {
  collect();
  collect();
  const { heapUsed, external } = process.memoryUsage();
  return heapUsed + external - diskBytes;
}

/** The memory trend, or null if there is too little data. */
export function trendOf(samples: readonly Sample[]): Trend | null {
  const half = Math.floor(samples.length * BEFORE_FROM);
  const last = Math.floor(samples.length * AFTER_FROM);
  const inputs = (samples.at(-1)?.inputs ?? 0) - (samples[half]?.inputs ?? 0);
  if (inputs < INPUTS_MIN) return null;
  return {
    beforeBytes: least(samples.slice(half, last)),
    afterBytes: least(samples.slice(last)),
    inputs,
  };
}

function least(samples: readonly Sample[]): number {
  return Math.min(...samples.map(({ bytes }) => bytes));
}
