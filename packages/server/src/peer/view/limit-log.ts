/**
 * Logs rate-limited warnings when clients reach limits. A client could cause a warning with every
 * request, and for any number of paths. The server therefore warns about each subject (such as a
 * path) only once per interval. It also caps the number of subjects for each kind of warning. The
 * next warning that is logged reports how many warnings of its kind were suppressed.
 */

const SUBJECTS_MAX = 10;

interface Interval {
  readonly endMs: number;
  readonly subjects: Set<string>;
  suppressedCount: number;
}

export class LimitLog {
  readonly #write: (message: string) => void;
  readonly #intervalMs: number;
  /** By kind; the kinds are constants of the code. */
  readonly #intervals = new Map<string, Interval>();

  constructor(intervalMs: number, write: (message: string) => void) {
    this.#intervalMs = intervalMs;
    this.#write = write;
  }

  warn(nowMs: number, kind: string, subject: string, message: string): void {
    let interval = this.#intervals.get(kind);
    let suppressedCount = 0;
    if (interval === undefined || nowMs >= interval.endMs) {
      suppressedCount = interval?.suppressedCount ?? 0;
      interval = { endMs: nowMs + this.#intervalMs, subjects: new Set(), suppressedCount: 0 };
      this.#intervals.set(kind, interval);
    }
    if (interval.subjects.has(subject) || interval.subjects.size >= SUBJECTS_MAX) {
      interval.suppressedCount++;
      return;
    }
    interval.subjects.add(subject);
    const suppressed = ` (similar warnings suppressed: ${suppressedCount})`;
    this.#write(suppressedCount === 0 ? message : message + suppressed);
  }
}
