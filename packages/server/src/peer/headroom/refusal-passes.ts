/**
 * Limits how often a server that is refusing writes for lack of disk space forwards one to the
 * leader anyway (ADR 33).
 *
 * Forwarding helps to free space. Autopurge needs a new snapshot before it can delete old files,
 * and a new snapshot needs a new zxid. A forwarded write gets a zxid even if the leader refuses it,
 * because the refusal is logged as an error transaction.
 *
 * Error transactions also use disk space, so at most one write per second is forwarded. The
 * interval grows exponentially if no snapshot follows.
 */

const PAUSE_MS = 1000;
/** How many writes may pass before the interval starts to grow. */
const PROMPT_PASSES = 4;

export class RefusalPasses {
  #count = 0;
  #lastMs = Number.NEGATIVE_INFINITY;

  /** Returns whether a write may pass now, and counts it if so. */
  take(nowMs: number): boolean {
    if (nowMs < this.#lastMs + PAUSE_MS * 2 ** Math.max(0, this.#count - PROMPT_PASSES))
      return false;
    this.#lastMs = nowMs;
    this.#count++;
    return true;
  }

  /** A snapshot has begun, or has become more likely to fit. */
  onProgress(): void {
    this.#count = 0;
  }
}
