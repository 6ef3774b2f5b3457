/**
 * Reports the progress of a web console request to the browser, and cancels the work if the browser
 * disconnects.
 */

import { counted } from '../../host/amount-text.ts';
import type { WorkProgress } from '../../subtree/work-progress.ts';

const REPORT_MS = 500;

export class Job implements WorkProgress {
  readonly signal: AbortSignal;
  readonly #report: (text: string) => void;
  #dueMs = performance.now() + REPORT_MS;
  #count = 0;

  constructor(signal: AbortSignal, report: (text: string) => void) {
    this.signal = signal;
    this.#report = report;
  }

  onZnode(): void {
    this.#count++;
    this.onWork(() => `Processed ${counted(this.#count, 'znode')}`);
  }

  onWork(text: () => string): void {
    this.signal.throwIfAborted();
    if (performance.now() < this.#dueMs) return;
    this.#dueMs = performance.now() + REPORT_MS;
    this.#report(text());
  }

  /** A job that cannot be cancelled, so that a closed tab or proxy timeout cannot abort writes. */
  uninterruptible(): Job {
    return new Job(new AbortController().signal, this.#report);
  }
}
