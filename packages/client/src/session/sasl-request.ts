/**
 * SaslRequest carries one token of the client's SASL exchange. The session state machine sends
 * these requests before any others on a new connection, and does not pass the replies to the
 * application. See client-protocol.md 13.6 (ZooKeeper's `ZooKeeperSaslClient`).
 */

import {
  type DigestExchange,
  ErrorCode,
  errorName,
  type JuteReader,
  type JuteWriter,
  OpCode,
} from '@zabra/protocol';
import { Request } from './request.ts';

const NO_TOKEN = new Uint8Array(0);

export function refusalOf(code: number): string {
  return `the server refused the SASL login (${errorName(code)})`;
}

/** A token of any mechanism. */
export class SaslTokenRequest extends Request<Uint8Array> {
  readonly #token: Uint8Array;

  constructor(token: Uint8Array) {
    super(OpCode.sasl, '', null, true);
    this.#token = token;
  }

  writeBody(w: JuteWriter): void {
    w.bytes(this.#token);
  }

  override readBody(r: JuteReader): Uint8Array | null {
    return r.bytes();
  }
}

/** A token of DIGEST-MD5, whose steps the machine computes itself. */
export class SaslRequest extends SaslTokenRequest {
  readonly #exchange: DigestExchange;

  constructor(exchange: DigestExchange, token: Uint8Array = NO_TOKEN) {
    super(token);
    this.#exchange = exchange;
  }

  /**
   * Returns the next request, given the reply's code. Returns null at the end of the exchange, and
   * `fault` then shows whether it failed.
   */
  next(code: number): SaslRequest | null {
    if (code !== ErrorCode.OK) {
      this.fault = refusalOf(code);
      return null;
    }
    const step = this.#exchange.onToken(this.reply);
    if (step.kind === 'fault') this.fault = step.reason;
    return step.kind === 'answer' ? new SaslRequest(this.#exchange, step.token) : null;
  }
}
