/**
 * SessionGrant holds the session state that persists across connections: the ID, the password, the
 * negotiated timeout and the newest zxid seen. It builds connect requests and validates the
 * responses, but does not manage connections. See client-protocol.md 2 and 18.
 */

import { type ConnectRequest, type ConnectResponse, PASSWORD_BYTES } from '@zabra/protocol';
import {
  assertSessionOptions,
  type SessionCredentials,
  type SessionOptions,
} from './session-options.ts';
import { connectTimeoutMs, pingAfterMs, readTimeoutMs } from './session-timing.ts';
import { convert, SECRET_BYTES } from './value-rules.ts';

export class SessionGrant {
  /** 0, 0 until a server has granted a session. */
  hi: number;
  lo: number;
  password: Uint8Array;
  /** The negotiated timeout in ms, or the requested one before the first session. */
  timeoutMs: number;
  /** The newest zxid among ordinary replies; 0 before the first. */
  lastZxid = 0;
  readonly #askedTimeoutMs: number;
  /** Time limit for establishing the first session, in ms. Infinity once a session exists. */
  #firstSessionMs: number;
  readonly #acceptsReadOnly: boolean;
  /** False for an ID from a read-only server. Such an ID is not sent to other servers. */
  #isOfEnsemble: boolean;

  constructor(options: SessionOptions) {
    assertSessionOptions(options);
    const { credentials, sessionTimeoutMs, readOnly } = options;
    this.hi = credentials?.sessionHi ?? 0;
    this.lo = credentials?.sessionLo ?? 0;
    this.password = convert(SECRET_BYTES, credentials?.password) ?? new Uint8Array(PASSWORD_BYTES);
    this.timeoutMs = sessionTimeoutMs;
    this.#askedTimeoutMs = sessionTimeoutMs;
    this.#firstSessionMs = options.connectTimeoutMs ?? Infinity;
    this.#acceptsReadOnly = readOnly;
    this.#isOfEnsemble = credentials !== null;
  }

  /** Whether a server has granted a session, or an existing one was passed in. */
  get exists(): boolean {
    return this.hi !== 0 || this.lo !== 0;
  }

  /** The credentials needed to resume the session. */
  get credentials(): SessionCredentials {
    return { sessionHi: this.hi, sessionLo: this.lo, password: this.password.slice() };
  }

  /** How long one server may take to accept the connection, and again for each further step, ms. */
  connectTimeoutMs(serverCount: number): number {
    return connectTimeoutMs(Math.min(this.timeoutMs, this.#firstSessionMs), serverCount);
  }

  /** How long an established connection may be silent, ms. */
  get readTimeoutMs(): number {
    return readTimeoutMs(this.timeoutMs);
  }

  /** Idle time after which the client sends a ping, in ms. */
  get pingAfterMs(): number {
    return pingAfterMs(this.timeoutMs);
  }

  connectRequest(): ConnectRequest {
    return {
      protocolVersion: 0,
      lastZxidSeen: this.lastZxid,
      timeoutMs: this.#askedTimeoutMs,
      sessionHi: this.#isOfEnsemble ? this.hi : 0,
      sessionLo: this.#isOfEnsemble ? this.lo : 0,
      password: this.#isOfEnsemble ? this.password : new Uint8Array(PASSWORD_BYTES),
      readOnly: this.#acceptsReadOnly,
    };
  }

  /** Prepares for a new session, keeping the last zxid seen. */
  renew(): void {
    this.hi = 0;
    this.lo = 0;
    this.password = new Uint8Array(PASSWORD_BYTES);
    this.timeoutMs = this.#askedTimeoutMs;
    this.#isOfEnsemble = false;
  }

  /** Applies a connect response. Returns false if the server does not know the session. */
  accept(response: ConnectResponse): boolean {
    const { timeoutMs, sessionHi, sessionLo, password } = response;
    const isRefusal = timeoutMs <= 0 || (sessionHi === 0 && sessionLo === 0);
    const isForeign = this.#isOfEnsemble && (sessionHi !== this.hi || sessionLo !== this.lo);
    if (isRefusal || isForeign) return false;
    this.hi = sessionHi;
    this.lo = sessionLo;
    this.password = password ?? this.password;
    this.timeoutMs = timeoutMs;
    this.#firstSessionMs = Infinity;
    this.#isOfEnsemble ||= response.readOnly !== true;
    return true;
  }

  onReply(zxid: number): void {
    if (zxid > 0) this.lastZxid = zxid;
  }
}
