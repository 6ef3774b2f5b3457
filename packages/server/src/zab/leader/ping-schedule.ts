/**
 * Decides when a leader sends PINGs and when it checks that it still has a quorum
 * (quorum-protocol.md 9 and 18). The quorum is checked once per tick. Apache learners get a PING
 * twice per tick. Zabra learners may get PINGs more often, so that failures are detected sooner
 * (`heartbeat.ts`).
 */

import { JuteWriter } from '@zabra/protocol';
import { Since } from '../declaration.ts';
import { FLOOR_BYTES } from '../heartbeat.ts';
import type { ZabHost } from '../zab-host.ts';
import type { LearnerHandler } from './learner-handler.ts';

type PulseHost = Pick<ZabHost, 'limits' | 'pace' | 'nowMs'>;

export class PingSchedule {
  readonly #host: PulseHost;
  readonly #data = new JuteWriter(2 * FLOOR_BYTES);
  #nextMs = 0;
  #nextFastMs = 0;
  #isFullTick = false;

  constructor(host: PulseHost) {
    this.#host = host;
  }

  /** Makes the next PINGs due immediately. */
  restart(): void {
    this.#nextMs = this.#host.nowMs();
    this.#nextFastMs = this.#nextMs;
  }

  /** Sends the PINGs that are due. Returns true on a tick boundary. */
  beat(handlers: Iterable<LearnerHandler>, lastProposed: number): boolean {
    const { limits, pace } = this.#host;
    const now = this.#host.nowMs();
    const isDue = now >= this.#nextMs;
    const isFast = pace.detectionMs > 0;
    const isFastDue = isFast && now >= this.#nextFastMs;
    if (!isDue && !isFastDue) return false;
    if (isDue) this.#nextMs = now + limits.tickTimeMs / 2;
    if (isFastDue) this.#nextFastMs = now + Math.min(pace.pingMs, limits.tickTimeMs / 2);
    for (const handler of handlers) {
      const isAgreed = isFast && handler.has(Since.FAST_DETECTION);
      if (!(isAgreed ? isFastDue : isDue)) continue;
      handler.ping(lastProposed, this.#dataFor(handler, isAgreed ? pace.floorMs : -1));
    }
    if (isDue) this.#isFullTick = !this.#isFullTick;
    return isDue && this.#isFullTick;
  }

  /** Sends the current `floorMs` to Zabra members in an extra PING. */
  announce(handlers: Iterable<LearnerHandler>, lastProposed: number): void {
    for (const handler of handlers) {
      if (!handler.has(Since.FAST_DETECTION)) continue;
      handler.ping(lastProposed, this.#dataFor(handler, this.#host.pace.floorMs));
    }
  }

  #dataFor(handler: LearnerHandler, floorMs: number): Uint8Array | null {
    const hasUnheard = handler.has(Since.MOVE_RECORDS);
    if (floorMs < 0 && !hasUnheard) return null;
    this.#data.reset();
    this.#data.int(floorMs);
    if (hasUnheard) this.#data.int(Math.ceil(this.#host.nowMs() - handler.lastPacketMs));
    return this.#data.toBytes();
  }
}
