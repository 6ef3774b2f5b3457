/** Helpers for benchmarks: quantiles, numeric options, and the Java version. */

import { spawnSync } from 'node:child_process';

/** Returns NaN for an empty list. */
export const quantile = (numbers: readonly number[], q: number): number => {
  const sorted = [...numbers].sort((a, b) => a - b);
  return sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * q))] ?? Number.NaN;
};

export const median = (numbers: readonly number[]): number => quantile(numbers, 0.5);

/** The 95% confidence interval of the median, from order statistics. */
export function medianInterval(numbers: readonly number[]): [number, number] {
  const margin = Math.min(0.5, 0.98 / Math.sqrt(numbers.length));
  return [quantile(numbers, 0.5 - margin), quantile(numbers, 0.5 + margin)];
}

/** Parses a numeric option, which must be finite and not below `least`. */
export function numberOf(option: string, text: string, least: number): number {
  const number = Number(text);
  if (text.trim() !== '' && number >= least && number < Number.POSITIVE_INFINITY) return number;
  throw new Error(`Cannot measure: ${option} is "${text}", expected a number of at least ${least}`);
}

/** Returns the version of the JVM that runs the Apache servers. */
export function javaVersion(): string {
  const { stderr } = spawnSync('java', ['-version'], { encoding: 'utf8' });
  const version = /"([^"]+)"/.exec(stderr)?.[1];
  return version === undefined ? 'a JVM' : `Java ${version}`;
}
