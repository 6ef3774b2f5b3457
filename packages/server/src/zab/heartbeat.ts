/**
 * Heartbeat: tracks the last activity on a connection between two Zabra members, and decides when
 * silence means that the peer has failed. Both ends must opt in to fast failure detection. The
 * leader opts in by adding data to its PINGs. The learner opts in by adding data to its reply,
 * after the touch table (the list of active sessions). Apache members do neither, and keep Apache's
 * timeouts.
 *
 *   data of a PING = int floorMs          (Apache's: null)
 *   data of its answer = touch table, int floorMs
 *
 * `floorMs` is the shortest timeout that the receiver may apply to the sender
 * (`MemberPace.floorMs`). The sender's pauses may last half that long. Local pauses do not count as
 * silence, because packets that arrived meanwhile have not been read yet. If either end is about to
 * block its event loop for a long time, it first sends an extra PING with `floorMs` set to
 * syncLimit (ADR 34).
 */

import type { MemberPace } from './member-pace.ts';

export const FLOOR_BYTES = 4;
/** The delay between the end of a silence and the turn that notices it, in ms. */
const NOTICE_MS = 40;

export class Heartbeat {
  #heardMs: number;
  /** The peer's `floorMs`; -1 until the peer has opted in. */
  #peerFloorMs = -1;

  constructor(nowMs: number) {
    this.#heardMs = nowMs;
  }

  get isAgreed(): boolean {
    return this.#peerFloorMs >= 0;
  }

  onHeard(nowMs: number): void {
    this.#heardMs = nowMs;
  }

  /** Called when the peer reports how long its own pauses may be. */
  onAgreed(peerFloorMs: number): void {
    this.#peerFloorMs = Math.max(0, peerFloorMs);
  }

  /** Call once per turn. Returns how long the peer has been silent if that is too long, or 0. */
  tooLongMs(pace: MemberPace, nowMs: number): number {
    if (this.#peerFloorMs < 0 || pace.detectionMs === 0) return 0;
    this.#heardMs = Math.min(nowMs, this.#heardMs + pace.lagMs);
    const silentMs = nowMs - this.#heardMs;
    const wantedMs = pace.detectionMs - NOTICE_MS;
    return silentMs > Math.max(wantedMs, pace.floorMs, this.#peerFloorMs) ? silentMs : 0;
  }
}
