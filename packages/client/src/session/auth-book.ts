/**
 * AuthBook stores the client's SASL credentials and the identities added with `addAuth`. A server
 * forgets authentication when a connection closes, so the client authenticates again on each new
 * connection. The client logs in by SASL first, and then sends the `addAuth` identities. The server
 * answers these authentication requests in order. See client-protocol.md 13.5, 13.6 and 18.
 */

import { assert, bytesEqual, RingQueue } from '@zabra/protocol';
import type { Request } from './request.ts';
import type { SaslLogin } from './sasl-login.ts';
import { SaslRequest } from './sasl-request.ts';
import type { Auth } from './session-ready.ts';
import { orNull, record, SECRET_BYTES, TEXT } from './value-rules.ts';

const AUTH = record<Auth>({ scheme: TEXT, auth: orNull(SECRET_BYTES) });

export class AuthBook {
  readonly #login: SaslLogin | null;
  readonly #claims: Auth[] = [];
  /** Auth requests on this connection that the server has not answered. */
  readonly #unanswered = new RingQueue<Auth>();

  constructor(login: SaslLogin | null) {
    this.#login = login;
  }

  /** The first request of the login on a new connection; null when there is no login. */
  beginLogin(): Request | null {
    return this.#login === null ? null : new SaslRequest(this.#login.begin());
  }

  /**
   * Returns the next login request, or null when the login is over. The request's `fault` shows
   * whether it failed.
   */
  continueLogin(request: Request, code: number): Request | null {
    return request instanceof SaslRequest ? request.next(code) : null;
  }

  /** The identities to send on a new connection, in the order added. */
  get claims(): readonly Auth[] {
    return this.#claims;
  }

  /** Duplicate identities are stored once. */
  add(auth: Auth): void {
    const fault = AUTH(auth, 'auth');
    assert(fault === '', `Cannot add an identity: ${fault}`);
    if (!this.#claims.some((claim) => isSameAuth(claim, auth))) this.#claims.push(auth);
  }

  onSent(auth: Auth): void {
    this.#unanswered.push(auth);
  }

  /** Returns the identity that a reply refers to, or undefined if none was pending. */
  onReply(): Auth | undefined {
    return this.#unanswered.shift();
  }

  onDisconnected(): void {
    this.#unanswered.clear();
  }
}

export function isSameAuth(a: Auth, b: Auth): boolean {
  if (a.scheme !== b.scheme) return false;
  if (a.auth === null || b.auth === null) return a.auth === b.auth;
  return bytesEqual(a.auth, 0, a.auth.length, b.auth, 0, b.auth.length);
}
