/**
 * Decides when to defragment the memory that stores znodes or watches (ADR 49). Each compaction
 * runs in small steps, one per iteration of the event loop.
 */

import { COMPACTION_GAIN_PART, COMPACTION_PAUSE_MS } from '../ops/base/tuning.ts';
import type { ServerContext } from './context/server-context.ts';
import { Level } from './overload/pressure.ts';

type Parts = Pick<ServerContext, 'overload' | 'ready'>;

interface Pass {
  /** Bytes in gaps that this pass cannot release. */
  readonly unreleasableBytes: number;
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
  readonly #server: Parts;
  #running: { readonly store: Compactable; readonly pass: Pass } | null = null;
  #nextPassMs = 0;
  /** The fewest bytes in gaps since the last pass, which could not close those gaps. */
  #leftBytes = 0;

  constructor(server: Parts) {
    this.#server = server;
  }

  get isRunning(): boolean {
    return this.#running !== null;
  }

  /** Starts a pass if memory is scarce and the pass would free enough. */
  consider(store: Compactable): void {
    const { level, caps, nowMs } = this.#server.overload.ledger;
    this.#leftBytes = Math.min(this.#leftBytes, store.freeBytes);
    if (level === Level.AMPLE || this.#running !== null) return;
    const hasGaps = store.freeBytes > this.#leftBytes + caps.capacityBytes * COMPACTION_GAIN_PART;
    const isDue = level >= Level.FULL || nowMs >= this.#nextPassMs;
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
    this.#nextPassMs = this.#server.overload.ledger.nowMs + COMPACTION_PAUSE_MS;
    // Gaps from records that were deleted during this pass count towards the next pass.
    this.#leftBytes = store === current ? Math.min(pass.unreleasableBytes, store.freeBytes) : 0;
    this.#server.overload.measure();
  }
}
