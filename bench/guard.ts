/**
 * The speed guard: whether our throughput, as a ratio to Apache's in the same run, has fallen below
 * the stored ratio. It compares medians. The median of one workload varies by about 15% between
 * runs, so smaller losses are detected by the geometric mean of the read or the write workloads.
 */

import { median } from './figures.ts';

/** The ratio of each round of a run, by workload. A name starts with `reads` or `writes`. */
export type Ratios = Readonly<Record<string, readonly number[]>>;

/** The lowest accepted fractions of the stored medians. */
const WORKLOAD_MIN = 0.7;
const GROUP_MIN = 0.87;

export interface Verdict {
  readonly text: string;
  readonly isFault: boolean;
}

/** One verdict for each workload, then one for each group. */
export function verdictsOf(measured: Ratios, stored: Ratios): readonly Verdict[] {
  const groups = new Map<string, number[]>();
  const workloads = Object.entries(measured).map(([name, ratios]) => {
    const before = stored[name];
    if (before === undefined) return { text: `${name}: no ratio is stored`, isFault: true };
    const fraction = median(ratios) / median(before);
    const [group = ''] = name.split(' ');
    groups.set(group, [...(groups.get(group) ?? []), fraction]);
    return verdict(name, fraction, WORKLOAD_MIN);
  });
  const means = [...groups].map(([group, fractions]) => {
    const product = fractions.reduce((all, fraction) => all * fraction, 1);
    return verdict(`all ${group}`, product ** (1 / fractions.length), GROUP_MIN);
  });
  return [...workloads, ...means];
}

function verdict(name: string, fraction: number, min: number): Verdict {
  const text = `${name}: ${fraction.toFixed(2)} of the stored median (at least ${min})`;
  return { text, isFault: !(fraction >= min) };
}
