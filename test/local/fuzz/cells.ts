/**
 * The coverage of a run: how often each kind of message arrived in each connection state, and with
 * what outcome. The state is the one observed on the server, not the one that the run intended.
 */

export type Outcome = 'answered' | 'refused' | 'closed' | 'silent';

export const OUTCOMES: readonly Outcome[] = ['answered', 'refused', 'closed', 'silent'];

/** One message sent to the server. */
export interface Delivery {
  readonly what: string;
  readonly state: string;
  outcome: Outcome | null;
}

type CellRow = readonly [what: string, state: string, outcome: Outcome, count: number];
/** The serialized form, for messages between processes. */
export type CellRows = readonly CellRow[];
type Counts = Record<Outcome, number>;

export class Cells {
  /** By `what`, then by state. */
  readonly #counts = new Map<string, Map<string, Counts>>();

  add({ what, state, outcome }: Delivery, count = 1): void {
    let row = this.#counts.get(what);
    if (row === undefined) {
      row = new Map();
      this.#counts.set(what, row);
    }
    let counts = row.get(state);
    if (counts === undefined) {
      counts = { answered: 0, refused: 0, closed: 0, silent: 0 };
      row.set(state, counts);
    }
    counts[outcome ?? 'silent'] += count;
  }

  merge(other: Cells): void {
    for (const [what, row] of other.#counts) {
      for (const [state, counts] of row) {
        for (const outcome of OUTCOMES) this.add({ what, state, outcome }, counts[outcome]);
      }
    }
  }

  of(what: string, state: string, outcome?: Outcome): number {
    const counts = this.#counts.get(what)?.get(state);
    if (counts === undefined) return 0;
    if (outcome !== undefined) return counts[outcome];
    return OUTCOMES.reduce((sum, one) => sum + counts[one], 0);
  }

  get states(): readonly string[] {
    return [...new Set([...this.#counts.values()].flatMap((row) => [...row.keys()]))];
  }

  get rows(): readonly string[] {
    return [...this.#counts.keys()];
  }

  total(outcome?: Outcome): number {
    let sum = 0;
    for (const what of this.rows)
      for (const state of this.states) sum += this.of(what, state, outcome);
    return sum;
  }

  toRows(): CellRows {
    return this.rows.flatMap((what) =>
      this.states.flatMap((state) =>
        OUTCOMES.map((outcome): CellRow => [what, state, outcome, this.of(what, state, outcome)]),
      ),
    );
  }

  static fromRows(rows: CellRows): Cells {
    const cells = new Cells();
    for (const [what, state, outcome, count] of rows) {
      if (count > 0) cells.add({ what, state, outcome }, count);
    }
    return cells;
  }
}
