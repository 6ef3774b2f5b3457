/** Sweep: selects rows, measures both systems in alternating rounds, and collects the table. */

import { median } from '../figures.ts';

/** Zabra's, then Apache's. */
export type Pair<T> = readonly [zabra: T, apache: T];

export interface SweepOptions {
  readonly only: RegExp;
  readonly roundCount: number;
  readonly roundMs: number;
  /** The unmeasured load on a newly started server. */
  readonly warmUpMs: number;
}

export interface Subject {
  /** N stands for the size. */
  readonly name: string;
  /** 0 if the row has no size. */
  readonly size: number;
  readonly unit: 'CPU µs' | 'ms' | 'MB' | 'CPU ms/s';
  /** An unmeasured round comes first. */
  readonly warmsUp?: boolean;
}

/** The larger size of a row is this many times the smaller one. */
const GROWTH = 10;

export const sizesFrom = (size: number): number[] => (size === 0 ? [0] : [size, GROWTH * size]);

export class Sweep {
  readonly options: SweepOptions;
  readonly #results: (Subject & { readonly costs: Pair<number> })[] = [];

  constructor(options: SweepOptions) {
    this.options = options;
  }

  select<Row extends { readonly name: string }>(rows: readonly Row[]): Row[] {
    return rows.filter(({ name }) => this.options.only.test(name));
  }

  /** `round` returns the cost of one system. */
  async compare<T>(subject: Subject, systems: Pair<T>, round: (system: T) => Promise<number>) {
    const [ours, theirs]: Pair<number[]> = [[], []];
    const firstCount = subject.warmsUp === true ? 1 : 0;
    while (ours.length < firstCount + this.options.roundCount) {
      ours.push(await round(systems[0]));
      theirs.push(await round(systems[1]));
    }
    const costs = [median(ours.slice(firstCount)), median(theirs.slice(firstCount))] as const;
    this.#results.push({ ...subject, costs });
    process.stderr.write(`${titleOf(subject)}: ${costs.map(shown).join(', ')} ${subject.unit}\n`);
  }

  /** In Markdown, with the worst ratio first. */
  table(): string {
    const heads = ['row', 'unit', 'Zabra', 'Apache', 'ratio', `growth at ${GROWTH} times the size`];
    const rows = this.#results
      .toSorted(({ costs: a }, { costs: b }) => b[0] / b[1] - a[0] / a[1])
      .map((result) => {
        const [ours, theirs] = result.costs;
        const small = this.#results.find(({ name, size }) => {
          return name === result.name && size > 0 && size * GROWTH === result.size;
        });
        const figures = [ours, theirs, ours / theirs].map(shown);
        return [
          titleOf(result),
          result.unit,
          ...figures,
          small ? shown(ours / small.costs[0]) : '',
        ];
      });
    return [heads, heads.map(() => '---'), ...rows]
      .map((row) => `| ${row.join(' | ')} |\n`)
      .join('');
  }
}

const shown = (value: number): string => String(Number(value.toPrecision(3)));

function titleOf({ name, size }: Subject): string {
  return name.replaceAll(/\bN\b/g, size.toLocaleString('en-US'));
}
