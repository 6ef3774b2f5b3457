/** Tracks whether a scheduled backup advances, and reports when it stops and when it resumes. */

/** An election or a restart of the backup's observer takes less than this. */
const STALL_MS = 20_000;
const REPEAT_MS = 120_000;

export class StallWatch {
  readonly #stallMs: number;
  readonly #print: (line: string) => void;
  #recordedMs = performance.now();
  #reportedMs = -Infinity;

  /** A stall is reported before `timeoutMs`, when the command gives up. */
  constructor(timeoutMs: number, print: (line: string) => void) {
    this.#stallMs = Math.min(STALL_MS, timeoutMs / 2);
    this.#print = print;
  }

  /** The time since the backup last advanced, or since the start. */
  get waitedMs(): number {
    return performance.now() - this.#recordedMs;
  }

  get isStalled(): boolean {
    return this.waitedMs > this.#stallMs;
  }

  onRecorded(): void {
    if (this.#reportedMs > -Infinity)
      this.#print(`The backup advances again after ${this.#seconds} s`);
    this.#recordedMs = performance.now();
    this.#reportedMs = -Infinity;
  }

  check(reason: string): void {
    if (!this.isStalled || performance.now() - this.#reportedMs < REPEAT_MS) return;
    this.#reportedMs = performance.now();
    this.#print(`Warning: the backup has not advanced for ${this.#seconds} s: ${reason}`);
  }

  get #seconds(): number {
    return Math.round(this.waitedMs / 1000);
  }
}
