/**
 * Picks a random sample of requests or replies, so that traffic statistics need not record them
 * all. Each sample gets a weight: the number of messages that it represents. The sum of the weights
 * is an unbiased estimate of the total number of messages.
 *
 * At first, every message is picked. The sampling rate then halves after every 512 samples, which
 * keeps the sample small under heavy load. A message's chance of being picked grows with its size.
 * The gaps between samples are random, so a periodic workload causes no bias.
 */

import { Prng } from '@zabra/protocol';

export const SAMPLES_PER_SIZE = 512;
const BLOCK_UNITS_MAX = 1 << 29;

export class Sampler {
  readonly #prng: Prng;
  /** Units up to and including the next sampling point; at least 1 between calls. */
  #gap = 1;
  /** The size of the block that contains this point, and its units after the point. */
  #blockUnits = 1;
  #restUnits = 0;
  #nextBlockUnits = 1;
  #sampleCount = 0;

  constructor(seed: number) {
    this.#prng = new Prng(seed);
  }

  /** Returns the event's weight, or 0 if it is not sampled. `units` is a positive integer. */
  weigh(units: number): number {
    this.#gap -= units;
    return this.#gap > 0 ? 0 : this.#select(units);
  }

  /** A new stream begins. */
  reset(): void {
    this.#gap = 1;
    this.#blockUnits = 1;
    this.#restUnits = 0;
    this.#nextBlockUnits = 1;
    this.#sampleCount = 0;
  }

  #select(units: number): number {
    let covered = 0;
    while (this.#gap <= 0) {
      covered += this.#blockUnits;
      this.#blockUnits = this.#nextBlockUnits;
      const point = 1 + this.#prng.below(this.#blockUnits);
      this.#gap += this.#restUnits + point;
      this.#restUnits = this.#blockUnits - point;
    }
    if (++this.#sampleCount % SAMPLES_PER_SIZE === 0) {
      this.#nextBlockUnits = Math.min(2 * this.#nextBlockUnits, BLOCK_UNITS_MAX);
    }
    return covered / units;
  }
}
