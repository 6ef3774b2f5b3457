/**
 * Detects a failed leader or learner without waiting for syncLimit, by closing a silent connection
 * after a shorter timeout. Time during which this server itself was stalled does not count.
 *
 * Zabra adds two fields to the PING packets for this purpose. Connections to Apache servers, which
 * do not send the fields, still use syncLimit.
 * - `floorMs` is the minimum timeout that the sender asks for, normally twice as long as it expects
 *   to stall. Before a long blocking operation, the sender raises it to syncLimit in an extra PING
 *   (ADR 34). A leader sends -1 to disable the shorter timeout.
 * - `unheardMs` is how long ago the leader last heard from the learner (ADR 40). It is sent in
 *   version 7 and later of Zabra's protocol (`declaration.ts`).
 *
 *   leader's PING    = int floorMs, int unheardMs
 *   learner's reply  = list of active sessions, int floorMs
 */

import type { MemberPace } from './member-pace.ts';

export const FLOOR_BYTES = 4;
/** The delay between the timeout and the turn that detects it, in ms. */
const NOTICE_MS = 40;

export class Heartbeat {
  /** On a learner, the last time at which the leader is known to have heard it. */
  heardByPeerMs = 0;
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
