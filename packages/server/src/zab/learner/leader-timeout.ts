/**
 * Detects that a learner's leader has been silent for too long (quorum-protocol.md 18 and 19). The
 * timeout is initLimit until the learner has acknowledged NEWLEADER, and syncLimit after that. Once
 * the learner serves clients, the shorter `zabra.failureDetectionMs` applies if the leader supports
 * it.
 */

import { Heartbeat } from '../heartbeat.ts';
import type { LearnerHost } from '../zab-host.ts';
import { isSynchronised, type LearnerStep } from './learner-step.ts';

export class LeaderTimeout {
  readonly #host: LearnerHost;
  #heartbeat: Heartbeat;
  #heardMs: number;

  constructor(host: LearnerHost) {
    this.#host = host;
    this.#heartbeat = new Heartbeat(host.nowMs());
    this.#heardMs = host.nowMs();
  }

  /** The heartbeat of the current connection. */
  get heartbeat(): Heartbeat {
    return this.#heartbeat;
  }

  /** Resets fast failure detection for a new connection. */
  onConnected(): void {
    this.#heartbeat = new Heartbeat(this.#host.nowMs());
    this.onHeard();
  }

  onHeard(): void {
    this.#heardMs = this.#host.nowMs();
    this.#heartbeat.onHeard(this.#heardMs);
  }

  /** How long ago the leader was last heard. */
  get silentMs(): number {
    return this.#host.nowMs() - this.#heardMs;
  }

  /** Call once per turn. Returns why the leader must be abandoned, or null. */
  lateness(step: LearnerStep): string | null {
    const { limits, pace } = this.#host;
    const ticks = isSynchronised(step) ? limits.syncLimitTicks : limits.initLimitTicks;
    const { silentMs } = this;
    if (silentMs > ticks * limits.tickTimeMs) {
      const setting = isSynchronised(step) ? 'syncLimit' : 'initLimit';
      return `the leader was silent for ${silentMs} ms (${setting})`;
    }
    if (step !== 'serving') return null;
    const tooLongMs = this.#heartbeat.tooLongMs(pace, this.#host.nowMs());
    if (tooLongMs === 0) return null;
    pace.silenceCount++;
    return `the leader sent nothing for ${tooLongMs} ms (zabra.failureDetectionMs)`;
  }
}
