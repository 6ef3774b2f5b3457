/**
 * Measures how long this server pauses because of event loop delays and slow log syncs. Failure
 * detection uses these measurements to extend its timeouts, so that a slow server is not declared
 * dead. Each sample is the longest pause in a 100 ms interval, because an average would hide rare
 * pauses. The samples cover the last two to three minutes.
 */

/** The longest interval between turns that does not count as lag, in ms. */
const TURN_MS = 25;
const SLOT_MS = 100;
/** A turn is this late only if the process did not get the CPU, ms. */
const LATE_MS = 100;
/** The number of slots per generation. The measurement covers the current and the previous one. */
const GENERATION_SLOTS = 1024;

/**
 * How long an announcement outlasts its turn, ms. It covers the rest of the operation (transfer,
 * commit, garbage collection), and members of earlier releases, which apply it without announcing.
 */
export const ANNOUNCEMENT_MS = 5000;

/** Upper bounds of the buckets, ms: 0, 1, 2, 3, 4, 6, 8, 12, ... */
const BOUNDS: readonly number[] = boundsUpTo(1 << 20);

function boundsUpTo(most: number): number[] {
  const bounds = [0, 1, 2];
  for (let power = 2; power < most; power *= 2) bounds.push(power + power / 2, power * 2);
  return bounds;
}

export class MemberPace {
  /**
   * The time within which a silent Zabra member is detected, ms; 0: only Apache's timeouts apply.
   */
  readonly detectionMs: number;
  /** How late the current turn is, ms. */
  lagMs = 0;
  /** The total time for which this process was not scheduled, from clearly late turns, in ms. */
  lostMs = 0;
  /** The silence that is tolerated from and by this member, ms: measured or announced. */
  floorMs = 0;
  /** Connections closed by fast failure detection that Apache would have kept. */
  silenceCount = 0;
  /** Twice the pause that is exceeded once in a thousand slots, ms. */
  #measuredMs = 0;
  /** The announced silence, in ms; 0 while no announcement is in effect. */
  #announcedMs = 0;
  /** When the announcement ends; -1 during a long turn. */
  #announcedUntilMs = 0;
  #slotEndMs = 0;
  #slotPauseMs = 0;
  #present: number[];
  #presentCount = 0;
  #before: number[];
  #beforeCount = 0;

  constructor(detectionMs: number) {
    this.detectionMs = detectionMs;
    this.#present = emptyBuckets();
    this.#before = emptyBuckets();
  }

  /** This turn may take up to `silenceMs`. True if the peers do not know that yet. */
  onLongTurn(silenceMs: number): boolean {
    const isNew = this.#announcedMs === 0;
    this.#announcedMs = silenceMs;
    this.#announcedUntilMs = -1;
    this.floorMs = Math.max(this.#measuredMs, silenceMs);
    return isNew && this.detectionMs > 0;
  }

  /** The PING interval for Zabra learners, in ms. Several PINGs must be missed before a timeout. */
  get pingMs(): number {
    return Math.max(Math.floor(this.detectionMs / 6), 1);
  }

  /** Called at the start of a turn, with the time since the previous one. */
  onTurn(sinceMs: number, nowMs: number): void {
    this.lagMs = Math.max(0, sinceMs - TURN_MS);
    this.lostMs += Math.max(0, this.lagMs - LATE_MS);
    this.#onPause(this.lagMs);
    if (this.#announcedUntilMs < 0) this.#announcedUntilMs = nowMs + ANNOUNCEMENT_MS;
    else if (this.#announcedMs > 0 && nowMs >= this.#announcedUntilMs) this.#endAnnouncement();
    if (nowMs < this.#slotEndMs) return;
    this.#slotEndMs = nowMs + SLOT_MS;
    this.#closeSlot();
  }

  /** Records the duration of a log sync. */
  onSync(elapsedMs: number): void {
    this.#onPause(elapsedMs);
  }

  #endAnnouncement(): void {
    this.#announcedMs = 0;
    this.floorMs = this.#measuredMs;
  }

  #onPause(ms: number): void {
    if (ms > this.#slotPauseMs) this.#slotPauseMs = ms;
  }

  #closeSlot(): void {
    const index = bucketOf(this.#slotPauseMs);
    this.#slotPauseMs = 0;
    this.#present[index] = (this.#present[index] ?? 0) + 1;
    this.#presentCount++;
    this.#measuredMs = 2 * this.#rareMs();
    this.floorMs = Math.max(this.#measuredMs, this.#announcedMs);
    if (this.#presentCount < GENERATION_SLOTS) return;
    this.#before = this.#present;
    this.#beforeCount = this.#presentCount;
    this.#present = emptyBuckets();
    this.#presentCount = 0;
  }

  /** Returns the pause that at most one slot in a thousand exceeds. */
  #rareMs(): number {
    let left = Math.floor((this.#presentCount + this.#beforeCount) / 1000);
    for (let index = BOUNDS.length - 1; index > 0; index--) {
      left -= (this.#present[index] ?? 0) + (this.#before[index] ?? 0);
      if (left < 0) return BOUNDS[index] ?? 0;
    }
    return 0;
  }
}

function emptyBuckets(): number[] {
  return BOUNDS.map(() => 0);
}

function bucketOf(ms: number): number {
  const index = BOUNDS.findIndex((bound) => ms <= bound);
  return index < 0 ? BOUNDS.length - 1 : index;
}
