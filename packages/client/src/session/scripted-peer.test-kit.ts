/**
 * Connects a session machine to a scripted server, which reads the machine's frames, replies on
 * request, and can split its bytes anywhere. Every output of the machine becomes a line of `log`,
 * so a test can compare lists of lines. For tests only.
 */

import assert from 'node:assert/strict';
import {
  ErrorCode,
  EventType,
  errorName,
  FrameReader,
  JuteReader,
  JuteWriter,
  OpCode,
  opName,
  Prng,
  readConnectRequest,
  utf8Encode,
  writeConnectResponse,
  writeReplyHeader,
  writeWatcherEvent,
  Xid,
} from '@zabra/protocol';
import type { Request } from './request.ts';
import { SessionMachine } from './session-machine.ts';
import type { SessionOptions } from './session-options.ts';
import type { Happening, SaslStepResult } from './session-ready.ts';
import type { Watcher } from './watcher.ts';

export const PASSWORD = new Uint8Array(16).fill(7);

export const OPTIONS: SessionOptions = {
  servers: [{ host: 'a', port: 1 }],
  chroot: '',
  sessionTimeoutMs: 3000,
  readOnly: false,
  credentials: null,
  sasl: null,
  requestBytesMax: 0xfffff,
  replyBytesMax: 0xfffff,
};

/** One request frame as the server sees it. */
export interface ServerFrame {
  readonly xid: number;
  readonly op: number;
  /** The request body, without the header. */
  readonly body: JuteReader;
}

export class NamedWatcher implements Watcher {
  readonly name: string;

  constructor(name: string) {
    this.name = name;
  }

  onWatchEvent(): void {
    assert.fail('the machine called a watcher');
  }
}

export class ScriptedPeer {
  readonly machine: SessionMachine;
  /** The machine's outputs since the last `take`. */
  readonly log: string[] = [];
  /** Unanswered frames after the handshake on the current connection, oldest first. */
  readonly frames: ServerFrame[] = [];
  nowMs = 0;
  #hasStalled = false;
  /** The connection that the scripted server has open; 0 for none. */
  connection = 0;
  /** The pending connection attempt; 0 for none. */
  dialed = 0;
  /** Data from the server is delivered in chunks of this size. */
  pieceBytes: number = Number.POSITIVE_INFINITY;
  #reader: FrameReader;
  #hasConnectRequest = false;

  constructor(options: Partial<SessionOptions> = {}, seed = 1) {
    this.machine = new SessionMachine({ ...OPTIONS, ...options }, new Prng(seed), 0);
    this.#reader = this.#makeReader();
    this.drain();
  }

  /** Removes and returns the lines logged since the last call. */
  take(): string[] {
    return this.log.splice(0);
  }

  /** Accepts the pending connection and grants a session. */
  establish(sessionLo = 5, timeoutMs = 3000): void {
    this.accept();
    this.grant(sessionLo, timeoutMs);
  }

  accept(): void {
    this.connection = this.dialed;
    this.dialed = 0;
    this.#reader = this.#makeReader();
    this.#hasConnectRequest = false;
    this.frames.length = 0;
    this.#turn(() => this.machine.onConnected(this.connection));
  }

  refuse(reason = 'refused'): void {
    const dialed = this.dialed;
    this.dialed = 0;
    this.#turn(() => this.machine.onDisconnected(dialed, reason));
  }

  cut(reason = 'reset'): void {
    const connection = this.connection;
    this.connection = 0;
    this.#turn(() => this.machine.onDisconnected(connection, reason));
  }

  grant(sessionLo: number, timeoutMs = 3000, readOnly: boolean | null = false): void {
    this.send((w) =>
      writeConnectResponse(w, {
        protocolVersion: 0,
        timeoutMs,
        sessionHi: 0,
        sessionLo,
        password: PASSWORD,
        readOnly,
      }),
    );
  }

  /** Rejects the handshake, as for an expired session or a wrong password. */
  reject(): void {
    this.grant(0, 0);
  }

  submit(...requests: Request[]): void {
    this.#turn(() => {
      for (const request of requests) this.machine.submit(request);
    });
  }

  addAuth(scheme: string, auth: string): void {
    this.#turn(() => this.machine.addAuth({ scheme, auth: utf8Encode(auth) }));
  }

  replaceServers(...hosts: string[]): void {
    this.#turn(() => this.machine.replaceServers(hosts.map((host) => ({ host, port: 1 }))));
  }

  /** Answers the probe of that number. */
  answerProbe(probe: number, isWritable: boolean): void {
    this.#turn(() => this.machine.onProbe(probe, isWritable));
  }

  /** Completes a SASL step. A string fails the step with that reason. */
  answerStep(result: SaslStepResult | string, connection = this.connection): void {
    this.#turn(() => {
      if (typeof result === 'string') this.machine.onSaslFailure(connection, result);
      else this.machine.onSaslStep(connection, result);
    });
  }

  close(): void {
    this.#turn(() => this.machine.close());
  }

  /** Replies to the oldest unanswered frame. */
  answer(
    zxid: number,
    code: number = ErrorCode.OK,
    body: (w: JuteWriter) => void = () => {},
  ): void {
    const frame = this.frames.shift();
    assert.ok(frame !== undefined, 'there is nothing to answer');
    this.reply(frame.xid, zxid, code, body);
  }

  reply(xid: number, zxid: number, err: number, body: (w: JuteWriter) => void = () => {}): void {
    this.send((w) => {
      writeReplyHeader(w, { xid, zxid, err });
      body(w);
    });
  }

  notify(type: number, path: string, zxid = -1): void {
    this.reply(Xid.NOTIFICATION, zxid, 0, (w) => writeWatcherEvent(w, { type, state: 3, path }));
  }

  /** Delivers one frame from the server. */
  send(body: (w: JuteWriter) => void): void {
    const w = new JuteWriter();
    w.int(0);
    body(w);
    w.patchInt(0, w.position - 4);
    this.sendRaw(w.toBytes());
  }

  sendRaw(bytes: Uint8Array): void {
    for (let start = 0; start < bytes.length; start += this.pieceBytes) {
      const end = Math.min(start + this.pieceBytes, bytes.length);
      // Use a copy and overwrite it afterwards, because a socket may reuse its buffer.
      const chunk = bytes.slice(start, end);
      this.#turn(() => this.machine.onBytes(this.connection, chunk, 0, chunk.length));
      chunk.fill(0xee);
    }
  }

  /** Simulates a stall of the client, during which the server's next message arrives. */
  stall(durationMs: number): void {
    this.nowMs += durationMs;
    this.#hasStalled = true;
  }

  /** Advances the clock, running a turn at each deadline. */
  pass(durationMs: number): void {
    const endMs = this.nowMs + durationMs;
    while (this.machine.deadlineMs <= endMs) {
      this.nowMs = Math.max(this.nowMs, this.machine.deadlineMs);
      this.#turn(() => {});
    }
    this.nowMs = endMs;
    this.#turn(() => {});
  }

  #turn(input: () => void): void {
    this.machine.onClock(this.nowMs, this.#hasStalled);
    this.#hasStalled = false;
    input();
    this.drain();
  }

  drain(): void {
    const { ready } = this.machine;
    if (ready.hangUp !== 0) {
      this.log.push(`hang up ${ready.hangUp}`);
      if (this.connection === ready.hangUp) this.connection = 0;
      if (this.dialed === ready.hangUp) this.dialed = 0;
    }
    if (ready.dial !== null) {
      assert.equal(this.connection, 0, 'dialled while connected');
      this.dialed = ready.dial.connection;
      this.log.push(`dial ${ready.dial.host}:${ready.dial.port}`);
    }
    if (ready.probe !== null) this.log.push(`probe ${ready.probe.probe} ${ready.probe.host}`);
    if (ready.saslStep !== null) {
      const { connection, host, challenge } = ready.saslStep;
      this.log.push(`step ${connection} ${host} [${challenge.join()}]`);
    }
    if (ready.bytes.position > 0) {
      assert.notEqual(this.connection, 0, 'bytes without a connection');
      this.#reader.push(ready.bytes.toBytes(), 0, ready.bytes.position);
    }
    for (const happening of ready.happenings) this.log.push(lineOf(happening));
    ready.clear();
  }

  #makeReader(): FrameReader {
    return new FrameReader(0x7fffffff, {
      onFrame: (buffer, start, end) => {
        this.#onFrame(new JuteReader(0x7fffffff).reset(buffer, start, end));
        return true;
      },
      onFrameError: (fault) => assert.fail(`the machine wrote a bad frame: ${fault}`),
    });
  }

  #onFrame(body: JuteReader): void {
    if (!this.#hasConnectRequest) {
      this.#hasConnectRequest = true;
      const request = readConnectRequest(body);
      const { sessionLo, lastZxidSeen, timeoutMs, readOnly } = request;
      const password = request.password?.[0];
      this.log.push(
        `> connect session=${sessionLo}/${password} zxid=${lastZxidSeen} ` +
          `timeout=${timeoutMs} readOnly=${readOnly}`,
      );
      return;
    }
    const frame = { xid: body.int(), op: body.int(), body };
    this.log.push(`> ${opName(frame.op)} xid=${frame.xid}`);
    if (frame.op !== OpCode.ping && frame.op !== OpCode.auth) this.frames.push(frame);
  }
}

function lineOf(happening: Happening): string {
  switch (happening.kind) {
    case 'reply': {
      const { op, path, code, zxid } = happening.request;
      // A test may pass any value as the path, even one that cannot be converted to a string.
      const place = typeof path === 'string' ? path : typeof path;
      return `reply ${opName(op)} ${place} ${errorName(code)} zxid=${zxid}`;
    }
    case 'event': {
      const names = happening.watchers.map((watcher) => (watcher as NamedWatcher).name);
      const { type, path, zxid } = happening.event;
      return `event ${eventName(type)} ${path} zxid=${zxid} to ${names.join(' ')}`;
    }
    case 'unreachable':
      return `unreachable: ${happening.reason}`;
    case 'authenticated':
      return `authenticated ${happening.auth.scheme}`;
    default:
      return `state ${happening.state}${happening.reason === '' ? '' : `: ${happening.reason}`}`;
  }
}

function eventName(type: number): string {
  return Object.entries(EventType).find(([, number]) => number === type)?.[0] ?? String(type);
}
