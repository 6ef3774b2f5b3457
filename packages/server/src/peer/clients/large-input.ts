/**
 * Limits the total memory that large requests use (ADR 33). A request counts towards the limit from
 * the arrival of its first bytes until it is answered. The server reserves memory for the whole
 * frame of a large request before it reads the rest of that request. If the frame is still
 * incomplete after one second, it stops counting until it is complete, so that slow senders cannot
 * block other clients.
 */

import type { ClientConnection } from './client-connection.ts';

/** Smaller frames need no reservation (grant), because one socket read can be this large. */
export const LARGE_FRAME_BYTES = 64 * 1024;
/** A grant stops counting after this time, so that slow senders cannot block other clients. */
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
  /** Connections that are waiting for a grant, in arrival order. */
  readonly #waiting = new Set<ClientConnection>();
  /** The bytes of large requests that were answered while the first connection has waited. */
  #passedBytes = 0;
  readonly #evict: (connection: ClientConnection) => void;

  /** `evict` closes a connection with a stalled frame when such frames use too much memory. */
  constructor(evict: (connection: ClientConnection) => void) {
    this.#evict = evict;
  }

  /** Whether reading of the incoming frame may continue. At least one frame is always admitted. */
  admits(connection: ClientConnection, bytesMax: number, nowMs: number): boolean {
    const { reader, packetsReceived } = connection;
    const bytes = reader.paused ? 0 : reader.heldFrameBytes;
    if (bytes <= LARGE_FRAME_BYTES) return true;
    if (this.#grants.get(connection)?.packetsReceived === packetsReceived) return true;
    this.#waiting.add(connection);
    const [first] = this.#waiting;
    if (first !== connection) return false;
    const usedBytes = this.queuedBytes + this.#grantedBytes(nowMs);
    // Frames that arrive within two reads may need no grant, and could use the whole limit forever.
    // The first waiting connection may therefore use the space that answered requests have freed.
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

  /** Dequeues a connection that has closed or is now waiting for another reason. */
  leaveQueue(connection: ClientConnection): void {
    if (this.#waiting.size > 0) this.#waiting.delete(connection);
  }

  forget(connection: ClientConnection): void {
    this.#waiting.delete(connection);
    this.#grants.delete(connection);
  }

  /** Evicts the oldest first. Paused connections are exempt: they are waiting for the server. */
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
