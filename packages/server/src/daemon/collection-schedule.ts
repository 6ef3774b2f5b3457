/**
 * Decides when to force a garbage collection. A collection blocks the event loop, so the longer one
 * takes, the longer the next one is delayed. The delay does not apply if the process keeps
 * allocating near its memory limit, because the process could otherwise be killed.
 *
 * All sizes are fractions of the memory limit.
 */

const COLLECT_PART = 0.75;
const GARBAGE_PART = 1 / 32;
/** Above this resident size, collections run periodically, even if nothing is allocated. */
const CRITICAL_PART = 0.88;
const PERIOD_MS = 1000;
/** Collections that are not urgent take at most this fraction of the time. */
const TIME_PART = 1 / 10;

export class CollectionSchedule {
  #lastMs = 0;
  #nextMs = 0;
  /** The smallest allocated size since the last collection. */
  #floorPart = 0;

  /** Call for every periodic sample. */
  isDue(residentPart: number, allocatedPart: number, nowMs: number): boolean {
    this.#floorPart = Math.min(this.#floorPart, allocatedPart);
    if (residentPart > COLLECT_PART && allocatedPart > this.#floorPart + GARBAGE_PART) return true;
    const isPeriodOver = nowMs > this.#lastMs + PERIOD_MS;
    return residentPart > CRITICAL_PART && isPeriodOver && this.isAllowed(nowMs);
  }

  /** Whether the delay after the last collection is over. */
  isAllowed(nowMs: number): boolean {
    return nowMs >= this.#nextMs;
  }

  /** `allocatedPart` is the size after the collection. */
  onCollected(allocatedPart: number, startMs: number, endMs: number): void {
    this.#floorPart = allocatedPart;
    this.#lastMs = startMs;
    this.#nextMs = startMs + (endMs - startMs) / TIME_PART;
  }
}
