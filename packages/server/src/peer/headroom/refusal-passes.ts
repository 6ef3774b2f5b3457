/**
 * Decides when a refused write is still sent to the leader and logged (ADR 33). A purge needs new
 * snapshots, and each snapshot needs a new zxid. Logged refusals use disk space themselves, so the
 * pause between them doubles for as long as they lead to no snapshot.
 */

const PAUSE_MS = 1000;
/** So many passes follow each other without a longer pause. */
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
