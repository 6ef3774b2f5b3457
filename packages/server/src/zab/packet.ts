/**
 * Quorum packets and forwarded requests as they are passed to the roles. Each is valid only during
 * the call, because its buffer belongs to the connection.
 */

import type { Id, JuteReader } from '@zabra/protocol';

/** One quorum packet; its data is buffer[start, end), both -1 when that is null. */
export interface Packet {
  readonly type: number;
  readonly zxid: number;
  readonly buffer: Uint8Array;
  readonly start: number;
  readonly end: number;
  readonly auth: readonly Id[] | null;
}

/** The cursor at the packet's data, which is empty when that is null. */
export function readData(r: JuteReader, { buffer, start, end }: Packet): JuteReader {
  return r.reset(buffer, Math.max(start, 0), Math.max(end, 0));
}

/**
 * A client's request in flight from a learner to the leader: its body is buffer[start, end). It has
 * the shape of the `OpRequest` of `ops`, a module that this one does not know.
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
