/**
 * OpRequest: a client request as it is passed to an operation such as create or getData. The
 * request's body is not copied out of the network receive buffer, so the operation must not keep a
 * reference to the body after it returns.
 */

import type { Id } from '@zabra/protocol';

export interface OpRequest {
  /** The client's session id as two int32; both are 0 for the server's own requests. */
  readonly sessionHi: number;
  readonly sessionLo: number;
  /** The client's xid. With the session, it identifies the request when its transaction commits. */
  readonly cxid: number;
  /** One of `OpCode`. */
  readonly opcode: number;
  /** The body after the request header is buffer[start, end). */
  readonly buffer: Uint8Array;
  readonly start: number;
  readonly end: number;
  /** The connection's identities when the request arrived. */
  readonly identities: readonly Id[];
}

/** The current request. Each server has one such object, which is reused for each frame. */
export class CurrentRequest implements OpRequest {
  sessionHi = 0;
  sessionLo = 0;
  cxid = 0;
  opcode = 0;
  buffer: Uint8Array = new Uint8Array(0);
  start = 0;
  end = 0;
  identities: readonly Id[] = [];

  set(
    sessionHi: number,
    sessionLo: number,
    cxid: number,
    opcode: number,
    buffer: Uint8Array,
    start: number,
    end: number,
    identities: readonly Id[],
  ): this {
    this.sessionHi = sessionHi;
    this.sessionLo = sessionLo;
    this.cxid = cxid;
    this.opcode = opcode;
    this.buffer = buffer;
    this.start = start;
    this.end = end;
    this.identities = identities;
    return this;
  }
}
