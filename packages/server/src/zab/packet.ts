/**
 * Defines the form in which quorum packets and forwarded requests are passed to the leader and
 * learner roles. A packet or request is valid only during the call that receives it, because its
 * buffer belongs to the connection.
 */

import type { Id, JuteReader } from '@zabra/protocol';

/** A quorum packet. Its data is buffer[start, end); both offsets are -1 for null data. */
export interface Packet {
  readonly type: number;
  readonly zxid: number;
  readonly buffer: Uint8Array;
  readonly start: number;
  readonly end: number;
  readonly auth: readonly Id[] | null;
}

/** Positions the reader at the packet's data. Null data is read as empty. */
export function readData(r: JuteReader, { buffer, start, end }: Packet): JuteReader {
  return r.reset(buffer, Math.max(start, 0), Math.max(end, 0));
}

/**
 * A client request in flight from a learner to the leader, with its body in buffer[start, end). It
 * has the same fields as `OpRequest` in `ops`, which this module does not import.
 */
export interface ForwardedRequest {
  readonly sessionHi: number;
  readonly sessionLo: number;
  readonly cxid: number;
  readonly opcode: number;
  readonly buffer: Uint8Array;
  readonly start: number;
  readonly end: number;
  readonly identities: readonly Id[];
}
