/**
 * Decides when to defragment the memory that stores znodes or watches (ADR 33). Each compaction
 * runs in small steps, one per iteration of the event loop.
 */

import type { ServerContext } from './context/server-context.ts';
import { Level } from './headroom/resource-headroom.ts';

/** Compaction is worthwhile when gaps reach this fraction of the capacity. */
const GAPS_PART = 1 / 64;
const PAUSE_MS = 1000;

interface Pass {
  /** Bytes in gaps that this pass cannot release. */
  readonly keptBytes: number;
  step(): 'more' | 'wait' | 'done';
}

interface Compactable {
  /** Bytes in gaps. */
  readonly freeBytes: number;
  beginCompaction(): Pass;
}

export class CompactionSchedule {
  /** Whether a pass is in progress and is not waiting. */
  isMoving = false;
  readonly #server: ServerContext;
  #running: { readonly store: Compactable; readonly pass: Pass } | null = null;
  #nextPassMs = 0;
  /** The fewest bytes in gaps since the last pass, which could not close those gaps. */
  #leftBytes = 0;

  constructor(server: ServerContext) {
    this.#server = server;
  }

  get isRunning(): boolean {
    return this.#running !== null;
  }

  /** Starts a pass if memory is scarce and the pass would free enough. */
  consider(store: Compactable): void {
    const { level, capacityBytes } = this.#server.headroom.memory;
    this.#leftBytes = Math.min(this.#leftBytes, store.freeBytes);
    if (level === Level.AMPLE || this.#running !== null) return;
    const hasGaps = store.freeBytes > this.#leftBytes + capacityBytes * GAPS_PART;
    const isDue = level === Level.FULL || this.#server.nowMs() >= this.#nextPassMs;
    if (hasGaps && isDue) this.#running = { store, pass: store.beginCompaction() };
  }

  /** Abandons the pass if `current` has replaced the store that the pass began with. */
  step(current: Compactable): void {
    if (this.#running === null) return;
    const { store, pass } = this.#running;
    const step = store === current ? pass.step() : 'done';
    this.isMoving = step === 'more';
    if (step !== 'wait') this.#server.ready.wantsTurn = true;
    if (step !== 'done') return;
    this.#running = null;
    this.#nextPassMs = this.#server.nowMs() + PAUSE_MS;
    // Gaps from records that were deleted during this pass count towards the next pass.
    this.#leftBytes = store === current ? Math.min(pass.keptBytes, store.freeBytes) : 0;
    this.#server.headroom.measure();
  }
}
