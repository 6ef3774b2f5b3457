/**
 * ConnectionTap: turns the bytes of one client connection into records. It drops the handshake,
 * which has the session's password, and the secrets in logins and ACLs.
 */

import {
  EMPTY_BYTES,
  FrameReader,
  type FrameSink,
  JuteReader,
  JuteWriter,
  OpCode,
  readConnectResponse,
} from '@zabra/protocol';
import { withoutSecrets } from './acl-secrets.ts';
import { decodeAnswer, decodeRequest } from './decoding.ts';
import { isLogin, loginOf } from './logins.ts';
import { FRAME_BYTES_MAX, RecordKind, writeLogin } from './recording-format.ts';
import type { RecordingWriter } from './recording-writer.ts';

const REQUEST_HEADER_BYTES = 8;
const REPLY_HEADER_BYTES = 16;
/** Far more than the requests that a server lets one connection have in flight. */
const AWAITED_COUNT_MAX = 100_000;

export class ConnectionTap {
  readonly fromClient: FrameReader;
  readonly toClient: FrameReader;
  readonly #number: number;
  readonly #writer: Pick<RecordingWriter, 'add'>;
  readonly #reader = new JuteReader(FRAME_BYTES_MAX);
  /** By xid, the opcodes of the waiting requests whose replies may hold a secret. */
  readonly #awaited = new Map<number, number[]>();
  #awaitedCount = 0;
  /** A login that is not recorded may have become the name of a user. */
  #hasHiddenLogin = false;
  #hasRequest = false;
  #hasReply = false;
  #isClosed = false;

  constructor(number: number, writer: Pick<RecordingWriter, 'add'>) {
    this.#number = number;
    this.#writer = writer;
    this.fromClient = this.#frames((buffer, start, end) => this.#onRequest(buffer, start, end));
    this.toClient = this.#frames((buffer, start, end) => this.#onReply(buffer, start, end));
  }

  close(): void {
    if (this.#hasRequest && !this.#isClosed) {
      this.#writer.add(RecordKind.CLOSE, this.#number, EMPTY_BYTES);
    }
    this.#isClosed = true;
  }

  /** A four-letter word is an invalid length, so it leaves no record. */
  #frames(onFrame: (...frame: Parameters<FrameSink['onFrame']>) => void): FrameReader {
    return new FrameReader(FRAME_BYTES_MAX, {
      onFrame: (buffer, start, end) => {
        if (!this.#isClosed) onFrame(buffer, start, end);
        return true;
      },
      onFrameError: () => this.close(),
    });
  }

  #onRequest(buffer: Uint8Array, start: number, end: number): void {
    if (!this.#hasRequest) {
      this.#hasRequest = true;
      return;
    }
    const r = this.#reader.reset(buffer, start, end);
    const xid = r.int();
    const opcode = r.int();
    if (r.failed) return this.close();
    const namesUser = opcode === OpCode.whoAmI && this.#hasHiddenLogin;
    if (opcode === OpCode.sasl || opcode === OpCode.getACL || namesUser) {
      if (++this.#awaitedCount > AWAITED_COUNT_MAX) return this.close();
      this.#awaited.getOrInsert(xid, []).push(opcode);
    }
    if (!isLogin(opcode)) {
      const decode = () =>
        decodeRequest(opcode, buffer.subarray(start + REQUEST_HEADER_BYTES, end));
      return this.#addMasked(RecordKind.REQUEST, buffer.subarray(start, end), decode);
    }
    const login = loginOf(opcode, r);
    this.#hasHiddenLogin ||= login.id === null;
    const w = new JuteWriter(128);
    w.int(xid);
    w.int(opcode);
    writeLogin(w, login);
    this.#writer.add(RecordKind.REQUEST, this.#number, w.toBytes());
  }

  #onReply(buffer: Uint8Array, start: number, end: number): void {
    const r = this.#reader.reset(buffer, start, end);
    if (!this.#hasReply) {
      this.#hasReply = true;
      const { sessionHi, sessionLo } = readConnectResponse(r);
      const w = new JuteWriter(8);
      w.long(sessionHi, sessionLo);
      return this.#writer.add(RecordKind.SESSION, this.#number, w.toBytes());
    }
    if (end - start < REPLY_HEADER_BYTES) return this.close();
    const opcode = this.#takeAwaited(r.int());
    const bodyStart = start + REPLY_HEADER_BYTES;
    if (opcode === undefined || opcode === OpCode.sasl) {
      const recordedEnd = opcode === undefined ? end : bodyStart;
      return this.#writer.add(RecordKind.REPLY, this.#number, buffer, start, recordedEnd);
    }
    const decode = () => decodeAnswer(opcode, { err: 0, body: buffer.subarray(bodyStart, end) });
    this.#addMasked(RecordKind.REPLY, buffer.subarray(start, end), decode);
  }

  #takeAwaited(xid: number): number | undefined {
    const opcodes = this.#awaited.get(xid);
    if (opcodes === undefined) return undefined;
    if (opcodes.length === 1) this.#awaited.delete(xid);
    this.#awaitedCount--;
    return opcodes.shift();
  }

  #addMasked(kind: number, frame: Uint8Array, decode: () => object): void {
    const view = Buffer.from(frame.buffer, frame.byteOffset, frame.length);
    this.#writer.add(kind, this.#number, withoutSecrets(view, decode));
  }
}
