/** A small area chart of one metric, with its latest value and its peak. */

import type { Sample } from '../../console/api/shapes.ts';
import { ageText, countText } from '../base/format.ts';

const HEIGHT = 100;
/** Keeps the line of the peak inside the picture. */
const TOP = 8;

interface ChartProps {
  readonly title: string;
  readonly samples: readonly Sample[];
  readonly measure: Exclude<keyof Sample, 'timeMs'>;
}

export function Chart({ title, samples, measure }: ChartProps) {
  const values = samples.map((sample) => sample[measure]);
  const peak = Math.max(0, ...values.map((value) => value ?? 0));
  // A gap in the data is a gap in the line.
  const runs: (readonly [number, number])[][] = [[]];
  for (const [x, value] of values.entries()) {
    if (value === null) runs.push([]);
    else runs.at(-1)?.push([x, HEIGHT - 1 - (value / (peak || 1)) * (HEIGHT - TOP)]);
  }
  const drawn = runs.filter((run) => run.length > 1);
  const [first] = samples;
  return (
    <figure class="card chart">
      <figcaption>
        {title}
        <b>{countText(values.at(-1) ?? null)}</b>
        <small>
          {first === undefined
            ? 'Collecting data'
            : `Peak ${countText(peak)} in the last ${ageText(first.timeMs)}`}
        </small>
      </figcaption>
      <svg
        viewBox={`0 0 ${Math.max(1, values.length - 1)} ${HEIGHT}`}
        preserveAspectRatio="none"
        aria-hidden="true"
      >
        {drawn.map((run) => (
          <>
            <polygon
              points={`${run[0]?.[0]},${HEIGHT} ${run.join(' ')} ${run.at(-1)?.[0]},${HEIGHT}`}
            />
            <polyline points={run.join(' ')} />
          </>
        ))}
      </svg>
    </figure>
  );
}
