/**
 * SessionInput decodes the bytes from a server: first the connect response, then replies, watch
 * events and authentication replies. It reports each message, or a malformed frame, to the session
 * state machine. See client-protocol.md 2 and 18.
 */

import {
  assert,
  type ConnectResponse,
  ErrorCode,
  errorName,
  FrameReader,
  JuteReader,
  readConnectResponse,
  Xid,
} from '@zabra/protocol';
import { isBytes } from './value-rules.ts';

export interface SessionAnswers {
  /** Called first for every frame that answers a frame from the client. */
  onAnswered(): void;
  onConnectResponse(response: ConnectResponse): void;
  /** The reader is positioned at the body of the event. */
  onEvent(r: JuteReader, zxid: number): void;
  onAuthReply(code: number): void;
  /** The reader is positioned at the body of the reply, if it has one. */
  onReply(r: JuteReader, xid: number, zxid: number, code: number): void;
  /** The connection is unusable, for the given reason. */
  onFault(reason: string): void;
}

export class SessionInput {
  readonly #answers: SessionAnswers;
  readonly #replyBytesMax: number;
  readonly #reader: JuteReader;
  #frames: FrameReader;
  #isOpen = false;
  #hasConnectResponse = false;

  constructor(replyBytesMax: number, answers: SessionAnswers) {
    this.#answers = answers;
    this.#replyBytesMax = replyBytesMax;
    this.#reader = new JuteReader(replyBytesMax);
    this.#frames = this.#makeFrames();
  }

  /** Resets all state for a new connection. */
  open(): void {
    this.#frames = this.#makeFrames();
    this.#isOpen = true;
    this.#hasConnectResponse = false;
  }

  /** Ignores all further input from the connection. */
  close(): void {
    this.#isOpen = false;
  }

  /** Copies any bytes that it still needs from buffer[start, end) before it returns. */
  push(buffer: Uint8Array, start: number, end: number): void {
    assert(isBytes(buffer), 'Cannot read data from the server: expected a Uint8Array');
    if (this.#isOpen) this.#frames.push(buffer, start, end);
  }

  #makeFrames(): FrameReader {
    const limit = `${this.#replyBytesMax} (replyBytesMax)`;
    return new FrameReader(this.#replyBytesMax, {
      onFrame: (buffer, start, end) => {
        this.#onFrame(buffer, start, end);
        return this.#isOpen;
      },
      onFrameError: (fault, length) =>
        this.#answers.onFault(
          fault === 'oversized' && this.#hasConnectResponse
            ? `the oversized reply has ${length} bytes, the limit is ${limit}`
            : `the server sent a frame of ${length} bytes (${fault})`,
        ),
    });
  }

  #onFrame(buffer: Uint8Array, start: number, end: number): void {
    const r = this.#reader.reset(buffer, start, end);
    if (this.#hasConnectResponse) return this.#onAnswer(r);
    this.#hasConnectResponse = true;
    this.#answers.onAnswered();
    const response = readConnectResponse(r);
    if (r.failed) this.#answers.onFault(refusalOf(r.reset(buffer, start, end)));
    else this.#answers.onConnectResponse(response);
  }

  #onAnswer(r: JuteReader): void {
    const xid = r.int();
    const zxid = r.zxid();
    const code = r.int();
    if (r.failed) {
      return this.#answers.onFault('the server sent a frame shorter than a reply header');
    }
    if (xid !== Xid.NOTIFICATION) this.#answers.onAnswered();
    switch (xid) {
      case Xid.NOTIFICATION:
        return this.#answers.onEvent(r, zxid);
      case Xid.PING:
        return;
      case Xid.AUTH:
        return this.#answers.onAuthReply(code);
      default:
        return this.#answers.onReply(r, xid, zxid, code);
    }
  }
}

/**
 * Describes a frame that arrived instead of a connect response. A read-only Apache server that may
 * not create sessions responds with a reply header.
 */
function refusalOf(r: JuteReader): string {
  r.int();
  r.zxid();
  const code = r.int();
  return r.failed || r.remaining() > 0 || code === ErrorCode.OK
    ? 'the server sent a malformed connect response'
    : `the server refused the session: ${errorName(code)}`;
}
