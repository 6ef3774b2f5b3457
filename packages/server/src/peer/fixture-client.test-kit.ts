/**
 * FixtureClient: a scripted client of a `ServerFixture` or `MemberFixture`. It sends what the test
 * specifies, records received frames, and can stop reading. Every error code that it receives must
 * be one that docs/internals/protocol.md lists for the request.
 */

import assert from 'node:assert/strict';
import {
  type ConnectResponse,
  errorName,
  JuteReader,
  JuteWriter,
  OPEN_ACL_UNSAFE,
  OpCode,
  opName,
  readConnectResponse,
  readReplyHeader,
  readWatcherEvent,
  writeAclVector,
  writeConnectRequest,
} from '@zabra/protocol';
import { mayAnswer } from '../ops/operation-facts.test-kit.ts';
import { takeOutput } from './api/ready.ts';
import type { ClientConnection } from './clients/client-connection.ts';

/** The fixture that hosts the client. */
export interface ClientHost {
  run(): void;
  /** Delivers bytes from the connection to the server. */
  onClientBytes(id: number, bytes: Uint8Array): void;
  /** The connection has ended. */
  onGone(client: FixtureClient): void;
}

export interface Reply {
  readonly xid: number;
  readonly zxid: number;
  /** Name of the error code. */
  readonly err: string;
  readonly body: Uint8Array;
}

/** The fields of a ConnectRequest. Omitted fields get defaults. */
export interface Greeting {
  readonly lastZxidSeen?: number;
  readonly timeoutMs?: number;
  readonly session?: ConnectResponse | null;
  readonly password?: Uint8Array | null;
  readonly readOnly?: boolean | null;
}

export class FixtureClient {
  readonly connection: ClientConnection;
  readonly #fixture: ClientHost;
  /** The opcodes that the client has sent with each xid. */
  readonly #asked = new Map<number, Set<number>>();
  /** Bytes sent that the server has not read yet. */
  #sent: Uint8Array[] = [];
  /** Bytes received that the test has not consumed yet. */
  #received: Uint8Array[] = [];
  /** While false, the client does not read and the server's output backs up. */
  #isReading = true;
  #held: Uint8Array[] = [];
  /** How the server ended the connection. */
  closed: '' | 'gently' | 'cut' = '';
  #isGone = false;

  constructor(fixture: ClientHost, connection: ClientConnection) {
    this.#fixture = fixture;
    this.connection = connection;
  }

  /** Sends a ConnectRequest, runs the server, and returns the response, or null if none came. */
  handshake(greeting: Greeting = {}): ConnectResponse | null {
    this.greet(greeting);
    this.#fixture.run();
    return this.response();
  }

  greet({ lastZxidSeen = 0, timeoutMs = 10_000, readOnly = null, ...rest }: Greeting): void {
    const { sessionHi = 0, sessionLo = 0, password = new Uint8Array(16) } = rest.session ?? {};
    const w = new JuteWriter();
    w.int(0);
    writeConnectRequest(w, {
      protocolVersion: 0,
      lastZxidSeen,
      timeoutMs,
      sessionHi,
      sessionLo,
      password: rest.password === undefined ? password : rest.password,
      readOnly,
    });
    w.patchInt(0, w.position - 4);
    this.sendRaw(w.toBytes());
  }

  /** Consumes the first frame as a ConnectResponse; null if none has arrived. */
  response(): ConnectResponse | null {
    const frame = this.frames()[0];
    return frame === undefined
      ? null
      : readConnectResponse(new JuteReader().reset(frame, 0, frame.length));
  }

  sendRaw(bytes: Uint8Array): void {
    this.#sent.push(bytes);
  }

  /** One request; the body is written by the callback. */
  request(xid: number, opcode: number, write: (w: JuteWriter) => void = () => undefined): void {
    const w = new JuteWriter();
    this.#asked.set(xid, (this.#asked.get(xid) ?? new Set()).add(opcode));
    w.int(0);
    w.int(xid);
    w.int(opcode);
    write(w);
    w.patchInt(0, w.position - 4);
    this.sendRaw(w.toBytes());
  }

  create(xid: number, path: string, data: Uint8Array | null = null, flags = 0): void {
    this.request(xid, OpCode.create, (w) => {
      w.string(path);
      w.bytes(data ?? new Uint8Array(0));
      writeAclVector(w, OPEN_ACL_UNSAFE);
      w.int(flags);
    });
  }

  getData(xid: number, path: string, watch = false): void {
    this.request(xid, OpCode.getData, (w) => {
      w.string(path);
      w.bool(watch);
    });
  }

  setData(xid: number, path: string, data: Uint8Array): void {
    this.request(xid, OpCode.setData, (w) => {
      w.string(path);
      w.bytes(data);
      w.int(-1);
    });
  }

  /** Whole frames that came since the last call. */
  frames(): Uint8Array[] {
    const frames: Uint8Array[] = [];
    const bytes = this.raw();
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    let at = 0;
    while (at + 4 <= bytes.length && at + 4 + view.getInt32(at) <= bytes.length) {
      const end = at + 4 + view.getInt32(at);
      frames.push(bytes.slice(at + 4, end));
      at = end;
    }
    this.#received = [bytes.slice(at)];
    return frames;
  }

  /** Returns the raw bytes received since the last call. */
  raw(): Uint8Array {
    const bytes = Uint8Array.from(Buffer.concat(this.#received));
    this.#received = [];
    return bytes;
  }

  replies(): Reply[] {
    return this.frames().map((frame) => {
      const r = new JuteReader().reset(frame, 0, frame.length);
      const { xid, zxid, err } = readReplyHeader(r);
      this.#checkRefusal(xid, err);
      return { xid, zxid, err: errorName(err), body: frame.slice(r.position) };
    });
  }

  /** Returns the xids of the received replies, in order. */
  xids(): number[] {
    return this.replies().map(({ xid }) => xid);
  }

  stopReading(): void {
    this.#isReading = false;
  }

  startReading(): void {
    this.#isReading = true;
    this.#received.push(...this.#held.splice(0));
    this.connection.unsentBytes = 0;
  }

  /** The client hangs up. */
  hangUp(): void {
    if (!this.#isGone) this.#goAway();
  }

  /** Called by the fixture. Delivers input if the server is reading; true on any progress. */
  deliver(): boolean {
    if (this.closed !== '') {
      this.#goAway();
      return true;
    }
    if (this.connection.pauseReading) return false;
    const bytes = this.#sent.shift();
    if (bytes === undefined) return false;
    this.#fixture.onClientBytes(this.connection.id, bytes);
    return true;
  }

  /** Called by the fixture after each turn. True if the server has closed the connection. */
  takeOutput(): boolean {
    const { connection } = this;
    if (this.closed !== '') return false;
    if (connection.destroy) {
      this.closed = 'cut';
      return true;
    }
    if (connection.isWithheld) return false;
    const bytes = takeOutput(connection);
    (this.#isReading ? this.#received : this.#held).push(bytes);
    connection.unsentBytes = this.#held.reduce((sum, { length }) => sum + length, 0);
    if (connection.closeAfterFlush) this.closed = 'gently';
    return connection.closeAfterFlush;
  }

  /** Asserts that the operation may return `err`. Requests sent as raw bytes are not checked. */
  #checkRefusal(xid: number, err: number): void {
    const opcodes = [...(this.#asked.get(xid) ?? [])];
    const isKnown = opcodes.length === 0 || opcodes.some((opcode) => mayAnswer(opcode, err));
    const names = opcodes.map(opName).join(' or ');
    assert.ok(isKnown, `${names} failed with the undeclared error ${errorName(err)}`);
  }

  #goAway(): void {
    this.#isGone = true;
    this.#fixture.onGone(this);
  }
}

/** The events among replies, as `type path`. */
export function eventsOf(replies: readonly Reply[]): string[] {
  return replies
    .filter(({ xid }) => xid === -1)
    .map(({ body }) => {
      const { type, path } = readWatcherEvent(new JuteReader().reset(body, 0, body.length));
      return `${type} ${path}`;
    });
}
