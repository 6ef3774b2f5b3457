/**
 * Limits the total memory that large requests use (ADR 33). A request counts towards the limit from
 * the arrival of its first bytes until it is answered. The server reserves memory for the whole
 * frame of a large request before it reads the rest of that request.
 */

import type { ClientConnection } from './client-connection.ts';

/** A smaller frame needs no grant: one read of a socket may hold as much. */
export const LARGE_FRAME_BYTES = 64 * 1024;
/** After this a grant no longer counts, so that slow senders cannot keep all others out. */
const GRANT_MS = 1000;

interface Grant {
  readonly bytes: number;
  readonly untilMs: number;
  /** The connection's packet count, which identifies the frame. */
  readonly packetsReceived: number;
}

export class LargeInput {
  /** Total size of large requests that are complete but unanswered. */
  queuedBytes = 0;
  readonly #grants = new Map<ClientConnection, Grant>();
  /** In the order of their arrival. */
  readonly #waiting = new Set<ClientConnection>();
  /** The bytes of large requests that were answered while the first connection has waited. */
  #passedBytes = 0;
  readonly #evict: (connection: ClientConnection) => void;

  /** `evict` closes a connection whose frame has stalled, when such frames take too much. */
  constructor(evict: (connection: ClientConnection) => void) {
    this.#evict = evict;
  }

  /** Whether more of the frame that is arriving may be read. One frame always may. */
  admits(connection: ClientConnection, bytesMax: number, nowMs: number): boolean {
    const { reader, packetsReceived } = connection;
    const bytes = reader.paused ? 0 : reader.heldFrameBytes;
    if (bytes <= LARGE_FRAME_BYTES) return true;
    if (this.#grants.get(connection)?.packetsReceived === packetsReceived) return true;
    this.#waiting.add(connection);
    const [first] = this.#waiting;
    if (first !== connection) return false;
    const usedBytes = this.queuedBytes + this.#grantedBytes(nowMs);
    // A frame that arrives within two reads may need no grant, and such frames could use all the
    // room indefinitely. The first connection therefore takes the place of answered requests.
    if (usedBytes > 0 && usedBytes + bytes > bytesMax && this.#passedBytes < bytes) return false;
    this.#passedBytes = 0;
    this.#waiting.delete(connection);
    this.#grants.delete(connection);
    this.#evictStalled(bytesMax, nowMs);
    this.#grants.set(connection, { bytes, untilMs: nowMs + GRANT_MS, packetsReceived });
    return true;
  }

  onAnswered(frameBytes: number): void {
    this.queuedBytes -= frameBytes;
    this.#passedBytes = this.#waiting.size > 0 ? this.#passedBytes + frameBytes : 0;
  }

  /** It waits for another reason now, or is gone. */
  leaveQueue(connection: ClientConnection): void {
    if (this.#waiting.size > 0) this.#waiting.delete(connection);
  }

  forget(connection: ClientConnection): void {
    this.#waiting.delete(connection);
    this.#grants.delete(connection);
  }

  /** The oldest first. A paused connection waits for us, not for its client. */
  #evictStalled(bytesMax: number, nowMs: number): void {
    const stalled = [...this.#grants].filter(
      ([{ reader }, { untilMs }]) => nowMs >= untilMs && !reader.paused,
    );
    let total = stalled.reduce((sum, [, { bytes }]) => sum + bytes, 0);
    for (const [connection, { bytes }] of stalled.slice(0, -1)) {
      if (total <= bytesMax) return;
      total -= bytes;
      this.#grants.delete(connection);
      this.#evict(connection);
    }
  }

  #grantedBytes(nowMs: number): number {
    let total = 0;
    for (const [connection, { bytes, untilMs, packetsReceived }] of this.#grants) {
      if (connection.packetsReceived !== packetsReceived) this.#grants.delete(connection);
      else if (nowMs < untilMs) total += bytes;
    }
    return total;
  }
}
