/**
 * SteppedLogin decides after each step of a SASL login whether the login continues, has succeeded
 * or has failed. The tokens come from a mechanism that the application supplies.
 *
 * An OK reply without a token is ambiguous. A server sends this reply after a successful login. A
 * server also sends it if the server has no SASL support, or tolerates a failed login. The reply
 * therefore counts as success only if the mechanism has completed its exchange. See
 * client-protocol.md 13.6.
 */

import { ErrorCode } from '@zabra/protocol';
import type { Request } from './request.ts';
import { refusalOf, SaslTokenRequest } from './sasl-request.ts';
import type { SaslStepResult } from './session-ready.ts';
import { fieldsOf, isBytes } from './value-rules.ts';

export type LoginAction =
  | { readonly kind: 'send'; readonly request: Request }
  | { readonly kind: 'step'; readonly challenge: Uint8Array }
  | { readonly kind: 'done' }
  | { readonly kind: 'fault'; readonly reason: string };

export class SteppedLogin {
  /** Whether a step was requested from the mechanism and its result is pending. */
  awaitsStep = true;
  /** The first token, which waits for the handshake; null before the first step has ended. */
  firstRequest: Request | null = null;
  #hasChallenge = false;
  #isComplete = false;

  /** `result` comes from application code, so its shape is checked. */
  onStep(result: SaslStepResult): LoginAction {
    this.awaitsStep = false;
    const { token, isComplete } = fieldsOf<SaslStepResult>(result);
    if (typeof isComplete !== 'boolean' || (token !== null && !isBytes(token))) {
      const wanted = '{ token: Uint8Array or null, isComplete: true or false }';
      return fault(`the SASL mechanism returned an invalid step, expected ${wanted}`);
    }
    this.#isComplete = isComplete;
    if (token === null) {
      if (isComplete && this.#hasChallenge) return { kind: 'done' };
      return fault('the SASL mechanism returned no token before the end of the exchange');
    }
    const request = new SaslTokenRequest(Uint8Array.from(token as Uint8Array));
    this.firstRequest ??= request;
    return { kind: 'send', request };
  }

  onReply(code: number, token: Uint8Array | null): LoginAction {
    if (code !== ErrorCode.OK) return fault(refusalOf(code));
    if (token === null && !this.#hasChallenge) {
      return fault('the server offers no SASL, or refused the first token');
    }
    if (this.#isComplete) {
      if (token === null || token.length === 0) return { kind: 'done' };
      return fault('the server continued the SASL exchange after the mechanism had completed');
    }
    if (token === null) return fault('the server ended the SASL exchange before it was complete');
    this.#hasChallenge = true;
    this.awaitsStep = true;
    return { kind: 'step', challenge: Uint8Array.from(token) };
  }
}

function fault(reason: string): LoginAction {
  return { kind: 'fault', reason };
}
