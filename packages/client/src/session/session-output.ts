/**
 * SessionOutput encodes the session's outgoing frames into one buffer. The code that owns the
 * socket empties this buffer once per turn of the event loop. SessionOutput also records when the
 * last frame was written. The session state machine decides what to send and when.
 */

import {
  type ConnectRequest,
  type JuteWriter,
  OpCode,
  writeConnectRequest,
  Xid,
} from '@zabra/protocol';
import type { Chroot } from './chroot.ts';
import type { Request } from './request.ts';
import { Misfit } from './request-writer.ts';
import type { SessionLease } from './session-lease.ts';
import type { Auth } from './session-ready.ts';

const LENGTH_BYTES = 4;

export class SessionOutput {
  /** When the last frame was written. */
  lastSentMs = 0;
  readonly #lease: SessionLease;
  readonly #bytes: JuteWriter;
  readonly #chroot: Chroot;
  readonly #requestBytesMax: number;

  constructor(bytes: JuteWriter, chroot: Chroot, requestBytesMax: number, lease: SessionLease) {
    this.#bytes = bytes;
    this.#lease = lease;
    this.#chroot = chroot;
    this.#requestBytesMax = requestBytesMax;
  }

  connect(request: ConnectRequest, nowMs: number): void {
    const start = this.#bytes.reserve(LENGTH_BYTES);
    writeConnectRequest(this.#bytes, request);
    this.#end(start, nowMs);
  }

  /** Returns false, writes nothing and sets `fault` if the frame would be too long. */
  request(request: Request, xid: number, nowMs: number): boolean {
    const start = this.#bytes.reserve(LENGTH_BYTES);
    this.#bytes.int(xid);
    this.#bytes.int(request.op);
    try {
      request.writeBody(this.#bytes, this.#chroot);
    } catch (error) {
      // A partial frame would break the connection for all other requests.
      request.fault = faultOf(request, error);
      this.#bytes.reset(start);
      return false;
    }
    const length = this.#bytes.position - start - LENGTH_BYTES;
    if (length > this.#requestBytesMax) {
      const limit = `${this.#requestBytesMax} (requestBytesMax)`;
      request.fault = `the request has ${length} bytes, the limit is ${limit}`;
      this.#bytes.reset(start);
      return false;
    }
    request.xid = xid;
    this.#end(start, nowMs);
    return true;
  }

  auth(auth: Auth, nowMs: number): void {
    const start = this.#bytes.reserve(LENGTH_BYTES);
    this.#bytes.int(Xid.AUTH);
    this.#bytes.int(OpCode.auth);
    this.#bytes.int(0);
    this.#bytes.string(auth.scheme);
    this.#bytes.bytes(auth.auth);
    this.#end(start, nowMs);
  }

  ping(nowMs: number): void {
    const start = this.#bytes.reserve(LENGTH_BYTES);
    this.#bytes.int(Xid.PING);
    this.#bytes.int(OpCode.ping);
    this.#end(start, nowMs);
  }

  #end(start: number, nowMs: number): void {
    this.#bytes.patchInt(start, this.#bytes.position - start - LENGTH_BYTES);
    this.lastSentMs = nowMs;
    this.#lease.onSent(nowMs);
  }
}

/** Describes why a request cannot be written, naming the field if possible. */
function faultOf(request: Request, error: unknown): string {
  if (!(error instanceof Misfit)) {
    return `the request cannot be written: ${(error as Error).message}`;
  }
  const field = Object.entries(request).find(([, value]) => Object.is(value, error.value));
  return field === undefined ? error.message : error.faultOf(field[0]);
}
