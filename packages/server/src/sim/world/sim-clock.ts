/**
 * Simulates time with a queue of events ordered by microsecond, and then by the order in which they
 * were scheduled. The clock jumps from one event to the next, so idle time costs nothing. All times
 * are integers, so the same schedule gives the same run on every machine.
 */

import { assert } from '@zabra/protocol';

/** A scheduled event. A cancelled one stays in the queue and does nothing. */
export interface Planned {
  readonly atUs: number;
  readonly order: number;
  action: (() => void) | null;
}

export class SimClock {
  /** Microseconds since the simulation began. */
  nowUs = 0;
  /** The number of events that have run. */
  stepCount = 0;
  #order = 0;
  /** Binary heap. Invariant: no item sorts before its parent, at (index - 1) >> 1. */
  #heap: Planned[] = [];

  after(delayUs: number, action: () => void): Planned {
    return this.at(this.nowUs + delayUs, action);
  }

  at(atUs: number, action: () => void): Planned {
    assert(
      Number.isSafeInteger(atUs) && atUs >= this.nowUs,
      `Cannot schedule an event at ${atUs} us: the time is in the past or is not a safe integer`,
    );
    const planned: Planned = { atUs, order: this.#order++, action };
    this.#siftUp(planned);
    return planned;
  }

  cancel(planned: Planned | null): void {
    if (planned !== null) planned.action = null;
  }

  /** Runs the next event unless it is later than `untilUs`; false if none ran. */
  step(untilUs: number): boolean {
    for (;;) {
      const next = this.#heap[0];
      if (next === undefined || next.atUs > untilUs) return false;
      this.#removeFirst();
      const { action } = next;
      if (action === null) continue;
      this.nowUs = next.atUs;
      this.stepCount++;
      next.action = null;
      action();
      return true;
    }
  }

  /** Runs all events up to `untilUs` and advances the clock to that time. */
  runUntil(untilUs: number): void {
    while (this.step(untilUs));
    this.nowUs = untilUs;
  }

  #siftUp(planned: Planned): void {
    const heap = this.#heap;
    let index = heap.length;
    heap.push(planned);
    while (index > 0) {
      const parentIndex = (index - 1) >> 1;
      const parent = heap[parentIndex] as Planned;
      if (!isBefore(planned, parent)) break;
      heap[index] = parent;
      index = parentIndex;
    }
    heap[index] = planned;
  }

  #removeFirst(): void {
    const heap = this.#heap;
    const last = heap.pop() as Planned;
    if (heap.length === 0) return;
    let index = 0;
    for (;;) {
      let childIndex = 2 * index + 1;
      if (childIndex >= heap.length) break;
      const right = childIndex + 1;
      if (right < heap.length && isBefore(heap[right] as Planned, heap[childIndex] as Planned)) {
        childIndex = right;
      }
      const child = heap[childIndex] as Planned;
      if (!isBefore(child, last)) break;
      heap[index] = child;
      index = childIndex;
    }
    heap[index] = last;
  }
}

function isBefore(a: Planned, b: Planned): boolean {
  return a.atUs < b.atUs || (a.atUs === b.atUs && a.order < b.order);
}
