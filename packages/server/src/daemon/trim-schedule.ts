/**
 * Decides when to return freed memory to the operating system (to "trim"). A trim blocks the event
 * loop, so the longer a trim takes, the longer the next one is delayed. The delay ends early if the
 * process keeps growing near its memory limit, because the process could otherwise be killed.
 *
 * All sizes are resident sizes, as fractions of the memory limit.
 */

const TRIM_PART = 0.75;
const URGENT_PART = 0.85;
const GROWTH_PART = 1 / 64;
/** Trims that are not urgent take at most this fraction of the time. */
const TIME_PART = 1 / 20;

export class TrimSchedule {
  #nextMs = 0;
  /** The smallest size since the last trim. */
  #floorPart = 0;

  /** Call for every sample. */
  isDue(part: number, nowMs: number): boolean {
    this.#floorPart = Math.min(this.#floorPart, part);
    const isUrgent = part > URGENT_PART && part > this.#floorPart + GROWTH_PART;
    return isUrgent || (part > TRIM_PART && nowMs >= this.#nextMs);
  }

  /** `part` is the size after the trim. */
  onTrimmed(part: number, startMs: number, endMs: number): void {
    this.#floorPart = part;
    this.#nextMs = startMs + (endMs - startMs) / TIME_PART;
  }
}
