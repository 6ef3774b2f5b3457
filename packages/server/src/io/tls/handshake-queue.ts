/**
 * Schedules TLS handshakes, so that a burst of connections cannot block the event loop (ADR 34).
 * A handshake has two steps that each take milliseconds: answering the peer's first message, and
 * checking its certificate. The queue runs these steps in short slices, and peer addresses take
 * turns.
 *
 * OpenSSL processes the messages between the two steps as soon as they arrive. To bound that work
 * and its memory, the queue also limits the number of active handshakes.
 */

import process from 'node:process';

/** An address without an active handshake is exempt, so that stalled peers cannot block it. */
export const ACTIVE_MAX = 128;
/** Slightly more than the default of `maxClientCnxns`. */
export const ACTIVE_PER_HOST_MAX = 64;
const SLICE_MS_MAX = 50;

export interface HandshakePace {
  /** A slice lasts as long as the other work since the previous slice, but at least this long. */
  readonly sliceMsMin: number;
  readonly pauseMs: number;
}

/** Node accepts one connection per loop iteration, so the loop must spin between slices. */
const BESIDE_LISTENER: HandshakePace = { sliceMsMin: 4, pauseMs: 1 };
/** A loop that accepts no connections can serve its clients after every step. */
export const WITHOUT_LISTENER: HandshakePace = { sliceMsMin: 0.1, pauseMs: 0 };

type Step = () => void;

interface Host<Key> {
  /** Handshakes that have not started, oldest first. */
  readonly waiting: Map<Key, Step>;
  readonly active: Set<Key>;
}

export class HandshakeQueue<Key> {
  /** By address; the one whose turn is next comes first. */
  readonly #hosts = new Map<string, Host<Key>>();
  /** Active handshakes whose last step can run. They go before all waiting ones. */
  readonly #finishing = new Map<Key, Step>();
  #activeCount = 0;
  #isScheduled = false;
  readonly #pace: HandshakePace;

  constructor(pace = BESIDE_LISTENER) {
    this.#pace = pace;
  }

  /** Queues the first step. The handshake is active from that step until `remove`. */
  start(address: string, key: Key, step: Step): void {
    const host: Host<Key> = this.#hosts.get(address) ?? {
      waiting: new Map(),
      active: new Set(),
    };
    this.#hosts.set(address, host);
    host.waiting.set(key, step);
    this.#schedule();
  }

  /** Queues the last step of an active handshake. */
  finish(key: Key, step: Step): void {
    this.#finishing.set(key, step);
    this.#schedule();
  }

  /** Call when a handshake has ended for any reason. Cancels its queued step. */
  remove(address: string, key: Key): void {
    const host = this.#hosts.get(address);
    if (host === undefined) return;
    host.waiting.delete(key);
    this.#finishing.delete(key);
    if (host.active.delete(key)) this.#activeCount--;
    if (host.waiting.size + host.active.size === 0) this.#hosts.delete(address);
    this.#schedule();
  }

  /** The oldest entry of the longest queue, if that is over twice as long as this address's. */
  surplusFor(address: string): Key | undefined {
    let length = 2 * (this.#hosts.get(address)?.waiting.size ?? 0) + 1;
    let surplus: Key | undefined;
    for (const { waiting } of this.#hosts.values()) {
      if (waiting.size <= length) continue;
      length = waiting.size;
      [surplus] = waiting.keys();
    }
    return surplus;
  }

  #schedule(): void {
    if (this.#isScheduled || this.#hosts.size === 0) return;
    this.#isScheduled = true;
    const { sliceMsMin, pauseMs } = this.#pace;
    const sinceMs = performance.now();
    const runSlice = (): void => {
      const nowMs = performance.now();
      this.#run(nowMs + Math.min(Math.max(nowMs - sinceMs, sliceMsMin), SLICE_MS_MAX));
    };
    // A timer alone can expire before the loop has polled for input.
    if (pauseMs > 0) setTimeout(() => setImmediate(runSlice), pauseMs);
    else setImmediate(runSlice);
  }

  #run(untilMs: number): void {
    const isOver = performance.now() >= untilMs;
    const step = isOver ? undefined : this.#next();
    if (step === undefined) {
      this.#isScheduled = false;
      if (isOver) this.#schedule();
      return;
    }
    step();
    // Node processes the peer's first message in the next tick, which must count for this slice.
    process.nextTick(() => this.#run(untilMs));
  }

  #next(): Step | undefined {
    const [finishing] = this.#finishing;
    if (finishing !== undefined) {
      this.#finishing.delete(finishing[0]);
      return finishing[1];
    }
    const activeMax = this.#activeCount < ACTIVE_MAX ? ACTIVE_PER_HOST_MAX : 1;
    for (const [address, host] of this.#hosts) {
      const [first] = host.waiting;
      if (first === undefined || host.active.size >= activeMax) continue;
      const [key, step] = first;
      host.waiting.delete(key);
      host.active.add(key);
      this.#activeCount++;
      this.#hosts.delete(address);
      this.#hosts.set(address, host);
      return step;
    }
    return undefined;
  }
}
