/**
 * AddressRace connects to a host that has several addresses (RFC 8305, "Happy Eyeballs"). It tries
 * the addresses one after another, with a short delay. Earlier attempts keep running, and the first
 * socket that connects is used.
 *
 * This class does not use Node's `autoSelectFamily`. That option limits each attempt except the
 * last to 250 ms, which is too short on slow networks.
 */

import type { LookupAddress } from 'node:dns';
import type { Socket } from 'node:net';

/** Delay before the next address is also tried, in ms (RFC 8305, section 5). */
const ATTEMPT_DELAY_MS = 250;

/** Receives the connected socket, or null and the reason for the failure. */
export type OnDialed = (socket: Socket | null, reason: string) => void;

export class AddressRace {
  readonly #addresses: LookupAddress[];
  readonly #delayMs: number;
  readonly #open: (address: string) => Socket;
  readonly #onEnd: OnDialed;
  readonly #runners = new Set<Socket>();
  readonly #failures: string[] = [];
  #timer: NodeJS.Timeout | undefined;

  /**
   * @param withinMs the total time limit; every address gets at least half of it
   * @param open starts a connection attempt
   */
  constructor(
    addresses: readonly LookupAddress[],
    withinMs: number,
    open: (address: string) => Socket,
    onEnd: OnDialed,
  ) {
    this.#addresses = [...addresses];
    this.#delayMs = Math.min(ATTEMPT_DELAY_MS, withinMs / (2 * addresses.length));
    this.#open = open;
    this.#onEnd = onEnd;
    this.#startNext();
  }

  /** Cancels all attempts without calling the callback. */
  cancel(): void {
    clearTimeout(this.#timer);
    for (const runner of this.#runners) runner.destroy();
    this.#runners.clear();
  }

  #startNext(): void {
    clearTimeout(this.#timer);
    const next = this.#addresses.shift();
    if (next === undefined) return;
    const runner = this.#open(next.address);
    this.#runners.add(runner);
    runner.once('connect', () => this.#onArrived(runner));
    // This listener is never removed, so that a late socket error is still handled.
    runner.on('error', (error) => this.#onFailed(runner, error.message));
    if (this.#addresses.length > 0) {
      this.#timer = setTimeout(() => this.#startNext(), this.#delayMs);
    }
  }

  #onArrived(winner: Socket): void {
    if (!this.#runners.delete(winner)) return;
    this.cancel();
    this.#onEnd(winner, '');
  }

  #onFailed(runner: Socket, reason: string): void {
    if (!this.#runners.delete(runner)) return;
    this.#failures.push(reason);
    this.#startNext();
    if (this.#runners.size === 0) this.#onEnd(null, this.#failures.join(', '));
  }
}
