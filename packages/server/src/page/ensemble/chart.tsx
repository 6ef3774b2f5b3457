/** A small area chart of one metric, with its latest value and labelled axes. */

import type { Sample } from '../../console/api/shapes.ts';
import { countText, timeText } from '../base/format.ts';

const SIZE = 100;
const COMPACT = new Intl.NumberFormat('en', { notation: 'compact', maximumSignificantDigits: 3 });

interface ChartProps {
  readonly title: string;
  readonly samples: readonly Sample[];
  /** Null for a gap in the data. */
  readonly valueOf: (sample: Sample) => number | null | undefined;
  /** Formats the values and the axis of a metric that is not a count. */
  readonly format?: (value: number) => string;
}

export function Chart({ title, samples, valueOf, format }: ChartProps) {
  const values = samples.map((sample) => valueOf(sample) ?? null);
  const top = roundedUp(Math.max(0, ...values.map((value) => value ?? 0)));
  const [fromMs = 0, toMs = 0] = [samples[0]?.timeMs, samples.at(-1)?.timeMs];
  const runs: (readonly [number, number])[][] = [[]];
  for (const [index, { timeMs }] of samples.entries()) {
    const value = values[index] ?? null;
    const x = (SIZE * (timeMs - fromMs)) / (toMs - fromMs || 1);
    if (value === null) runs.push([]);
    else runs.at(-1)?.push([x, SIZE - (SIZE * value) / top]);
  }
  const latest = values.at(-1) ?? null;
  return (
    <figure class="card chart">
      <figcaption>
        {title}
        <b>{latest === null ? '–' : (format ?? countText)(latest)}</b>
      </figcaption>
      <div class="axis y">
        {[top, top / 2, 0].map((tick) => (
          <span>{format?.(tick) ?? COMPACT.format(tick)}</span>
        ))}
      </div>
      <svg viewBox={`0 0 ${SIZE} ${SIZE}`} preserveAspectRatio="none" aria-hidden="true">
        {[0, SIZE / 2, SIZE].map((y) => (
          <line x1={0} x2={SIZE} y1={y} y2={y} />
        ))}
        {runs
          .filter((run) => run.length > 1)
          .map((run) => (
            <>
              <polygon
                points={`${run[0]?.[0]},${SIZE} ${run.join(' ')} ${run.at(-1)?.[0]},${SIZE}`}
              />
              <polyline points={run.join(' ')} />
            </>
          ))}
      </svg>
      <div class="axis x">
        {samples.length < 2
          ? 'Collecting data'
          : [fromMs, toMs].map((ms) => <time>{timeText(ms)}</time>)}
      </div>
    </figure>
  );
}

/** The next round number whose half is a whole number too. */
function roundedUp(peak: number): number {
  const unit = 10 ** Math.floor(Math.log10(Math.max(1, peak)));
  return unit * ([2, 4, 6, 8].find((step) => step * unit >= peak) ?? 10);
}
