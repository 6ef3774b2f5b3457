/**
 * Progress: what a command that works through many znodes tells a person: how far it is, now and
 * then, on standard error, and a word about how to go on when it is interrupted.
 */

import process from 'node:process';

const SAY_FIRST_MS = 2000;
const SAY_AGAIN_MS = 5000;
const MIB = 1 << 20;
/** One long path must not widen every row of a table. */
const COLUMN_WIDTH_MAX = 256;
const EXIT_SIGNALS = { SIGINT: 130, SIGTERM: 143 } as const;

export class Progress {
  readonly #what: string;
  readonly #startMs = performance.now();
  readonly #abort = new AbortController();
  #sayAtMs = this.#startMs + SAY_FIRST_MS;
  #count = 0;
  #bytes = 0;
  readonly #describe = (): string => this.#text();

  /** `what` is done to znodes, in the past tense. */
  constructor(what: string) {
    this.#what = what;
    for (const name of ['SIGINT', 'SIGTERM'] as const) {
      process.once(name, () => {
        process.exitCode = EXIT_SIGNALS[name];
        const done = this.#text().replace(/^./, (letter) => letter.toLowerCase());
        const reason = `Ended by ${name}, ${done}; run the same command to continue`;
        this.#abort.abort(new Error(reason));
      });
    }
  }

  /** Aborted when the command is to end; its reason is the error to end with. */
  get signal(): AbortSignal {
    return this.#abort.signal;
  }

  readonly onZnode = (bytes: number): void => {
    this.#count++;
    this.#bytes += bytes;
    this.onWork(this.#describe);
  };

  /** Prints the text now and then, and throws once the command is interrupted. */
  onWork(text: () => string): void {
    this.signal.throwIfAborted();
    const nowMs = performance.now();
    if (nowMs < this.#sayAtMs) return;
    this.#sayAtMs = nowMs + SAY_AGAIN_MS;
    process.stderr.write(`${text()}\n`);
  }

  get seconds(): string {
    return ((performance.now() - this.#startMs) / 1000).toFixed(1);
  }

  #text(): string {
    const bytes = (this.#bytes / MIB).toFixed(1);
    return `${this.#what} ${counted(this.#count, 'znode')}, ${bytes} MiB in ${this.seconds} s`;
  }
}

/** `1 znode`, `12,000 znodes` */
export function counted(count: number, noun: string): string {
  return `${count.toLocaleString('en')} ${noun}${count === 1 ? '' : 's'}`;
}

/** With a unit that a person can compare. */
export function sizeText(bytes: number): string {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
  let [size, unit] = [bytes, 0];
  for (; size >= 1024 && unit < units.length - 1; unit++) size /= 1024;
  return `${unit === 0 ? size : size.toFixed(1)} ${units[unit]}`;
}

/** Columns of equal width; the last one may be of any. Columns of numbers stand to the right. */
export function columns(
  rows: readonly (readonly string[])[],
  right: readonly number[] = [],
): string {
  const widths: number[] = [];
  for (const row of rows) {
    for (const [at, cell] of row.entries()) widths[at] = Math.max(widths[at] ?? 0, cell.length);
  }
  const line = (row: readonly string[]): string =>
    row
      .map((cell, at) => {
        const width = Math.min(widths[at] ?? 0, COLUMN_WIDTH_MAX);
        return right.includes(at) ? cell.padStart(width) : cell.padEnd(width);
      })
      .join('  ')
      .trimEnd();
  return rows.map((row) => `${line(row)}\n`).join('');
}
