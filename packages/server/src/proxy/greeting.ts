/**
 * Opens a client's connection: sends its ConnectRequest to one member after another until one
 * answers. The request and the response tell whether that member can move the connection.
 */

import { copyBytes, JuteReader, JuteWriter, readConnectResponse } from '@zabra/protocol';
import { ProxyVersion } from '../peer/api/proxy-frames.ts';
import type { ProxyContext } from './proxy-context.ts';
import type { ProxySocket, SocketOwner } from './proxy-socket.ts';

const LENGTH_BYTES = 4;
/** A ConnectRequest and a ConnectResponse have about 40 bytes. */
const HANDSHAKE_BYTES_MAX = 1024;
const HANDSHAKE_BYTES_MIN = 16;
/** A client with one address gives the whole session timeout to it, so the proxy must move on. */
const DIAL_MS_MAX = 1500;
const ANSWER_MS_MAX = 5000;
/** A member raises a session timeout that is too short. */
const SHARE_MS_MIN = 1000;
/** After the length, the protocol version and the last zxid. */
const TIMEOUT_AT = 16;

export interface Greeted {
  readonly link: ProxySocket;
  readonly member: number;
  /** The session timeout if the member can move the connection, and otherwise 0. */
  readonly timeoutMs: number;
  /** What the client must receive first, and what the member sent after it. */
  readonly response: Uint8Array;
  readonly rest: Uint8Array;
}

/** The size of the handshake frame at the start: 0 if more must arrive, -1 if there is none. */
export function handshakeBytesIn({ view, position }: JuteWriter): number {
  if (position < LENGTH_BYTES) return 0;
  const length = view.getInt32(0);
  if (length < HANDSHAKE_BYTES_MIN || length > HANDSHAKE_BYTES_MAX) return -1;
  return position >= LENGTH_BYTES + length ? LENGTH_BYTES + length : 0;
}

export class Greeting implements SocketOwner {
  readonly #context: ProxyContext;
  readonly #request: Uint8Array;
  readonly #isHandshake: boolean;
  readonly #onOver: (greeted: Greeted | null) => void;
  readonly #received = new JuteWriter(64);
  /** The members that are left to try, in order. */
  readonly #untried: number[];
  /** As in the Java client, each member gets its share of the session timeout. */
  readonly #shareMs: number;
  #link: ProxySocket;
  #member = 0;
  #sinceMs = 0;
  /** Until a member accepts the TCP connection, or the outage has been reported. */
  #mayBeCutOff = true;

  /** Without `isHandshake`, the request is the start of something else, such as `ruok`. */
  constructor(
    context: ProxyContext,
    home: number,
    { request, isHandshake }: { request: Uint8Array; isHandshake: boolean },
    onOver: (greeted: Greeted | null) => void,
  ) {
    const view = new DataView(request.buffer, request.byteOffset);
    if (isHandshake && view.getInt32(LENGTH_BYTES) === 0) {
      view.setInt32(LENGTH_BYTES, ProxyVersion.PROXIED);
    }
    this.#context = context;
    this.#request = request;
    this.#isHandshake = isHandshake;
    this.#onOver = onOver;
    const { length } = context.members;
    const timeoutMs = isHandshake ? view.getInt32(TIMEOUT_AT) : Number.POSITIVE_INFINITY;
    this.#shareMs = Math.max(timeoutMs / length, SHARE_MS_MIN);
    this.#untried = context.suspectsLast(Array.from({ length }, (_, at) => (home + at) % length));
    this.#link = this.#dial();
  }

  #dial(): ProxySocket {
    this.#member = this.#untried.shift() as number;
    const link = this.#context.dial(this.#member);
    link.owner = this;
    link.write(this.#request, 0, this.#request.length);
    this.#received.reset();
    this.#sinceMs = this.#context.nowMs;
    return link;
  }

  onBytes(buffer: Uint8Array, start: number, end: number): void {
    const received = this.#received;
    received.raw(buffer, start, end);
    const bytes = this.#isHandshake ? handshakeBytesIn(received) : -1;
    if (bytes === 0) return;
    this.#context.suspects.delete(this.#member);
    const timeoutMs = bytes > 0 ? this.#readResponse(bytes) : 0;
    const response = copyBytes(received.buffer, 0, Math.max(0, bytes));
    const rest = copyBytes(received.buffer, response.length, received.position);
    this.#onOver({ link: this.#link, member: this.#member, timeoutMs, response, rest });
  }

  #readResponse(bytes: number): number {
    const { buffer, view } = this.#received;
    const response = readConnectResponse(new JuteReader().reset(buffer, LENGTH_BYTES, bytes));
    const canMove = response.protocolVersion === ProxyVersion.PROXIED;
    const name = this.#context.nameOf(this.#member);
    const why = 'it is Apache ZooKeeper or an earlier Zabra, so its stop will disconnect clients';
    this.#context.note(this.#member, canMove ? '' : `Only forwarding to ${name}: ${why}`);
    if (!canMove) return 0;
    view.setInt32(LENGTH_BYTES, 0);
    return Math.max(0, response.timeoutMs);
  }

  onClosed(reason: string): void {
    const context = this.#context;
    this.cancel();
    this.#onFailed();
    // A member rightly closes a connection that sends neither a handshake nor a command.
    if (this.#isHandshake || !this.#link.isDialed) {
      context.note(this.#member, `Cannot connect to ${context.nameOf(this.#member)}: ${reason}`);
      context.suspects.add(this.#member);
    }
    if (this.#untried.length === 0) this.#onOver(null);
    else this.#link = this.#dial();
  }

  /** The last member gets as much time as the client allows. */
  tick(): void {
    const msMax = Math.min(this.#link.isDialed ? ANSWER_MS_MAX : DIAL_MS_MAX, this.#shareMs);
    if (this.#context.nowMs - this.#sinceMs <= msMax) return;
    if (this.#untried.length > 0) this.onClosed('it does not answer');
    else this.#onFailed();
  }

  #onFailed(): void {
    if (this.#link.isDialed) this.#mayBeCutOff = false;
    if (!this.#mayBeCutOff || this.#untried.length > 0) return;
    this.#mayBeCutOff = false;
    this.#context.isCutOff = true;
  }

  cancel(): void {
    this.#link.abort();
  }
}
