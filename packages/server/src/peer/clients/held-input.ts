/** Estimates the total memory used by client input that has been read but not yet processed. */

import type { ClientConnection } from './client-connection.ts';
import { LARGE_FRAME_BYTES } from './large-input.ts';

export class HeldInput {
  readonly #bytesOf = new Map<ClientConnection, number>();
  /** An upper bound, because connections do not report when their input is processed. */
  #bytes = 0;

  /** Call this after a read that left input in the connection's buffer. */
  onHeld(connection: ClientConnection): void {
    const { bytesHeld, heldFrameBytes } = connection.reader;
    // The buffer may already have room for the rest of the frame.
    const reserved = bytesHeld === 0 ? 0 : Math.min(heldFrameBytes, LARGE_FRAME_BYTES);
    this.#set(connection, Math.max(bytesHeld, reserved));
  }

  forget(connection: ClientConnection): void {
    this.#set(connection, 0);
  }

  exceeds(bytesMax: number): boolean {
    if (this.#bytes <= bytesMax) return false;
    for (const connection of this.#bytesOf.keys()) this.onHeld(connection);
    return this.#bytes > bytesMax;
  }

  #set(connection: ClientConnection, bytes: number): void {
    this.#bytes += bytes - (this.#bytesOf.get(connection) ?? 0);
    if (bytes === 0) this.#bytesOf.delete(connection);
    else this.#bytesOf.set(connection, bytes);
  }
}
