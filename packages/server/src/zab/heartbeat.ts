/**
 * Detects the failure of a leader or learner before syncLimit expires. A Zabra server considers
 * another Zabra server failed when their connection is silent for too long. Both servers must opt
 * in: the leader adds a field to its PING, and the learner adds the field to its reply. Apache
 * servers never add the field and keep the usual timeouts.
 *
 *   data of a PING    = int floorMs, int unheardMs    (an Apache leader sends null instead)
 *   data of its reply = list of active sessions, int floorMs
 *
 * - `floorMs` is the minimum time that the receiver must wait before it declares the sender dead.
 * The sender sets it to twice the expected length of its own stalls (`MemberPace.floorMs`).
 * - `unheardMs` is how long ago the leader last heard from the learner (ADR 40). From protocol
 * version 7 on (`declaration.ts`), a leader always sends this field. If that leader has not opted
 * in, it sets `floorMs` to -1.
 * - Time during which the receiver itself was stalled does not count as silence, because packets
 * may be waiting to be read.
 * - Before a server blocks its event loop for a long time, it sends an extra PING with `floorMs`
 * set to syncLimit (ADR 34).
 */

import type { MemberPace } from './member-pace.ts';

export const FLOOR_BYTES = 4;
/** The delay between the end of a silence and the turn that notices it, in ms. */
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
