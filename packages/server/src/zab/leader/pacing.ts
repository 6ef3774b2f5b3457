/**
 * Keeps a quorum from leaving a healthy voter behind in a burst of large writes (ADR 49). A voter
 * that lags by more than its queue holds must synchronize again, which disconnects its clients.
 *
 * The leader sets a mark after each half queue of commits, and waits until the voters have
 * acknowledged the previous mark. A mark holds for one tick. A voter that misses one is too slow
 * for the ensemble, and nobody waits for it until it has caught up.
 */

import { sizeOf } from '../committed-log.ts';
import type { Proposal } from '../proposal.ts';
import type { LeaderHost } from '../zab-host.ts';
import type { LearnerHandler } from './learner-handler.ts';

export class Pacing {
  readonly #host: Pick<LeaderHost, 'limits' | 'nowMs'>;
  readonly #handlers: ReadonlyMap<number, LearnerHandler>;
  #lastCommitted = 0;
  #bytesSinceMark = 0;
  #mark = { zxid: -1, previousZxid: -1, untilMs: 0 };

  constructor(
    host: Pick<LeaderHost, 'limits' | 'nowMs'>,
    handlers: ReadonlyMap<number, LearnerHandler>,
  ) {
    this.#host = host;
    this.#handlers = handlers;
  }

  onCommitted(proposal: Proposal): void {
    this.#lastCommitted = proposal.zxid;
    this.#bytesSinceMark += sizeOf(proposal);
  }

  /** Whether the next commit must wait. */
  mustWait(): boolean {
    const { limits } = this.#host;
    const queueBytes = Math.min(limits.queueBytesMax, limits.queueRoomBytes());
    if (this.#bytesSinceMark < queueBytes / 2) return false;
    const now = this.#host.nowMs();
    const { zxid, previousZxid, untilMs } = this.#mark;
    for (const { state, isObserver, ackedZxid } of this.#handlers.values()) {
      const isDue = state === 'broadcast' && !isObserver && ackedZxid >= previousZxid;
      if (isDue && ackedZxid < zxid && now < untilMs) return true;
    }
    this.#mark = {
      zxid: this.#lastCommitted,
      previousZxid: zxid,
      untilMs: now + limits.tickTimeMs,
    };
    this.#bytesSinceMark = 0;
    return false;
  }
}
