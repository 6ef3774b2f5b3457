/**
 * Limits the rate at which sessions connect (client-protocol.md 17; ZooKeeper's `BlueThrottle`).
 * The throttle uses a token bucket, and can also drop connections at random. The drop probability
 * is adjusted at most once per configured interval: up if the bucket is empty, and down if it is
 * nearly full. This is the BLUE algorithm (Feng, Kandlur, Saha, Shin: "Stochastic Fair Blue",
 * 2001).
 *
 * Invariant: 0 <= tokens <= tokensMax and 0 <= dropProbability <= 1.
 */

import type { Prng } from '@zabra/protocol';
import type { ConnectionThrottleConfig } from '../api/throttle-config.ts';

const UINT32_SPAN = 0x100000000;

export class ConnectionThrottle {
  readonly #config: ConnectionThrottleConfig;
  readonly #prng: Prng;
  readonly #tokensMax: number;
  readonly #fillTokens: number;
  #tokens: number;
  #filledMs: number;
  #dropProbability = 0;
  #frozenMs: number;

  /** The bucket begins full. */
  constructor(config: ConnectionThrottleConfig, prng: Prng, nowMs: number) {
    const factor = config.isWeighted ? config.newWeight : 1;
    this.#config = config;
    this.#prng = prng;
    this.#tokensMax = config.tokensMax * factor;
    this.#fillTokens = config.fillTokens * factor;
    this.#tokens = this.#tokensMax;
    this.#filledMs = nowMs;
    this.#frozenMs = nowMs;
  }

  /** The number of tokens needed to fill the bucket. */
  get deficit(): number {
    return this.#tokensMax - this.#tokens;
  }

  get dropProbability(): number {
    return this.#dropProbability;
  }

  /** Takes the tokens for a new global, new local or renewed session; false if it is refused. */
  admits(kind: 'new' | 'local' | 'renew', nowMs: number): boolean {
    const { isWeighted, freezeMs } = this.#config;
    this.#fill(nowMs);
    if (freezeMs >= 0) {
      this.#adjust(nowMs);
      if (this.#prng.uint32() / UINT32_SPAN < this.#dropProbability) return false;
    }
    const wanted = isWeighted ? this.#config[`${kind}Weight`] : 1;
    if (this.#tokens < wanted) return false;
    this.#tokens -= wanted;
    return true;
  }

  #fill(nowMs: number): void {
    const { fillMs } = this.#config;
    const fills = Math.floor((nowMs - this.#filledMs) / fillMs);
    if (fills <= 0) return;
    this.#filledMs += fills * fillMs;
    this.#tokens = Math.min(this.#tokensMax, this.#tokens + fills * this.#fillTokens);
  }

  #adjust(nowMs: number): void {
    const { freezeMs, dropIncrease, dropDecrease, decreaseRatio } = this.#config;
    if (nowMs - this.#frozenMs <= freezeMs) return;
    this.#frozenMs = nowMs;
    let probability = this.#dropProbability;
    if (this.#tokens === 0) probability += dropIncrease;
    else if (this.deficit <= Math.round(this.#tokensMax * decreaseRatio)) {
      probability -= dropDecrease;
    }
    this.#dropProbability = Math.min(1, Math.max(0, probability));
  }
}
