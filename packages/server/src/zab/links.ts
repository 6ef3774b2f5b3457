/**
 * Defines the connections to other members, as Zab sees them. `peer/member/peer-links.ts`
 * implements them.
 */

import type { Id } from '@zabra/protocol';

/** A quorum port connection. Packets are sent in call order, and the stream has no framing. */
export interface PacketLink {
  /** Unique among the links of this process. */
  readonly id: number;
  /** The other end, for logs. */
  readonly remote: string;
  send(type: number, zxid: number, data: Uint8Array | null, auth?: readonly Id[] | null): void;
  /** As `send`, with data = buffer[start, end), copied at once. */
  sendRange(type: number, zxid: number, buffer: Uint8Array, start: number, end: number): void;
  /** Sends COMMIT, or merges it with an unsent commit directly before it into a COMMIT_RANGE. */
  mergeCommit(zxid: number): void;
  /**
   * Writes already encoded packets or part of a snapshot body. The bytes are copied immediately.
   */
  write(buffer: Uint8Array, start: number, end: number): void;
  /** Bytes written but not yet accepted by the network, including those of this turn. */
  readonly unsentBytes: number;
  /** The part of `unsentBytes` that the network was offered in an earlier turn. */
  readonly backedUpBytes: number;
  /** Stops reading and delivering packets, including those in the current chunk. */
  pause(): void;
  /** Resumes reading. Buffered packets may be delivered before this returns. */
  resume(): void;
  /** Closes immediately. Unsent bytes and later writes are discarded. */
  close(reason: string): void;
  /** Closes after all queued bytes have been sent. */
  finish(reason: string): void;
}

/** One connection of the election port. */
export interface ElectionLink {
  readonly id: number;
  readonly remote: string;
  /** For an outgoing connection, the IP address that the host name in `remote` resolved to. */
  readonly dialedAddress?: string | undefined;
  /** Appends a copy of the bytes to this turn's output, which is sent in one write. */
  write(buffer: Uint8Array, start: number, end: number): void;
  readonly unsentBytes: number;
  /** Closes immediately and discards unsent bytes. */
  close(reason: string): void;
  /** Closes after all queued bytes have been sent. */
  finish(reason: string): void;
}
