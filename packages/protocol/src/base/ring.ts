/**
 * RingQueue is a FIFO queue in a circular array that doubles in size up to a limit. It avoids the
 * cost of `shift` on a plain array, which moves every element.
 *
 * Invariant: the items occupy `length` slots, starting at `#head` and wrapping around. The size of
 * `#slots` is a power of two. All remaining slots are empty, so that removed items can be garbage
 * collected.
 */

import { assert } from './assert.ts';

const SLOTS_MIN = 16;

/** A queue with more slots than this releases its storage when it becomes empty. */
const SLOTS_KEPT_MAX = 1024;

export class RingQueue<T> {
  /** Maximum number of items, or Infinity for an unbounded queue. */
  readonly capacity: number;
  #slots: (T | undefined)[] = emptySlots(SLOTS_MIN);
  #head = 0;
  #length = 0;

  constructor(capacity = Number.POSITIVE_INFINITY) {
    assert(capacity >= 1, `Cannot create a queue of capacity ${capacity}, expected at least 1`);
    this.capacity = capacity;
  }

  get length(): number {
    return this.#length;
  }

  /** Returns false, and leaves the queue unchanged, if it is full. */
  push(item: T): boolean {
    if (this.#length >= this.capacity) return false;
    if (this.#length === this.#slots.length) this.#grow();
    this.#slots[(this.#head + this.#length) & (this.#slots.length - 1)] = item;
    this.#length++;
    return true;
  }

  shift(): T | undefined {
    if (this.#length === 0) return undefined;
    const item = this.#slots[this.#head];
    this.#slots[this.#head] = undefined;
    this.#head = (this.#head + 1) & (this.#slots.length - 1);
    this.#length--;
    return item;
  }

  /** The item that `shift` would return after `index` earlier shifts. */
  peek(index = 0): T | undefined {
    if (index < 0 || index >= this.#length) return undefined;
    return this.#slots[(this.#head + index) & (this.#slots.length - 1)];
  }

  clear(): void {
    if (this.#slots.length > SLOTS_KEPT_MAX) this.#slots = emptySlots(SLOTS_MIN);
    else this.#slots.fill(undefined);
    this.#head = 0;
    this.#length = 0;
  }

  /** From oldest to newest; the queue must not change meanwhile. */
  *[Symbol.iterator](): IterableIterator<T> {
    for (let index = 0; index < this.#length; index++) yield this.peek(index) as T;
  }

  #grow(): void {
    const grown = emptySlots<T>(this.#slots.length * 2);
    for (let index = 0; index < this.#length; index++) grown[index] = this.peek(index);
    this.#slots = grown;
    this.#head = 0;
  }
}

function emptySlots<T>(count: number): (T | undefined)[] {
  return Array.from({ length: count }, () => undefined);
}
